using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;

namespace Starling.Algorithms.Secure.Protocol;

/// <summary>Fills 32 bytes with a number from 1 to q − 1, big-endian, that nobody else can know.</summary>
internal delegate void DrawSecret(Span<byte> into);

/// <summary>Secrets of 32 bytes each, in memory that the collector never copies and that <see cref="Dispose"/> erases.</summary>
internal sealed class Secrets(int count) : IDisposable
{
    private readonly byte[] _bytes = GC.AllocateArray<byte>(count * Scalar.Bytes, pinned: true);

    public int Count => count;

    public Span<byte> this[int index] => _bytes.AsSpan(index * Scalar.Bytes, Scalar.Bytes);

    /// <summary>A secret and the one after it.</summary>
    public Span<byte> Pair(int pair) => _bytes.AsSpan(2 * pair * Scalar.Bytes, 2 * Scalar.Bytes);

    public void Dispose() => CryptographicOperations.ZeroMemory(_bytes);
}

/// <summary>The one place where secure sums use the system's randomness. No result depends on it: all masks cancel.</summary>
[SuppressMessage("ApiDesign", "RS0030", Justification = "The seed of an experiment is public, and so would be what follows from it.")]
internal static class SystemSecrets
{
    /// <summary>A <see cref="DrawSecret"/>.</summary>
    public static void Draw(Span<byte> into)
    {
        do
            RandomNumberGenerator.Fill(into);
        while (!Scalar.IsKey(into));
    }

    /// <summary>Puts clients into an order that none of them can foresee.</summary>
    public static void Shuffle(int[] clients) => RandomNumberGenerator.Shuffle(clients.AsSpan());
}
