using System.Numerics;

namespace Starling.Algorithms.Secure;

/// <summary>
/// The bytes of one client's integers, and of a sum of such: F numbers and the count of cut elements in 64 bits each, then V vectors of d
/// elements in 16 or 32 bits. Little-endian; each is added modulo its own width.
/// </summary>
/// <param name="Numbers">F.</param>
/// <param name="Vectors">V.</param>
/// <param name="Dim">d.</param>
/// <param name="Bits">Width of an element.</param>
internal sealed record IntegerLayout(int Numbers, int Vectors, int Dim, int Bits)
{
    /// <summary>Bytes in front of the vectors, 8(F + 1).</summary>
    public int Head => sizeof(long) * (Numbers + 1);

    /// <summary>Elements of all vectors, Vd.</summary>
    public long Elements => (long)Vectors * Dim;

    /// <summary>Bytes in all.</summary>
    public long Length => Head + (Elements * (Bits / 8));

    /// <summary>The F numbers, and the count behind them.</summary>
    public Span<long> NumbersOf(Span<byte> integers) => MemoryMarshal.Cast<byte, long>(integers[..Head]);

    /// <summary>The bytes of a vector, 0 to V − 1.</summary>
    public Span<byte> VectorOf(Span<byte> integers, int vector) => integers.Slice(Head + (vector * Dim * (Bits / 8)), Dim * (Bits / 8));

    /// <summary>sum ← sum ± integers; both have <see cref="Length"/> bytes, or are the same piece of these.</summary>
    /// <param name="offset">Byte at which the piece begins; a multiple of 8.</param>
    public void Add(Span<byte> sum, ReadOnlySpan<byte> integers, int offset = 0, bool isNegative = false)
    {
        var head = Math.Clamp(Head - offset, 0, sum.Length);
        Add<long>(sum[..head], integers[..head], isNegative);
        if (Bits == 32)
            Add<int>(sum[head..], integers[head..], isNegative);
        else
            Add<short>(sum[head..], integers[head..], isNegative);
    }

    private static void Add<T>(Span<byte> sum, ReadOnlySpan<byte> integers, bool isNegative)
        where T : unmanaged, IBinaryInteger<T>
    {
        var into = MemoryMarshal.Cast<byte, T>(sum);
        var from = MemoryMarshal.Cast<byte, T>(integers);
        var i = 0;
        for (; i + Vector512<T>.Count <= into.Length; i += Vector512<T>.Count)
        {
            var (a, b) = (Vector512.Create<T>(into[i..]), Vector512.Create(from[i..]));
            (isNegative ? a - b : a + b).CopyTo(into[i..]);
        }

        for (; i < into.Length; i++)
            into[i] = isNegative ? into[i] - from[i] : into[i] + from[i];
    }
}
