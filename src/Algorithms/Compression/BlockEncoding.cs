namespace Starling.Algorithms.Compression;

/// <summary>A contiguous part of a vector as float32 numbers, little-endian, 4 bytes each; the rest of the vector is 0.</summary>
/// <param name="offset">First element of the part.</param>
/// <param name="length">Number of its elements.</param>
internal sealed class BlockEncoding(int offset, int length) : IEncoding
{
    /// <summary>First element of the part.</summary>
    public int Offset => offset;

    /// <summary>Number of its elements.</summary>
    public int Length => length;

    public int Size(int dim) => checked(4 * length);

    public void Write(ReadOnlySpan<float> value, Span<byte> into) => MemoryMarshal.AsBytes(value.Slice(offset, length)).CopyTo(into);

    public void Read(ReadOnlySpan<byte> from, Span<float> value)
    {
        value.Clear();
        from.CopyTo(MemoryMarshal.AsBytes(value.Slice(offset, length)));
    }

    /// <summary>The part of a vector, whose memory it shares.</summary>
    public Vector BlockOf(Vector vector) => vector.Slice(offset, length);

    /// <summary>A vector with 0 beside the part.</summary>
    public Vector Part(Vector vector)
    {
        var part = vector.ZerosLike();
        BlockOf(part).Set(BlockOf(vector));
        return part;
    }

    /// <summary>The part of a vector, to be sent.</summary>
    public Packet Pack(Vector vector) => new(Part(vector), this);
}
