using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;

namespace Starling.Algorithms.Privacy;

/// <summary>Random numbers that nobody can repeat. Not thread-safe.</summary>
/// <param name="fill">Writes random bytes. Only tests use another source than the operating system.</param>
internal sealed class SecretNoise(Action<Span<byte>> fill)
{
    private readonly ulong[] _words = new ulong[512];
    private int _unused;

    [SuppressMessage("ApiDesign", "RS0030", Justification = "Whoever can repeat the noise can subtract it.")]
    public static SecretNoise CreateFromSystem() => new(RandomNumberGenerator.Fill);

    /// <summary>Returns true with the given probability, rounded down to a multiple of 2⁻⁶⁴.</summary>
    public bool DrawBernoulli(int numerator, int denominator) => DrawWord() < ((UInt128)numerator << 64) / (UInt128)denominator;

    /// <summary>
    /// Returns a standard normal value as half the sum of four. The lowest bits of a single one could reveal it (Holohan and Braghin,
    /// "Secure random sampling in differential privacy", ESORICS 2021).
    /// </summary>
    public double DrawNormal() => (DrawBoxMuller() + DrawBoxMuller() + DrawBoxMuller() + DrawBoxMuller()) / 2;

    // The second value of the pair is never used, because it shares the radius.
    private double DrawBoxMuller() => Math.Sqrt(-2 * PortableMath.Log(DrawUniform())) * PortableMath.Cos(Math.Tau * DrawUniform());

    // In (0, 1].
    private double DrawUniform() => ((DrawWord() >> 11) + 1) / (double)(1UL << 53);

    private ulong DrawWord()
    {
        if (_unused == 0)
        {
            fill(MemoryMarshal.AsBytes(_words.AsSpan()));
            _unused = _words.Length;
        }

        return _words[--_unused];
    }
}
