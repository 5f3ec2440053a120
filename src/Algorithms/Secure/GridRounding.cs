namespace Starling.Algorithms.Secure;

/// <summary>
/// Rounds vectors to a grid at random, without bias: q = ⌊v/2ᵉ + w/2³²⌋ with one random word w per element, cut to ±(2ᵇ − 1).
/// The sum is never formed in floating point, so that every CPU gives the exact q. One object serves one client in one round.
/// </summary>
/// <param name="grid">The grid.</param>
/// <param name="key">Random address of the client in the round.</param>
internal sealed class GridRounding(SecureGrid grid, RandomKey key)
{
    // Words and results of so many elements stay in the first cache.
    private const int Chunk = 2048, Lanes = 16;
    private const float WordRange = 4294967296f;

    private readonly float _perStep = (float)(1 / grid.Step);
    private readonly int _most = grid.Most;

    /// <summary>Elements that were cut so far.</summary>
    public long Cut { get; private set; }

    /// <summary>How many vectors <see cref="OnGrid"/> has rounded; they took the words of the first places.</summary>
    public int Packed { get; private set; }

    /// <summary>The vector as it will be in the sum; one that is not finite stays as it is, to be found by the caller.</summary>
    /// <param name="v">Shape (d); not changed.</param>
    public Vector OnGrid(Vector v)
    {
        if (!v.IsFinite())
            return v;
        var rounded = new Vector(new FlatStorage(v.Length));
        Round(OnHost(v), (long)Packed++ * v.Length, MemoryMarshal.Cast<float, int>(rounded.Writable));
        Scale(MemoryMarshal.Cast<float, int>(rounded.Values), grid, rounded.Writable);
        return v.Storage is FlatStorage ? rounded : v.Like(rounded.Values);
    }

    /// <summary>Writes the whole numbers of a vector in the width of the grid.</summary>
    /// <param name="v">Shape (d), without NaN.</param>
    /// <param name="place">It takes the words from <paramref name="place"/>·d on.</param>
    /// <param name="into">Receives 4d or 2d bytes.</param>
    public void Write(Vector v, int place, Span<byte> into)
    {
        var values = OnHost(v);
        var first = (long)place * values.Length;
        if (grid.Bits == 32)
        {
            Round(values, first, MemoryMarshal.Cast<byte, int>(into));
            return;
        }

        Span<int> wide = stackalloc int[Chunk];
        for (var start = 0; start < values.Length; start += Chunk)
        {
            var count = Math.Min(Chunk, values.Length - start);
            Round(values.Slice(start, count), first + start, wide);
            Narrow(wide[..count], MemoryMarshal.Cast<byte, short>(into)[start..]);
        }
    }

    /// <summary>What whole numbers stand for, q·2ᵉ, rounded once; the spans may be the same memory.</summary>
    public static void Scale(ReadOnlySpan<int> q, SecureGrid grid, Span<float> into)
    {
        var (step, i) = ((float)grid.Step, 0);
        for (; i + Lanes <= q.Length; i += Lanes)
            (Vector512.ConvertToSingle(Vector512.Create(q[i..])) * step).CopyTo(into[i..]);
        for (; i < q.Length; i++)
            into[i] = q[i] * step;
    }

    private static ReadOnlySpan<float> OnHost(Vector v) => v.Storage is FlatStorage flat ? flat.Values : v.ToArray();

    private static void Narrow(ReadOnlySpan<int> wide, Span<short> into)
    {
        var i = 0;
        for (; i + (2 * Lanes) <= wide.Length; i += 2 * Lanes)
            Vector512.Narrow(Vector512.Create(wide[i..]), Vector512.Create(wide[(i + Lanes)..])).CopyTo(into[i..]);
        for (; i < wide.Length; i++)
            into[i] = (short)wide[i];
    }

    private void Round(ReadOnlySpan<float> values, long first, Span<int> into)
    {
        Span<uint> words = stackalloc uint[Chunk + PhiloxWords.Spare];
        for (var start = 0; start < values.Length; start += Chunk)
        {
            var count = Math.Min(Chunk, values.Length - start);
            var drawn = PhiloxWords.Generate(key, Purpose.Rounding, first + start, count, words);
            Cut += Round(values.Slice(start, count), drawn, into.Slice(start, count));
        }
    }

    // With |v|/2ᵉ = whole + part/2³², a positive v goes up where w + part ≥ 2³², and a negative one down where w < part.
    private int Round(ReadOnlySpan<float> values, ReadOnlySpan<uint> words, Span<int> into)
    {
        var (perStep, beyond, most) = (Vector512.Create(_perStep), Vector512.Create(2f * (_most + 1)), Vector512.Create(_most));
        var (cuts, i) = (Vector512<int>.Zero, 0);
        for (; i + Lanes <= values.Length; i += Lanes)
        {
            var (v, word) = (Vector512.Create(values.Slice(i, Lanes)), Vector512.Create(words.Slice(i, Lanes)));
            var size = Vector512.MinNative(Vector512.Abs(v) * perStep, beyond);
            var whole = Vector512.Floor(size);
            var (part, sign) = ((size - whole) * WordRange, v.AsInt32() >> 31);
            var chance = Vector512.ConditionalSelect(sign.AsSingle(), Vector512.Ceiling(part), part);

            // Few CPUs convert to unsigned numbers; 2³² less has the same bits with a sign.
            chance -= Vector512.GreaterThanOrEqual(chance, Vector512.Create(WordRange / 2)) & Vector512.Create(WordRange);
            var grows = Vector512.GreaterThan(Vector512.ConvertToInt32Native(chance).AsUInt32(), word ^ ~sign.AsUInt32());
            var q = Vector512.ConvertToInt32Native(whole) - grows.AsInt32();
            cuts -= Vector512.GreaterThan(q, most);
            ((Vector512.Min(q, most) ^ sign) - sign).CopyTo(into.Slice(i, Lanes));
        }

        var cut = 0;
        for (var lane = 0; lane < Lanes; lane++)
            cut += cuts[lane];
        for (; i < values.Length; i++)
        {
            var size = Math.Min(Math.Abs(values[i]) * _perStep, beyond[0]);
            var (whole, part) = ((int)size, (size - (int)size) * WordRange);
            var q = whole + ((values[i] < 0 ? (uint)MathF.Ceiling(part) > words[i] : (uint)part > ~words[i]) ? 1 : 0);
            cut += q > _most ? 1 : 0;
            into[i] = Math.Min(q, _most) * (values[i] < 0 ? -1 : 1);
        }

        return cut;
    }
}
