using System.Numerics.Tensors;
using Starling.Training.Graphs.Nodes;
using Starling.Training.Networks.Residual;
using static TorchSharp.torch;
using Tensor = TorchSharp.torch.Tensor;

namespace Starling.Training.Graphs.Operators;

/// <summary>y = max(x, 0). Its derivative at 0 is 0.</summary>
internal sealed class ReluOperator : Operator, IClamp
{
    public float Low => 0;

    public float High => float.PositiveInfinity;

    public override (string Key, object? Value)[] ListAttributes() => [("op", "relu")];

    public override ValueShape InferShape(IReadOnlyList<Operand?> inputs)
    {
        GraphCheck.RequireCount(inputs, 1);
        return GraphCheck.RequireFloats(inputs[0]);
    }

    public override void Lower<F>(Node node, Lowering lowering)
    {
        var input = lowering.Read(node.Input);
        lowering.Add(new ReluLayer(lowering.CreateResult(node, input.Layout), input));
    }

    public override Tensor ApplyTorch(Node node, TorchCall call) => nn.functional.relu(call.Input);
}

/// <summary>A ReLU that the layer before it does not compute.</summary>
internal sealed class ReluLayer(Value output, Value input) : GraphLayer(output, input)
{
    public override void Forward(in Pass pass) => TensorPrimitives.Max(Input.Data, 0, Output.Data);

    public override void Backward(in Pass pass)
    {
        Activations.MaskByPositive(Output.Deltas, Output.Data);
        Input.Storage.ReceiveDeltas(Output.Storage);
    }
}
