namespace Starling.Training.Networks.Residual;

/// <summary>A convolution without bias, and its two gradients. Maps have the shape (samples, height, width, channels).</summary>
internal interface IConvolution
{
    /// <summary>outputs ← the convolution of the inputs.</summary>
    void Forward(ReadOnlySpan<float> weights, ReadOnlySpan<float> inputs, Span<float> outputs);

    /// <summary>Writes the deltas of the inputs from those of the outputs, or adds them.</summary>
    void Backward(ReadOnlySpan<float> weights, ReadOnlySpan<float> deltas, Span<float> into, bool adds);

    /// <summary>target ← β·target + factor·(the gradient of the weights), for β = 0 or 1.</summary>
    void AddGradient(ReadOnlySpan<float> inputs, ReadOnlySpan<float> deltas, float factor, float beta, Span<float> target);

    /// <summary>Chooses the kernel. The choice decides the bits, so it depends on the layer's shape alone.</summary>
    static IConvolution For<F>(ConvolutionShape shape, ConvolutionMemory memory)
        where F : struct, IFloats<F>
    {
        if (shape is { Taps: 1, Groups: 1, IsContiguous: true, IsPadded: false })
            return new PointwiseConvolution(shape);
        if (shape is { Groups: > 1, GroupChannels: 1, GroupOutputs: 1, Taps: <= DepthwiseConvolution<F>.MaxTaps })
            return new DepthwiseConvolution<F>(shape, memory);
        var scheme = ConvolutionScheme.For<F>(shape);
        if (StreamedWinograd.Suits(shape, scheme))
            return new StreamedWinograd(shape, scheme, memory);
        return new ConvolutionLayer(shape, scheme, memory);
    }
}
