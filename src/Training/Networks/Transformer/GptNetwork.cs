using System.Numerics.Tensors;

namespace Starling.Training.Networks.Transformer;

/// <summary>The GPT in closed form. The loss of a sample is the mean over its places.</summary>
internal sealed class GptNetwork : INetwork
{
    /// <summary>Places that are computed at a time, or one sample. It decides the order of the sums of a gradient.</summary>
    public const int Places = 256;

    private readonly GptLayers _layers;
    private readonly Workspace _work;
    private readonly LoadedSamples _samples, _evaluated;
    private readonly TransformerBlock[] _blocks;
    private readonly LayerNorm _last;
    private readonly ScratchArray _stream = new();
    private readonly int _context, _width;

    /// <summary>Makes a network with buffers of its own.</summary>
    public GptNetwork(GptLayers layers, RowKernels kernels)
    {
        (_layers, _work, _context, _width) = (layers, new(kernels), layers.Shape.Context, layers.Shape.Width);
        (_samples, _evaluated, _last) = (new(_context), new(_context), new(layers.LastNorm, _work));
        _blocks = [.. layers.Blocks.Select(block => new TransformerBlock(layers.Shape, block, _work))];
    }

    /// <inheritdoc/>
    public int Capacity => Math.Max(1, Places / _context);

    /// <inheritdoc/>
    public void Load(Dataset data, ReadOnlySpan<int> rows) => _samples.Load(data, rows);

    /// <inheritdoc/>
    public void Gradient(Vector x, float scale, bool accumulate, Vector into)
    {
        var scores = Scores(x.Values, _samples.Inputs);
        TokenLoss.Differentiate(_work.Kernels, scores, _samples, scale);
        if (!accumulate)
            into.Writable.Clear();
        Backward(x.Values, scores, into.Writable);
    }

    /// <inheritdoc/>
    public void Descend(Vector y, in Step step) => this.DescendByGradient(y, step, _samples.Count);

    /// <inheritdoc/>
    public void Evaluate(Vector x, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start)
    {
        _evaluated.Load(data, rows);
        TokenLoss.Evaluate(_work.Kernels, Scores(x.Values, _evaluated.Inputs), _evaluated, into, start);
    }

    /// <summary>Scores of the successors, shape (samples, T, V), of tokens of shape (samples, T); valid until the next call.</summary>
    public Span<float> Scores(ReadOnlySpan<float> x, ReadOnlySpan<float> tokens)
    {
        var h = _stream.Take(tokens.Length * _width);
        for (var i = 0; i < tokens.Length; i++)
        {
            TensorPrimitives.Add(
                x[RowOf(_layers.Tokens, (int)tokens[i])], x[RowOf(_layers.Places, i % _context)], h.Slice(i * _width, _width));
        }

        foreach (var block in _blocks)
            block.Forward(x, h);
        return Workspace.Apply(_layers.Head, x, _last.Forward(x, h), _work.Wide);
    }

    private void Backward(ReadOnlySpan<float> x, ReadOnlySpan<float> byScores, Span<float> g)
    {
        var delta = _stream.Span;
        delta.Clear();
        _last.Backward(x, _work.Back(_layers.Head, x, _last.Outputs, byScores, g, _work.Narrow), g, delta);
        for (var layer = _blocks.Length - 1; layer >= 0; layer--)
            _blocks[layer].Backward(x, delta, g);
        var tokens = _samples.Inputs;
        for (var i = 0; i < tokens.Length; i++)
        {
            var (token, place) = (RowOf(_layers.Tokens, (int)tokens[i]), RowOf(_layers.Places, i % _context));
            TensorPrimitives.Add(g[token], delta.Slice(i * _width, _width), g[token]);
            TensorPrimitives.Add(g[place], delta.Slice(i * _width, _width), g[place]);
        }
    }

    private Range RowOf(Dense embedding, int row) => (embedding.Weight + (row * _width))..(embedding.Weight + ((row + 1) * _width));
}
