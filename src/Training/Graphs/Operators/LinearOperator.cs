using Starling.Training.Graphs.Nodes;
using Starling.Training.Networks.Residual;
using static TorchSharp.torch;

namespace Starling.Training.Graphs.Operators;

/// <summary>y = x·Wᵀ + b along the last axis. The inputs are x, W of shape (outputs, inputs), and b or null.</summary>
internal sealed class LinearOperator : Operator
{
    public override (string Key, object? Value)[] ListAttributes() => [("op", "linear")];

    public override ValueShape InferShape(IReadOnlyList<Operand?> inputs)
    {
        GraphCheck.RequireCount(inputs, 3);
        var x = GraphCheck.RequireFloats(inputs[0]);
        var weight = GraphCheck.RequireWeight(inputs[1]);
        GraphCheck.Require(x.Rank >= 2 && weight.Rank == 2, "its input needs at least two axes, and its weight exactly two");
        var outputs = weight.Sizes[0];
        GraphCheck.RequireSizes(inputs[1]!, outputs, x.Sizes[^1]);
        GraphCheck.RequireOptionalWeight(inputs[2], outputs);
        return x.WithSizes([.. x.Sizes[..^1], outputs]);
    }

    public override long CountWork(Node node) => (long)node.Shape.Size * node.Input.Shape.Sizes[^1];

    public override void Lower<F>(Node node, Lowering lowering)
    {
        var input = lowering.Read(node.Input, ValueLayout.Plain);
        var last = node;
        if (lowering.FindOnlyReader(node) is { Operator: ReluOperator } relu)
            last = lowering.Fuse(relu);
        var output = lowering.CreateResult(last, ValueLayout.Plain);
        lowering.Add(new LinearLayer(output, input, node.Inputs[1]!, node.Inputs[2], hasRelu: last.Operator is ReluOperator));
    }

    public override Tensor ApplyTorch(Node node, TorchCall call) => nn.functional.linear(call.Input, call.Inputs[1]!, call.Inputs[2]);
}

/// <summary>A fully connected layer with an optional ReLU. It has the bits of a layer of a <see cref="DenseStack"/>.</summary>
internal sealed class LinearLayer(Value output, Value input, Operand weight, Operand? bias, bool hasRelu) : GraphLayer(output, input)
{
    private readonly int _outputs = weight.Shape.Sizes[0];
    private readonly int _inputs = weight.Shape.Sizes[1];
    private readonly ScratchArray _columnSums = new();

    private int Rows => Output.Data.Length / _outputs;

    public override void Forward(in Pass pass)
    {
        if (bias is not null)
            Activations.FillRows(Output.Data, bias.Read(pass));
        var product = new MatMulShape(Rows, _outputs, _inputs, TransposeB: true);
        MatMul.Multiply(product, 1, Input.Data, weight.Read(pass), bias is null ? 0 : 1, Output.Data);
        if (hasRelu)
            Activations.Relu(Output.Data);
    }

    public override void Backward(in Pass pass)
    {
        var deltas = Output.Deltas;
        if (hasRelu)
            Activations.MaskByPositive(deltas, Output.Data);
        if (Input.NeedsDeltas)
        {
            var inputDeltas = Input.Storage.TakeDeltas(out var adds);
            MatMul.Multiply(new(Rows, _inputs, _outputs), 1, deltas, weight.Read(pass), adds ? 1 : 0, inputDeltas);
        }

        var weightTarget = weight.FindTarget(pass);
        if (!weightTarget.IsEmpty)
            MatMul.Multiply(new(_outputs, _inputs, Rows, TransposeA: true), pass.Factor, deltas, Input.Data, pass.Beta, weightTarget);
        if (bias is not null)
            Activations.AddColumnSums(bias.FindTarget(pass), deltas, pass.Factor, pass.Beta, _columnSums.Take(_outputs));
    }
}
