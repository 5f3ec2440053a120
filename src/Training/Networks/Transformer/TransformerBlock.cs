using System.Numerics.Tensors;

namespace Starling.Training.Networks.Transformer;

/// <summary>h += Attention(LN(h)), then h += W₂ GELU(W₁ LN(h)).</summary>
internal sealed class TransformerBlock(GptShape shape, BlockLayers layers, Workspace work)
{
    private readonly LayerNorm _first = new(layers.FirstNorm, work), _second = new(layers.SecondNorm, work);
    private readonly Attention _attention = new(shape, work);
    private readonly ScratchArray _hidden = new(), _slopes = new();

    /// <summary>Changes the residual stream h, shape (samples, T, C), with parameters x.</summary>
    public void Forward(ReadOnlySpan<float> x, Span<float> h)
    {
        var qkv = Workspace.Apply(layers.Queries, x, _first.Forward(x, h), work.Wide);
        TensorPrimitives.Add(h, Workspace.Apply(layers.Merge, x, _attention.Forward(qkv), work.Narrow), h);

        var hidden = Workspace.Apply(layers.Widen, x, _second.Forward(x, h), _hidden);
        work.Kernels.Gelu(hidden, _slopes.Take(hidden.Length));
        TensorPrimitives.Add(h, Workspace.Apply(layers.Narrow, x, hidden, work.Narrow), h);
    }

    /// <summary>δ by h after the block ← δ by h before it; adds to the gradient g.</summary>
    public void Backward(ReadOnlySpan<float> x, Span<float> delta, Span<float> g)
    {
        var byHidden = work.Back(layers.Narrow, x, _hidden.Span, delta, g, work.Wide);
        TensorPrimitives.Multiply(byHidden, _slopes.Span, byHidden);
        _second.Backward(x, work.Back(layers.Widen, x, _second.Outputs, byHidden, g, work.Narrow), g, delta);

        var byQkv = _attention.Backward(work.Back(layers.Merge, x, _attention.Outputs, delta, g, work.Narrow), work.Wide);
        _first.Backward(x, work.Back(layers.Queries, x, _first.Outputs, byQkv, g, work.Narrow), g, delta);
    }
}
