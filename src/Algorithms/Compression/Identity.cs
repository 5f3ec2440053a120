namespace Starling.Algorithms.Compression;

/// <summary>C(u) = u, sent dense: <c>kind: none</c> for algorithms that bring their own feedback.</summary>
internal sealed class Identity : ICompressor
{
    public static Kind<ICompressor, ParameterLayout> Kind { get; } = new(
        "none", "No compression: dense float32.", [], (_, _) => new Identity());

    public Packet Pack(Vector u, RandomKey key) => Packet.Dense(u);

    public IEncoding Encoding(int dim, RandomKey key) => DenseEncoding.Instance;

    public double Contraction(int dim) => 1;
}

/// <summary>d float32 numbers, little-endian: 4d bytes.</summary>
internal sealed class DenseEncoding : IEncoding
{
    /// <summary>The one instance.</summary>
    public static DenseEncoding Instance { get; } = new();

    public int Size(int dim) => checked(4 * dim);

    public void Write(ReadOnlySpan<float> value, Span<byte> into) => MemoryMarshal.AsBytes(value).CopyTo(into);

    public void Read(ReadOnlySpan<byte> from, Span<float> value) => from.CopyTo(MemoryMarshal.AsBytes(value));
}
