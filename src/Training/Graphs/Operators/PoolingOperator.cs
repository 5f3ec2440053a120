using Starling.Training.Graphs.Nodes;
using static TorchSharp.torch;

namespace Starling.Training.Graphs.Operators;

/// <summary>Chooses the windows of a pooling.</summary>
internal abstract record PoolingRule
{
    /// <summary>Returns the windows along each spatial axis of an input.</summary>
    /// <exception cref="InputException">The attributes do not fit the input.</exception>
    public abstract PoolingAxis[] FindAxes(ValueShape x);
}

/// <summary>Windows of one size. The kernel, stride and padding have one entry for each spatial axis.</summary>
internal sealed record SlidingWindows(int[] Kernel, int[] Stride, int[] Padding, bool RoundsUp) : PoolingRule
{
    public static SlidingWindows Read(Attributes attributes) => new(
        attributes.ReadIntegers("kernel", min: 1),
        attributes.ReadIntegers("stride", min: 1),
        attributes.ReadIntegers("padding", min: 0),
        attributes.ReadBoolean("ceil"));

    public override PoolingAxis[] FindAxes(ValueShape x)
    {
        var count = x.Rank - 2;
        GraphCheck.Require(
            Kernel.Length == count && Stride.Length == count && Padding.Length == count, $"its attributes must have {count} spatial axes");
        return [.. x.Sizes[2..].Select((length, axis) => PoolingAxis.Slide(length, Kernel[axis], Stride[axis], Padding[axis], RoundsUp))];
    }
}

/// <summary>Windows that give a result with the spatial axes of a target.</summary>
internal sealed record AdaptiveWindows(ValueShape Target) : PoolingRule
{
    public override PoolingAxis[] FindAxes(ValueShape x)
    {
        GraphCheck.Require(Target.Rank == x.Rank, $"the shape {x} cannot be pooled to {Target}");
        return [.. x.Sizes[2..].Zip(Target.Sizes[2..], PoolingAxis.Adapt)];
    }
}

/// <summary>What max pooling and average pooling along one or two spatial axes have in common.</summary>
internal abstract class PoolingOperator(PoolingRule windows) : Operator
{
    protected PoolingRule Windows => windows;

    protected bool RoundsUp => windows is SlidingWindows { RoundsUp: true };

    public override ValueShape InferShape(IReadOnlyList<Operand?> inputs)
    {
        GraphCheck.RequireCount(inputs, 1);
        var x = GraphCheck.RequireFloats(inputs[0]);
        GraphCheck.Require(x.IsBatched && x.Rank is 3 or 4, "its input needs a batch axis, channels, and one or two spatial axes");
        return x.WithSizes([.. x.Sizes[..2], .. windows.FindAxes(x).Select(axis => axis.Count)]);
    }

    public override long CountWork(Node node)
    {
        var grid = FindGrid(node);
        return (long)node.Shape.Size * grid.Rows.MaxWindow * grid.Columns.MaxWindow;
    }

    public override Tensor ApplyTorch(Node node, TorchCall call)
    {
        if (node.Shape.Rank == 4)
            return PoolImages(call.Input, FindGrid(node));
        return PoolImages(call.Input.unsqueeze(2), FindGrid(node)).squeeze(2);
    }

    /// <summary>Pools a tensor with four axes. On a GPU, the gradient is deterministic unless the grid is adaptive.</summary>
    protected abstract Tensor PoolImages(Tensor x, PoolingGrid grid);

    protected PoolingGrid FindGrid(Node node)
    {
        var axes = windows.FindAxes(node.Input.Shape);
        return new(axes.Length == 2 ? axes[0] : PoolingAxis.SingleRow, axes[^1]);
    }
}
