namespace Starling.Files.Storage;

/// <summary>
/// A format in which a head stands before the value: name and version of the format, SHA-256 of the value and, in some formats, its length.
/// Reading finds values that are damaged, cut short or of another format.
/// </summary>
/// <param name="magic">Name and version, ASCII: the first bytes.</param>
/// <param name="hashAt">Offset of the SHA-256 in the head.</param>
/// <param name="lengthAt">Offset of the length, int64 in little-endian order; 0 for formats without.</param>
internal sealed class SealedFormat(string magic, int hashAt, int lengthAt = 0)
{
    /// <summary>Length of the head in bytes.</summary>
    public int HeadBytes { get; } = Math.Max(hashAt + SHA256.HashSizeInBytes, lengthAt + sizeof(long));

    /// <summary>The head of a value.</summary>
    public byte[] Head(ReadOnlySpan<byte> value) => Head(SHA256.HashData(value), value.Length);

    /// <summary>The head of a value that is not complete yet.</summary>
    /// <param name="sha256">SHA-256 of the whole value, 32 bytes.</param>
    /// <param name="length">Length of the whole value in bytes.</param>
    public byte[] Head(ReadOnlySpan<byte> sha256, long length)
    {
        var head = new byte[HeadBytes];
        if (lengthAt > 0)
            BinaryPrimitives.WriteInt64LittleEndian(head.AsSpan(lengthAt), length);
        Encoding.ASCII.GetBytes(magic, head);
        sha256.CopyTo(head.AsSpan(hashAt));
        return head;
    }

    /// <summary>Whether a file or row begins as one of a newer version does, whose rest this version does not know.</summary>
    /// <param name="start">Its first bytes, at least as many as there are in the magic.</param>
    public bool IsNewer(ReadOnlySpan<byte> start) => IsNewer(magic, start);

    /// <summary>
    /// Whether a file begins with the magic of a newer version: the same words and a higher number, as in <c>starling-row-02</c>.
    /// </summary>
    /// <param name="magic">The newest that this version knows; it ends with a line's end.</param>
    /// <param name="start">The file's first bytes.</param>
    public static bool IsNewer(string magic, ReadOnlySpan<byte> start)
    {
        var (number, end) = (magic.LastIndexOf('-') + 1, start.IndexOf((byte)'\n'));
        return end > number && start.StartsWith(Encoding.ASCII.GetBytes(magic[..number]))
            && int.TryParse(start[number..end], NumberStyles.None, CultureInfo.InvariantCulture, out var version)
            && version > int.Parse(magic.AsSpan(number).TrimEnd('\n'), NumberStyles.None, CultureInfo.InvariantCulture);
    }

    /// <summary>Compares a value with its head.</summary>
    /// <returns>What is wrong, such as "its checksum does not match"; null if nothing is.</returns>
    public string? Check(ReadOnlySpan<byte> head, ReadOnlySpan<byte> value)
    {
        var expected = Head(value);
        return head.SequenceEqual(expected) ? null
            : !head.StartsWith(expected.AsSpan(0, magic.Length)) ? "its format version does not match"
            : lengthAt > 0 && !head[lengthAt..].StartsWith(expected.AsSpan(lengthAt, sizeof(long))) ? "its length is wrong"
            : "its checksum does not match";
    }
}
