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
    public void Write(ReadOnlySpan<float> value, Span<byte> into)
    {
        var zeros = k - CountNonZero(value);
        var entry = 0;
        var i = 0;
        while (entry < k)
        {
            if (zeros <= 0)
                i = NextNonZero(value, i);
            else if (IsZero(value[i]))
                zeros--;
            var at = into[(EntrySize * entry++)..];
            BinaryPrimitives.WriteInt32LittleEndian(at, i);
            BinaryPrimitives.WriteSingleLittleEndian(at[4..], value[i++]);
        }
    }

    /// <inheritdoc/>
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

    private static int CountNonZero(ReadOnlySpan<float> value)
    {
        var bits = MemoryMarshal.Cast<float, uint>(value);
        return value.Length - bits.Count(0u);
    }

    private static int NextNonZero(ReadOnlySpan<float> value, int from) =>
        from + MemoryMarshal.Cast<float, uint>(value[from..]).IndexOfAnyExcept(0u);

    // −0 is written as an entry, so that it arrives as −0.
    private static bool IsZero(float v) => BitConverter.SingleToUInt32Bits(v) == 0;
}
