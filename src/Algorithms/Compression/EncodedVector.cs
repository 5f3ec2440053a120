namespace Starling.Algorithms.Compression;

/// <summary>
/// A compressed vector that its sender has written directly in its encoding. Like a vector, it lasts as long as the current
/// <see cref="VectorScope"/>.
/// </summary>
/// <param name="dim">The number of elements d.</param>
internal sealed class EncodedVector(IEncoding encoding, int dim)
{
    private readonly Vector _memory = new(new FlatStorage((encoding.Size(dim) + 3) / sizeof(float)));

    public IEncoding Encoding => encoding;

    public int Size { get; } = encoding.Size(dim);

    /// <summary>Whether the sender has found all elements finite.</summary>
    public required bool IsFinite { get; init; }

    /// <summary>The encoded vector, which the sender fills.</summary>
    public Span<byte> Bytes => MemoryMarshal.AsBytes(_memory.Writable)[..Size];

    /// <summary>Returns the vector, shape (d), in host memory.</summary>
    /// <exception cref="CodecException">It is not finite.</exception>
    public Vector Decode()
    {
        var value = new Vector(new FlatStorage(dim));
        encoding.Read(Bytes, value.Writable);
        return value;
    }
}
