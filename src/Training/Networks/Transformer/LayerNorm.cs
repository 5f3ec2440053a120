namespace Starling.Training.Networks.Transformer;

/// <summary>Layer normalisation (Ba, Kiros and Hinton 2016), with what its backward pass needs.</summary>
internal sealed class LayerNorm(Dense layer, Workspace work)
{
    private readonly ScratchArray _unit = new(), _scales = new(), _outputs = new();

    /// <summary>What the last forward pass gave, shape (rows, width).</summary>
    public ReadOnlySpan<float> Outputs => _outputs.Span;

    /// <summary>Normalises the rows of h, with parameters x.</summary>
    public ReadOnlySpan<float> Forward(ReadOnlySpan<float> x, ReadOnlySpan<float> h)
    {
        work.Kernels.Normalise(
            h, layer.WeightOf(x), layer.BiasOf(x), _unit.Take(h.Length), _scales.Take(h.Length / layer.Outputs), _outputs.Take(h.Length));
        return Outputs;
    }

    /// <summary>Adds to the gradient g and to δ by h, from δ by the outputs, which is overwritten.</summary>
    public void Backward(ReadOnlySpan<float> x, Span<float> delta, Span<float> g, Span<float> byH)
    {
        work.AddBiasGradient(layer, delta, g);
        work.Kernels.NormaliseBack(delta, layer.WeightOf(x), _unit.Span, _scales.Span, layer.WeightOf(g), byH);
    }
}
