using System.Numerics;

namespace Starling.Algorithms.Secure.Protocol;

/// <summary>
/// A number modulo q, the order of P-256. Four limbs in Montgomery's form: nothing of it lies on the heap, where it could not be erased,
/// and sums and products do not branch on it.
/// </summary>
internal readonly struct Scalar
{
    /// <summary>Length as bytes, big-endian.</summary>
    public const int Bytes = 32;

    private const int Count = 4;

    // −1/q modulo 2⁶⁴.
    private const ulong Factor = 0xCCD1C8AAEE00BC4F;
    private readonly Limbs _limbs;

    private Scalar(ReadOnlySpan<ulong> limbs) => limbs.CopyTo(_limbs);

    private static ReadOnlySpan<ulong> Q => [0xF3B9CAC2FC632551, 0xBCE6FAADA7179E84, 0xFFFFFFFFFFFFFFFF, 0xFFFFFFFF00000000];

    // 2⁵¹² modulo q: a product with it takes a number into Montgomery's form.
    private static Scalar Entry => new([0x83244C95BE79EEA2, 0x4699799C49BD6FA6, 0x2845B2392B6BEC59, 0x66E12D94F3D95620]);

    /// <summary>q − 1.</summary>
    public static Scalar MinusOne { get; } = new Scalar([Q[0] - 1, Q[1], Q[2], Q[3]]) * Entry;

    public static Scalar From(uint number) => new Scalar([number, 0, 0, 0]) * Entry;

    /// <summary>Reads 32 bytes, modulo q.</summary>
    public static Scalar Read(ReadOnlySpan<byte> bytes)
    {
        var limbs = LimbsOf(bytes);
        return Reduced(limbs, 0) * Entry;
    }

    /// <summary>Whether 32 bytes are a number from 1 to q − 1, as a private key must be.</summary>
    public static bool IsKey(ReadOnlySpan<byte> bytes)
    {
        var (limbs, less) = (LimbsOf(bytes), default(Limbs));
        return Subtract(limbs, less) == 1 && (limbs[0] | limbs[1] | limbs[2] | limbs[3]) != 0;
    }

    public static Scalar operator +(in Scalar a, in Scalar b)
    {
        var (sum, carry) = (default(Limbs), 0UL);
        for (var i = 0; i < Count; i++)
            (carry, sum[i]) = Halves((UInt128)a._limbs[i] + b._limbs[i] + carry);
        return Reduced(sum, carry);
    }

    public static Scalar operator *(in Scalar a, in Scalar b)
    {
        var (t, top) = (default(Limbs), 0UL);
        for (var i = 0; i < Count; i++)
        {
            var carry = 0UL;
            for (var j = 0; j < Count; j++)
                (carry, t[j]) = Halves(Math.BigMul(a._limbs[j], b._limbs[i]) + t[j] + carry);
            var above = (UInt128)top + carry;
            var m = t[0] * Factor;
            (carry, _) = Halves(Math.BigMul(m, Q[0]) + t[0]);
            for (var j = 1; j < Count; j++)
                (carry, t[j - 1]) = Halves(Math.BigMul(m, Q[j]) + t[j] + carry);
            (top, t[Count - 1]) = Halves(above + carry);
        }

        return Reduced(t, top);
    }

    /// <summary>1 / this, as its power q − 2; 0 for 0.</summary>
    public Scalar Inverse()
    {
        ReadOnlySpan<ulong> exponent = [Q[0] - 2, Q[1], Q[2], Q[3]];
        var power = From(1);
        for (var bit = (64 * Count) - 1; bit >= 0; bit--)
        {
            power *= power;
            if ((BitOperations.RotateRight(exponent[bit / 64], bit) & 1) == 1)
                power *= this;
        }

        return power;
    }

    /// <summary>Writes 32 bytes.</summary>
    public void Write(Span<byte> to)
    {
        var plain = this * new Scalar([1, 0, 0, 0]);
        for (var i = 0; i < Count; i++)
            BinaryPrimitives.WriteUInt64BigEndian(to[(8 * (Count - 1 - i))..], plain._limbs[i]);
    }

    private static Limbs LimbsOf(ReadOnlySpan<byte> bytes)
    {
        var limbs = default(Limbs);
        for (var i = 0; i < Count; i++)
            limbs[i] = BinaryPrimitives.ReadUInt64BigEndian(bytes[(8 * (Count - 1 - i))..]);
        return limbs;
    }

    private static (ulong High, ulong Low) Halves(UInt128 number) => ((ulong)(number >> 64), (ulong)number);

    // into = limbs − q; returns the borrow.
    private static ulong Subtract(ReadOnlySpan<ulong> limbs, Span<ulong> into)
    {
        var borrow = 0UL;
        for (var i = 0; i < Count; i++)
        {
            (borrow, into[i]) = Halves((UInt128)limbs[i] - Q[i] - borrow);
            borrow &= 1;
        }

        return borrow;
    }

    // Of top · 2²⁵⁶ + limbs, which is below 2q.
    private static Scalar Reduced(ReadOnlySpan<ulong> limbs, ulong top)
    {
        var less = default(Limbs);
        var keep = 0 - (Subtract(limbs, less) & (top ^ 1));
        for (var i = 0; i < Count; i++)
            less[i] = (limbs[i] & keep) | (less[i] & ~keep);
        return new(less);
    }

    [InlineArray(Count)]
    private struct Limbs
    {
        private ulong _first;
    }
}
