namespace Starling.Files.Inputs;

/// <summary>Checks for the entries of zip archives.</summary>
internal static class ZipEntries
{
    /// <summary>
    /// The most bytes that an entry may have, whatever the archive claims: above 256 MiB 64 times what is stored, so that a small file
    /// cannot fill the memory.
    /// </summary>
    /// <param name="stored">Bytes of the entry in the archive.</param>
    public static long MaxLength(long stored) => Math.Max(256L << 20, 64 * stored);

    /// <summary>Requires that the stream of an entry ends here. The archive compares the checksum only at the end.</summary>
    /// <exception cref="InvalidDataException">It is longer, or its bytes are not those that were stored.</exception>
    public static void RequireEnd(Stream content)
    {
        if (content.ReadByte() >= 0)
            throw new InvalidDataException("an array has more data than its shape declares");
    }
}
