namespace Starling.Files.Parquet;

/// <summary>
/// The description at the end of a Parquet file, which is looked through before it is read: the library that reads it would go on for ever
/// where it has no end.
/// </summary>
internal static class ParquetFooter
{
    private const int Tail = 8;

    /// <summary>Whether the description is there and has an end. Leaves the position at 0.</summary>
    public static bool IsComplete(Stream file)
    {
        Span<byte> tail = stackalloc byte[Tail];
        file.Seek(-Math.Min(Tail, file.Length), SeekOrigin.End);
        var isTail = file.ReadAtLeast(tail, Tail, throwOnEndOfStream: false) == Tail && tail[4..].SequenceEqual("PAR1"u8);
        var length = BinaryPrimitives.ReadInt32LittleEndian(tail);
        if (!isTail || length <= 0 || length > file.Length - Tail)
            return false;
        var text = new byte[length];
        file.Seek(-Tail - length, SeekOrigin.End);
        file.ReadExactly(text);
        file.Seek(0, SeekOrigin.Begin);
        ReadOnlySpan<byte> rest = text;
        return ThriftNumbers.Read(ref rest) is not null;
    }
}
