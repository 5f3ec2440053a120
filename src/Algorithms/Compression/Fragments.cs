namespace Starling.Algorithms.Compression;

/// <summary>Sends one of P equal parts of a vector in each round, in turn, and each through a compressor of its own.</summary>
/// <param name="compressors">That of each part, shape (P); null: it is sent as it is.</param>
internal sealed class Fragments(ICompressor?[] compressors) : ICompressor
{
    /// <summary>The part of round t, numbers ⌊f·d/P⌋ to ⌊(f + 1)·d/P⌋ − 1 with f = (t − 1) mod P.</summary>
    /// <param name="round">Round t, from 0.</param>
    /// <param name="count">Number of parts P.</param>
    /// <param name="dim">Length of the vector d.</param>
    public static BlockEncoding EncodingOf(int round, int count, int dim)
    {
        var f = (round - 1L + count) % count;
        var start = (int)(f * dim / count);
        return new(start, (int)((f + 1) * dim / count) - start);
    }

    /// <summary>A link that carries parts as the given one carries whole vectors. What a part loses waits for its next turn.</summary>
    /// <exception cref="InputException">The compressor does not fit a part.</exception>
    public static Link Over(Link link, int count, ParameterLayout model)
    {
        if (link.Compressor is null)
            return new(new Fragments(new ICompressor?[count]), ErrorFeedback: false);
        try
        {
            var parts = Enumerable.Range(1, count).Select(round => LayoutOf(EncodingOf(round, count, model.Dim), model));
            return new(new Fragments([.. parts.Select(part => link.For?.Invoke(part) ?? link.Compressor)]), link.ErrorFeedback);
        }
        catch (InputException e)
        {
            throw new InputException(
                $"{e.Faults[0]} Each of the {count} fragments is compressed separately, as if it were the whole model.");
        }
    }

    public Packet Pack(Vector u, RandomKey key)
    {
        var part = EncodingOf(key.Round, compressors.Length, u.Length);
        if (CompressorOf(key) is not { } compressor)
            return part.Pack(u);
        var (packet, value) = (compressor.Pack(part.BlockOf(u).Clone(), key), u.ZerosLike());
        part.BlockOf(value).Set(packet.Value);
        return new(value, new Within(part, packet.Encoding));
    }

    public IEncoding Encoding(int dim, RandomKey key)
    {
        var part = EncodingOf(key.Round, compressors.Length, dim);
        return CompressorOf(key) is { } compressor ? new Within(part, compressor.Encoding(part.Length, key)) : part;
    }

    public double Contraction(int dim) => 0;

    private ICompressor? CompressorOf(RandomKey key) => compressors[(key.Round - 1) % compressors.Length];

    // What lies in the part of each tensor.
    private static ParameterLayout LayoutOf(BlockEncoding part, ParameterLayout model)
    {
        var layout = new ParameterLayout();
        foreach (var slot in model.Slots)
        {
            if (Math.Min(slot.Offset + slot.Length, part.Offset + part.Length) - Math.Max(slot.Offset, part.Offset) is > 0 and var length)
                layout.Add(slot.Name, length);
        }

        return layout;
    }

    private sealed class Within(BlockEncoding part, IEncoding inner) : IEncoding
    {
        public int Size(int dim) => inner.Size(part.Length);

        public void Write(ReadOnlySpan<float> value, Span<byte> into) => inner.Write(value.Slice(part.Offset, part.Length), into);

        public void Read(ReadOnlySpan<byte> from, Span<float> value)
        {
            value.Clear();
            inner.Read(from, value.Slice(part.Offset, part.Length));
        }
    }
}
