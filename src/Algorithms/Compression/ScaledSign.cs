namespace Starling.Algorithms.Compression;

/// <summary>What the signs are multiplied with.</summary>
internal enum SignScale
{
    /// <summary>‖u‖₁/d, the mean magnitude: a contraction.</summary>
    L1,

    /// <summary>‖u‖₂/√d, which keeps the norm: not a contraction.</summary>
    L2,
}

/// <summary>C(u) = scale·sgn(u) with sgn(0) = +1. ⌈d/8⌉ + 4 bytes.</summary>
/// <param name="scale">How the scale is formed: in double, rounded once.</param>
internal sealed class ScaledSign(SignScale scale) : ICompressor
{
    public static Kind<ICompressor, ParameterLayout> Kind { get; } = new(
        "sign",
        "1-bit quantization: the sign of each coordinate, plus one scale factor.",
        [Option.Choice("scale", "l1", "The norm from which the scale factor is computed.", "l1", "l2")],
        (o, _) => new ScaledSign(o.Choice<SignScale>("scale")));

    public Packet Pack(Vector u, RandomKey key)
    {
        var magnitude = scale is SignScale.L1 ? u.Storage.Norm1() / u.Length : Math.Sqrt(u.Dot(u) / u.Length);
        return new(u.Sign(magnitude), Encoding(u.Length, key));
    }

    public IEncoding Encoding(int dim, RandomKey key) => new ScaledSignEncoding();

    public double Contraction(int dim) => scale is SignScale.L1 ? 1.0 / dim : 0;
}

/// <summary>
/// Entries +1 and −1, one bit each: ⌈d/8⌉ bytes. The first entry is the most significant bit; 1 means +1; spare bits are 0.
/// </summary>
internal sealed class SignEncoding : IEncoding
{
    /// <summary>The one instance.</summary>
    public static SignEncoding Instance { get; } = new();

    public int Size(int dim) => BitWriter.SizeOf(dim);

    public void Write(ReadOnlySpan<float> value, Span<byte> into)
    {
        var bits = new BitWriter(into);
        bits.WriteSigns(value);
        bits.End();
    }

    public void Read(ReadOnlySpan<byte> from, Span<float> value)
    {
        var bits = new BitReader(from);
        bits.ReadSigns(1, value);
        bits.End();
    }
}
