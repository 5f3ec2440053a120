using System.Security.Cryptography;

namespace Starling.Algorithms.Secure.Protocol;

/// <summary>Masks to add and to subtract: each is AES-256 in counter mode from block 0, under a key of its own.</summary>
/// <param name="most">Number of masks at most.</param>
internal sealed class Masks(int most) : IDisposable
{
    private const int BlockBytes = 16;

    // A piece stays in the processor's cache while all masks pass over it.
    private const int ChunkBytes = 1 << 16;
    private readonly Secrets _keys = new(most);
    private readonly bool[] _isNegative = new bool[most];
    private int _count;

    /// <summary>The place for the key of one more mask. Thread-safe.</summary>
    public Span<byte> Next(bool isNegative)
    {
        var index = Interlocked.Increment(ref _count) - 1;
        _isNegative[index] = isNegative;
        return _keys[index];
    }

    /// <summary>Writes counter blocks, big-endian, as NIST SP 800-38A counts.</summary>
    public static void Count(UInt128 first, Span<byte> into)
    {
        for (var at = 0; at < into.Length; at += BlockBytes)
            BinaryPrimitives.WriteUInt128BigEndian(into[at..], first++);
    }

    /// <summary>Adds and subtracts all masks, in place.</summary>
    /// <param name="threads">Threads at most; the result does not depend on it.</param>
    public void Apply(byte[] integers, IntegerLayout layout, int threads)
    {
        var pieces = (int)(((long)integers.Length + ChunkBytes - 1) / ChunkBytes);
        threads = Math.Min(threads, pieces);
        Parallel.For(0, threads, thread =>
        {
            using var aes = Aes.Create();
            var size = Math.Min(ChunkBytes, Blocks(integers.Length));
            var (counters, stream) = (new byte[size], new byte[size]);
            for (var piece = thread; piece < pieces; piece += threads)
            {
                var offset = piece * ChunkBytes;
                var to = integers.AsSpan(offset, Math.Min(ChunkBytes, integers.Length - offset));
                Count((uint)(offset / BlockBytes), counters);
                for (var mask = 0; mask < _count; mask++)
                {
                    aes.SetKey(_keys[mask]);
                    aes.EncryptEcb(counters.AsSpan(0, Blocks(to.Length)), stream, PaddingMode.None);
                    layout.Add(to, stream.AsSpan(0, to.Length), offset, _isNegative[mask]);
                }
            }

            CryptographicOperations.ZeroMemory(stream);
        });
    }

    public void Dispose() => _keys.Dispose();

    private static int Blocks(int bytes) => (bytes + BlockBytes - 1) / BlockBytes * BlockBytes;
}
