namespace Starling.Training.Networks.Residual;

/// <summary>A 1×1 convolution with stride 1. Channels-last maps are already the operands of its matrix multiplications.</summary>
internal sealed class PointwiseConvolution(ConvolutionShape shape) : IConvolution
{
    // So many positions stay in the cache while the weights pass them. The size does not affect the bits.
    private const int Block = 384;

    private readonly int _channels = shape.Input.Channels;
    private readonly int _outputs = shape.Outputs;

    public void Forward(ReadOnlySpan<float> weights, ReadOnlySpan<float> inputs, Span<float> outputs)
    {
        var rows = CountRows(inputs.Length, outputs.Length);
        for (var first = 0; first < rows; first += Block)
        {
            var product = new MatMulShape(Math.Min(Block, rows - first), _outputs, _channels, TransposeB: true);
            MatMul.Multiply(product, 1, inputs[(first * _channels)..], weights, 0, outputs[(first * _outputs)..]);
        }
    }

    public void Backward(ReadOnlySpan<float> weights, ReadOnlySpan<float> deltas, Span<float> into, bool adds)
    {
        var rows = CountRows(into.Length, deltas.Length);
        for (var first = 0; first < rows; first += Block)
        {
            var product = new MatMulShape(Math.Min(Block, rows - first), _channels, _outputs);
            MatMul.Multiply(product, 1, deltas[(first * _outputs)..], weights, adds ? 1 : 0, into[(first * _channels)..]);
        }
    }

    public void AddGradient(ReadOnlySpan<float> inputs, ReadOnlySpan<float> deltas, float factor, float beta, Span<float> target)
    {
        var product = new MatMulShape(_outputs, _channels, CountRows(inputs.Length, deltas.Length), TransposeA: true);
        MatMul.Multiply(product, factor, deltas, inputs, beta, target);
    }

    private int CountRows(int inputs, int outputs) => shape.CountSamples(inputs, outputs) * shape.Input.Positions;
}
