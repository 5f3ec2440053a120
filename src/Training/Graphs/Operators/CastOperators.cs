using Starling.Training.Graphs.Nodes;
using Starling.Training.Networks.Residual;
using static TorchSharp.torch;

namespace Starling.Training.Graphs.Operators;

/// <summary>
/// Rounds towards zero, as PyTorch's conversion to int64 does. Both back ends keep indices as floating-point numbers, so NaN stays NaN
/// instead of becoming an integer that depends on the processor.
/// </summary>
internal sealed class ToIndexOperator : Operator
{
    public override ValueShape InferShape(IReadOnlyList<Operand?> inputs)
    {
        GraphCheck.RequireCount(inputs, 1);
        var x = GraphCheck.RequireData(inputs[0]);
        return new(x.Sizes, x.IsBatched, isIndex: true);
    }

    public override void Lower<F>(Node node, Lowering lowering)
    {
        var input = lowering.Read(node.Input);
        lowering.Add(new TruncationLayer(lowering.CreateResult(node, input.Layout), input));
    }

    public override Tensor ApplyTorch(Node node, TorchCall call) => call.Input.detach().trunc().Plus(0f);
}

/// <summary>Turns indices into float32 numbers, which have no gradient.</summary>
internal sealed class ToFloatOperator : Operator
{
    public override ValueShape InferShape(IReadOnlyList<Operand?> inputs)
    {
        GraphCheck.RequireCount(inputs, 1);
        var x = GraphCheck.RequireData(inputs[0]);
        return new(x.Sizes, x.IsBatched);
    }

    public override void Lower<F>(Node node, Lowering lowering)
    {
        var input = lowering.Read(node.Input);
        lowering.CreateView(node, input, input.Layout);
    }

    public override Tensor ApplyTorch(Node node, TorchCall call) => call.Input;
}

/// <summary>Rounds towards zero.</summary>
internal sealed class TruncationLayer(Value output, Value input) : GraphLayer(output, input)
{
    public override void Forward(in Pass pass)
    {
        var x = Input.Data;
        var y = Output.Data;

        // Adding 0 turns −0, which is no integer, into +0.
        for (var i = 0; i < x.Length; i++)
            y[i] = MathF.Truncate(x[i]) + 0f;
    }

    public override void Backward(in Pass pass) => throw new InvalidOperationException("Indices have no deltas.");
}
