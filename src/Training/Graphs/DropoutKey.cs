using Starling.Algorithms.Codec;

namespace Starling.Training.Graphs;

/// <summary>Makes dropout masks a pure function of the parameters and the batch, so that a repeated step has the same masks.</summary>
internal static class DropoutKey
{
    // The bytes of a longer span of float32 numbers cannot be counted in 32 bits.
    private const int MaxPiece = 1 << 28;

    [ThreadStatic]
    private static Fingerprint? _fingerprint;

    public static ulong Compute(ReadOnlySpan<float> parameters, ReadOnlySpan<float> inputs)
    {
        var fingerprint = _fingerprint ??= new();
        fingerprint.Reset();
        Append(fingerprint, parameters);
        Append(fingerprint, inputs);
        Span<byte> state = stackalloc byte[Fingerprint.Length];
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        fingerprint.Finish(state);
        SHA256.HashData(state, hash);
        return BinaryPrimitives.ReadUInt64LittleEndian(hash);
    }

    private static void Append(Fingerprint fingerprint, ReadOnlySpan<float> numbers)
    {
        while (!numbers.IsEmpty)
        {
            var length = Math.Min(MaxPiece, numbers.Length);
            fingerprint.Append(MemoryMarshal.AsBytes(numbers[..length]));
            numbers = numbers[length..];
        }
    }
}
