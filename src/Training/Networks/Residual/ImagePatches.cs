namespace Starling.Training.Networks.Residual;

/// <summary>
/// Copies the window of each output position of the first convolution into the channels of a map. That turns it into a 1×1 convolution
/// with the same weights; an image alone has too few channels for efficient products. Images are stored channels first, as in PyTorch.
/// </summary>
internal sealed class ImagePatches
{
    private readonly ScratchArray _patches = new();
    private readonly int _imageSize;

    // For each number of a sample's patches, its index in the image, or −1 for padding.
    private readonly int[] _pixels;

    public ImagePatches(ConvolutionShape shape)
    {
        var (image, output) = (shape.Input, shape.Output);
        Convolution = new(output with { Channels = image.Channels * shape.Taps }, shape.Outputs, Side: 1, Stride: 1);
        (_imageSize, _pixels) = (image.Size, new int[Convolution.Input.Size]);
        for (var i = 0; i < _pixels.Length; i++)
        {
            var (position, channel) = Math.DivRem(i / shape.Taps, image.Channels);
            var (y, x) = shape.InputOf(position / output.Width, position % output.Width, i % shape.Taps);
            _pixels[i] = image.Contains(y, x) ? (channel * image.Positions) + (y * image.Width) + x : -1;
        }
    }

    /// <summary>The equivalent convolution of the patches.</summary>
    public ConvolutionShape Convolution { get; }

    public ReadOnlySpan<float> Outputs => _patches.Span;

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public ReadOnlySpan<float> Forward(ReadOnlySpan<float> images)
    {
        var pixels = _pixels;
        for (var rest = _patches.Take(images.Length / _imageSize * pixels.Length); !rest.IsEmpty; rest = rest[pixels.Length..])
        {
            for (var i = 0; i < pixels.Length; i++)
                rest[i] = pixels[i] < 0 ? 0 : images[pixels[i]];
            images = images[_imageSize..];
        }

        return Outputs;
    }

    /// <summary>Adds the deltas of the patches to those of the images.</summary>
    public void Backward(ReadOnlySpan<float> deltas, Span<float> into)
    {
        for (; !deltas.IsEmpty; deltas = deltas[_pixels.Length..], into = into[_imageSize..])
        {
            for (var i = 0; i < _pixels.Length; i++)
            {
                if (_pixels[i] >= 0)
                    into[_pixels[i]] += deltas[i];
            }
        }
    }
}
