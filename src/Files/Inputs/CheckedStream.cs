namespace Starling.Files.Inputs;

/// <summary>Reads a zip entry from its beginning. The archive compares its checksum only at its end.</summary>
internal sealed class CheckedStream(Stream inner) : ForwardStream
{
    /// <summary>
    /// The most bytes that an entry may have, whatever the archive claims: above 256 MiB 64 times what is stored, so that a small file
    /// cannot fill the memory.
    /// </summary>
    /// <param name="stored">Bytes of the entry in the archive.</param>
    public static long MaxLength(long stored) => Math.Max(256L << 20, 64 * stored);

    /// <summary>Reads up to as many bytes as the buffer has; 0 at the end.</summary>
    public override int Read(Span<byte> buffer) => inner.Read(buffer);

    /// <summary>Requires that the entry ends here and that its checksum is the expected one.</summary>
    /// <exception cref="InvalidDataException">It is longer, or its bytes are not those that were stored.</exception>
    public void Finish()
    {
        if (inner.ReadByte() >= 0)
            throw new InvalidDataException("an array has more data than its shape declares");
    }

    /// <summary>Closes the entry.</summary>
    protected override void Dispose(bool disposing)
    {
        if (disposing)
            inner.Dispose();
        base.Dispose(disposing);
    }
}
