namespace Starling.Algorithms.Distributed;

/// <summary>A vector cut into one shard per worker, and the rounding Q_b with which ZeRO sends these shards.</summary>
/// <param name="Dim">Number of parameters d.</param>
/// <param name="Count">Number of shards N.</param>
/// <param name="Block">Number of values that share a scale at 8 or 4 bits.</param>
internal sealed record Shards(int Dim, int Count, int Block)
{
    private const int Lanes = 8;

    /// <summary>Returns the encoded size of a shard in bytes, including a float32 scale per block at 8 or 4 bits.</summary>
    public long Bytes(int shard, int bits)
    {
        long length = Start(shard + 1) - Start(shard);
        return (((length * bits) + 7) / 8) + (bits <= 8 ? sizeof(float) * ((length + Block - 1) / Block) : 0);
    }

    /// <summary>Returns Q_b(v), shape (d), as a new vector: unchanged at 32 bits, bfloat16 at 16, and block-quantized at 8 or 4.</summary>
    public Vector Round(Vector v, int bits)
    {
        if (bits == 32)
            return v.Clone();
        var host = FloatPool.Rent(Dim);
        var values = host.Span[..Dim];
        v.Storage.CopyToHost(values);
        if (bits == 16)
            RoundToBFloat16(values);
        else
            QuantizeShards(values, bits);
        var rounded = v.Like(values);
        FloatPool.Return(host);
        return rounded;
    }

    // Ties go to even. A NaN is left alone, because the carry could turn it into a number.
    private static void RoundToBFloat16(Span<float> values)
    {
        for (var i = 0; i < values.Length; i++)
        {
            var word = BitConverter.SingleToUInt32Bits(values[i]);
            if (!float.IsNaN(values[i]))
                values[i] = BitConverter.UInt32BitsToSingle((word + 0x7FFF + ((word >> 16) & 1)) & 0xFFFF0000);
        }
    }

    private static void Quantize(Span<float> block, int bits)
    {
        double half = 1 << (bits - 1);
        var a = LargestMagnitude(block);
        var c = a == 0 ? 1 : half / a;                                      // c = 2^(b−1) / max|v|
        var (step, i) = (1 / c, 0);
        for (; i + Lanes <= block.Length; i += Lanes)
        {
            var (low, high) = Vector256.Widen(Vector256.Create<float>(block.Slice(i, Lanes)));
            Vector256.Narrow(OnGrid(low, c, half - 1, step), OnGrid(high, c, half - 1, step)).CopyTo(block[i..]);
        }

        for (; i < block.Length; i++)
            block[i] = (float)(Math.Min(Math.Round(block[i] * c), half - 1) * step);
    }

    // A NaN fails the comparison and stays, as in Math.Min.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<double> OnGrid(Vector256<double> values, double c, double most, double step)
    {
        var (q, limit) = (Vector256.Round(values * c), Vector256.Create(most));
        return Vector256.ConditionalSelect(Vector256.GreaterThan(q, limit), limit, q) * step;
    }

    // Without the sign bit, floats are ordered like their bit patterns, with NaN last.
    private static float LargestMagnitude(ReadOnlySpan<float> values)
    {
        var words = MemoryMarshal.Cast<float, int>(values);
        var (lanes, largest, i) = (Vector256<int>.Zero, 0, 0);
        for (; i + Lanes <= words.Length; i += Lanes)
            lanes = Vector256.Max(lanes, Vector256.Create(words.Slice(i, Lanes)) & Vector256.Create(int.MaxValue));
        for (var lane = 0; lane < Lanes; lane++)
            largest = Math.Max(largest, lanes[lane]);
        for (; i < words.Length; i++)
            largest = Math.Max(largest, words[i] & int.MaxValue);
        return BitConverter.Int32BitsToSingle(largest);
    }

    private void QuantizeShards(Span<float> values, int bits)
    {
        for (var j = 0; j < Count; j++)
        {
            for (var rest = values[Start(j)..Start(j + 1)]; !rest.IsEmpty; rest = rest[Math.Min(Block, rest.Length)..])
                Quantize(rest[..Math.Min(Block, rest.Length)], bits);
        }
    }

    private int Start(int shard) => (int)((long)shard * Dim / Count);
}
