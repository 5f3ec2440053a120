using System.Buffers.Binary;

namespace Starling.Server.Storage;

/// <summary>A stored row: format and version, length and SHA-256 of the value, then the value, here or in pieces elsewhere.</summary>
internal static class RecordFormat
{
    private const int LengthAt = 16;
    private static readonly SealedFormat _format = new("starling-row-01\n", hashAt: 24, lengthAt: LengthAt);
    private static readonly SealedFormat _pieces = new("starling-row-02\n", hashAt: 24, lengthAt: LengthAt);

    public static int HeadBytes => _format.HeadBytes;

    public static byte[] Head(ReadOnlySpan<byte> value) => _format.Head(value);

    /// <summary>The head of a value that is stored elsewhere, in pieces.</summary>
    public static byte[] HeadOfPieces(ReadOnlySpan<byte> value) => _pieces.Head(value);

    /// <summary>Whether a row's first bytes say that its value is stored in pieces.</summary>
    public static bool IsInPieces(ReadOnlySpan<byte> row) => row.Length >= HeadBytes && row.StartsWith("starling-row-02\n"u8);

    /// <summary>Returns whether a record's first bytes are those of a newer format.</summary>
    public static bool IsNewer(ReadOnlySpan<byte> row) => _pieces.IsNewer(row);

    /// <summary>Length of the whole row that a head belongs to.</summary>
    public static long LengthOf(ReadOnlySpan<byte> head) => HeadBytes + BinaryPrimitives.ReadInt64LittleEndian(head[LengthAt..]);

    /// <summary>Reads a row of a known length.</summary>
    /// <param name="length">Length of the stored row, head included.</param>
    /// <param name="read">Fills a span with the next bytes.</param>
    /// <exception cref="StorageException">It is no row, or its checksum does not match.</exception>
    /// <exception cref="NewerVersionException">It is one of a newer version.</exception>
    public static WireBuffer Parse(RecordKey key, long length, Action<Span<byte>> read)
    {
        var head = new byte[Math.Min(length, HeadBytes)];
        read(head);
        if (_pieces.IsNewer(head))
            throw new NewerVersionException(key);
        if (length < HeadBytes || length > int.MaxValue)
            throw new StorageException(key, $"it has {length} bytes");
        var value = new WireBuffer((int)length - head.Length);
        read(value.Bytes);
        return (IsInPieces(head) ? _pieces : _format).Check(head, value.Bytes) is { } damage
            ? throw new StorageException(key, damage)
            : value;
    }
}
