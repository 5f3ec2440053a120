using TorchSharp;
using static TorchSharp.torch;
using F = TorchSharp.torch.nn.functional;

namespace Starling.Training.Networks;

/// <summary>Convolutions whose gradients have the same bits from call to call; those of F.conv2d have them on the CPU alone.</summary>
internal static class DeterministicConvolution
{
    /// <summary>A convolution that keeps the size of an image where the stride is 1.</summary>
    /// <param name="x">Images, shape (n, channels, height, width).</param>
    /// <param name="kernel">Shape (outputs, channels, side, side), side odd.</param>
    /// <param name="stride">Distance between the places of the kernel.</param>
    public static Tensor Apply(Tensor x, Tensor kernel, int stride)
    {
        var padding = kernel.shape[2] / 2;
        return x.device_type == DeviceType.CPU
            ? F.conv2d(x, kernel, strides: [stride, stride], padding: [padding, padding])
            : ByProduct(padding == 0 ? x : F.pad(x, [padding, padding, padding, padding]), kernel, null, stride);
    }

    /// <summary>A convolution without padding as one matrix product, on any device.</summary>
    /// <param name="x">Images, shape (n, channels, height, width).</param>
    /// <param name="kernel">Shape (outputs, channels, side, side).</param>
    /// <param name="bias">Shape (outputs), or null.</param>
    /// <param name="stride">Distance between the places of the kernel.</param>
    public static Tensor ByProduct(Tensor x, Tensor kernel, Tensor? bias, int stride = 1)
    {
        var (channels, side) = (kernel.shape[0], kernel.shape[2]);
        var windows = x.unfold(2, side, stride).unfold(3, side, stride);
        var (images, height, width) = (windows.shape[0], windows.shape[2], windows.shape[3]);
        var columns = windows.permute(1, 4, 5, 0, 2, 3).reshape(kernel.numel() / channels, -1);
        var weights = kernel.view(channels, -1);
        var z = bias is null ? weights.mm(columns) : bias.view(-1, 1).addmm(weights, columns);
        return z.view(channels, images, height, width).transpose(0, 1).contiguous();
    }
}
