using System.Numerics;

namespace Starling.Training.Data;

/// <summary>Windows of a text, which is kept once however much they overlap.</summary>
/// <param name="tokens">The text.</param>
/// <param name="starts">Where each window begins.</param>
/// <param name="context">Tokens of a window.</param>
internal sealed class TextWindows(ushort[] tokens, int[] starts, int context) : IFeatures
{
    public int Count => starts.Length;

    public long Bytes => (sizeof(ushort) * Math.Min(tokens.LongLength, (long)Count * context)) + (sizeof(int) * starts.LongLength);

    /// <summary>The windows as samples: the label of each is the token behind it.</summary>
    public Dataset AsSamples(int vocabulary) =>
        Dataset.From(this, context, Array.ConvertAll(starts, start => (int)tokens[start + context]), vocabulary, image: null);

    public void Gather(ReadOnlySpan<int> rows, Span<float> into) => Widen(rows, into);

    public void Gather(ReadOnlySpan<int> rows, Span<double> into) => Widen(rows, into);

    public IFeatures Subset(ReadOnlySpan<int> rows) => new TextWindows(tokens, Array.ConvertAll(rows.ToArray(), i => starts[i]), context);

    public IFeatures Normalised(Normalisation by) => throw new NotSupportedException("Tokens cannot be normalised.");

    public void AddTo(IncrementalHash hash)
    {
        hash.AppendData("windows;"u8);
        hash.AppendData(MemoryMarshal.AsBytes<int>(starts));
        hash.AppendData(MemoryMarshal.AsBytes<ushort>(tokens));
    }

    private void Widen<T>(ReadOnlySpan<int> rows, Span<T> into)
        where T : INumberBase<T>
    {
        var at = 0;
        foreach (var row in rows)
        {
            foreach (var token in tokens.AsSpan(starts[row], context))
                into[at++] = T.CreateTruncating(token);
        }
    }
}
