using TorchSharp;
using static TorchSharp.torch;
using F = TorchSharp.torch.nn.functional;

namespace Starling.Training.Networks;

/// <summary>A convolution whose gradients are deterministic. Those of F.conv2d are so on the CPU, and with a cuDNN setting.</summary>
/// <param name="Stride">The vertical and horizontal distance between the positions of the kernel.</param>
/// <param name="Padding">The zeros on both sides of each axis.</param>
/// <param name="Dilation">The distance between the kernel's taps along each axis.</param>
/// <param name="Groups">The number of groups of channels.</param>
internal sealed record DeterministicConvolution(long[] Stride, long[] Padding, long[] Dilation, long Groups)
{
    /// <summary>Whether <see cref="Cudnn.TryMakeDeterministic"/> has succeeded, and the run uses cuDNN.</summary>
    public bool UsesCudnn { get; init; }

    /// <param name="x">Images, shape (n, channels, height, width).</param>
    /// <param name="kernel">Shape (outputs, channels / groups, rows, columns).</param>
    /// <param name="bias">Shape (outputs), or null.</param>
    public Tensor Apply(Tensor x, Tensor kernel, Tensor? bias)
    {
        // Stored runs of the built-in CNNs, whose layers have a bias and no padding, used the product on the CPU too.
        var isValidWithBias = bias is not null && Padding is [0, 0];
        if (!UsesCudnn && (x.device_type != DeviceType.CPU || isValidWithBias))
            return MultiplyWindows(x, kernel, bias);
        return F.conv2d(x, kernel, bias, Stride, Padding, Dilation, Groups);
    }

    /// <summary>Computes the convolution as a matrix product (im2col), on any device.</summary>
    public Tensor MultiplyWindows(Tensor x, Tensor kernel, Tensor? bias)
    {
        if (Padding is not [0, 0])
            x = F.pad(x, [Padding[1], Padding[1], Padding[0], Padding[0]]);
        var windows = Unfold(Unfold(x, kernel, axis: 0), kernel, axis: 1);
        var outputs = kernel.shape[0];
        var columns = windows.permute(1, 4, 5, 0, 2, 3).reshape(Groups * kernel.numel() / outputs, -1);
        var z = Multiply(kernel.view(outputs, -1), columns, bias);
        return z.view(outputs, windows.shape[0], windows.shape[2], windows.shape[3]).transpose(0, 1).contiguous();
    }

    // Appends an axis with the taps of each window along a spatial axis.
    private Tensor Unfold(Tensor x, Tensor kernel, int axis)
    {
        var extent = (Dilation[axis] * (kernel.shape[2 + axis] - 1)) + 1;
        var windows = x.unfold(2 + axis, extent, Stride[axis]);
        return Dilation[axis] == 1 ? windows : windows.slice(-1, 0, extent, Dilation[axis]);
    }

    private Tensor Multiply(Tensor weights, Tensor columns, Tensor? bias)
    {
        if (Groups == 1)
            return bias is null ? weights.mm(columns) : bias.view(-1, 1).addmm(weights, columns);
        var inputs = weights.shape[1];
        var z = weights.view(Groups, -1, inputs).bmm(columns.view(Groups, inputs, -1));
        return bias is null ? z : z.PlusInPlace(bias.view(Groups, -1, 1));
    }
}
