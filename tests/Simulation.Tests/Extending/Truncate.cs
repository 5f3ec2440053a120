using System.Buffers.Binary;

namespace Starling.Simulation.Tests.Extending;

/// <summary>Keeps the most significant bytes of each float32 value: the sign, the exponent and the leading mantissa bits.</summary>
/// <param name="bytes">Number of bytes b to keep per value, from 2 to 4. The message size is b·d bytes.</param>
public sealed class Truncate(int bytes) : ICompressor
{
    /// <summary>The catalogue entry: name, description and options.</summary>
    public static Kind<ICompressor, ParameterLayout> Kind { get; } = new(
        "truncate",
        "Keeps the most significant bytes of each value.",
        [Option.Count("bytes", 2, "Bytes to keep per float32 value.", min: 2) with { Max = 4 }],
        (o, model) => new Truncate(o.Integer("bytes")));

    /// <inheritdoc/>
    public Packet Pack(Vector u, RandomKey key)
    {
        var encoding = Encoding(u.Length, key);
        var (sent, received) = (new byte[encoding.Size(u.Length)], new float[u.Length]);
        encoding.Write(u.ToArray(), sent);
        encoding.Read(sent, received);
        return new(u.Like(received), encoding);                         // C(u), as the receiver will decode it
    }

    /// <inheritdoc/>
    public IEncoding Encoding(int dim, RandomKey key) => new UpperBytes(bytes);

    /// <inheritdoc/>
    public double Contraction(int dim) => 1 - PortableMath.Pow(4, 9 - (8 * bytes));  // the relative error is below 2^(9 − 8b)
}

/// <summary>Encodes the most significant bytes of each value, in order.</summary>
internal sealed class UpperBytes(int bytes) : IEncoding
{
    public int Size(int dim) => checked(bytes * dim);

    public void Write(ReadOnlySpan<float> value, Span<byte> into)
    {
        Span<byte> number = [0, 0, 0, 0];
        for (var i = 0; i < value.Length; i++)
        {
            BinaryPrimitives.WriteSingleBigEndian(number, value[i]);
            number[..bytes].CopyTo(into[(bytes * i)..]);
        }
    }

    public void Read(ReadOnlySpan<byte> from, Span<float> value)
    {
        Span<byte> number = [0, 0, 0, 0];
        for (var i = 0; i < value.Length; i++)
        {
            from.Slice(bytes * i, bytes).CopyTo(number);
            value[i] = BinaryPrimitives.ReadSingleBigEndian(number);
        }
    }
}
