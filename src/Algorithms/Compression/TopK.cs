namespace Starling.Algorithms.Compression;

/// <summary>Keeps the k entries of largest magnitude; of equal magnitudes the lower index stays. 8k bytes.</summary>
/// <param name="k">Entries kept, 1 to d.</param>
/// <param name="tensors">How many of them are kept of each tensor; null: the largest of all.</param>
internal sealed class TopK(int k, IReadOnlyList<KeptPart>? tensors = null) : ICompressor
{
    public static Kind<ICompressor, ParameterLayout> Kind { get; } = new(
        "top_k",
        "Top-k sparsification: keeps the k coordinates of largest magnitude.",
        Kept.Options,
        (o, model) =>
        {
            var (k, tensors) = Kept.Count(o, model, "top_k");
            return new TopK(k, tensors);
        })
    {
        ExactlyOne = Kept.ExactlyOne,
    };

    public Packet Pack(Vector u, RandomKey key) => new(tensors is null ? u.KeepLargest(k) : OfEach(u, tensors), Encoding(u.Length, key));

    public IEncoding Encoding(int dim, RandomKey key) => new SparseEncoding(k);

    public double Contraction(int dim) => tensors?.Min(tensor => tensor.Share) ?? (double)k / dim;

    private static Vector OfEach(Vector u, IReadOnlyList<KeptPart> tensors)
    {
        var kept = u.Empty();
        foreach (var (offset, length, k) in tensors)
            kept.Slice(offset, length).Set(u.Slice(offset, length).KeepLargest(k));
        return kept;
    }
}

/// <summary>
/// k entries, each an int32 index and a float32 value, by ascending index: 8k bytes. Where a vector has fewer than k
/// entries that are not 0, its first zeros fill up, so that the length never varies.
/// </summary>
/// <param name="k">Number of entries written, 1 to d.</param>
public sealed class SparseEncoding(int k) : IEncoding
{
    private const int EntrySize = 8;

    /// <inheritdoc/>
    public int Size(int dim) => checked(EntrySize * k);

    /// <inheritdoc/>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Write(ReadOnlySpan<float> value, Span<byte> into)
    {
        // Bits are compared, so that −0 is written as an entry and arrives as −0.
        var bits = MemoryMarshal.Cast<float, uint>(value);
        var zeros = k - WriteNonZeros(bits, 0, into);
        if (zeros == 0)
            return;
        var next = 0;
        for (; zeros > 0; next++)
        {
            WriteEntry(into, next, next, bits[next]);
            if (bits[next] == 0)
                zeros--;
        }

        WriteNonZeros(bits, next, into);
    }

    /// <inheritdoc/>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Read(ReadOnlySpan<byte> from, Span<float> value)
    {
        value.Clear();
        var previous = -1;
        for (var entry = 0; entry < k; entry++)
        {
            var at = from[(EntrySize * entry)..];
            var index = BinaryPrimitives.ReadInt32LittleEndian(at);
            if (index <= previous || index >= value.Length)
            {
                throw new CodecException(
                    $"Entry {entry} of a sparse vector has index {index} after index {previous}; indices must be ascending and less than "
                        + $"{value.Length}.");
            }

            value[index] = BinaryPrimitives.ReadSingleLittleEndian(at[4..]);
            previous = index;
        }
    }

    // Continues after the first values, which already have an entry each. Returns the total number of entries.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private int WriteNonZeros(ReadOnlySpan<uint> bits, int written, Span<byte> into)
    {
        for (var start = written; start < bits.Length; start += LaneMasks.Width)
        {
            for (var mask = LaneMasks.MarkAtLeast(bits[start..], uint.MaxValue, 1); mask != 0 && written < k; mask &= mask - 1)
            {
                var index = start + (int)ulong.TrailingZeroCount(mask);
                WriteEntry(into, written++, index, bits[index]);
            }
        }

        return written;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void WriteEntry(Span<byte> into, int entry, int index, uint bits) =>
        BinaryPrimitives.WriteUInt64LittleEndian(into[(EntrySize * entry)..], (uint)index | ((ulong)bits << 32));
}
