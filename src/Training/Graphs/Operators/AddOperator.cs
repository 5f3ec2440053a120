using Starling.Training.Graphs.Nodes;
using static TorchSharp.torch;

namespace Starling.Training.Graphs.Operators;

/// <summary>a + b.</summary>
internal sealed class AddOperator : Operator
{
    public override ValueShape InferShape(IReadOnlyList<Operand?> inputs)
    {
        GraphCheck.RequireCount(inputs, 2);
        var a = GraphCheck.RequireFloats(inputs[0]);
        GraphCheck.Require(a.HasSameAxes(GraphCheck.RequireFloats(inputs[1])), "broadcasting has no native kernel yet");
        return a;
    }

    public override void Lower<F>(Node node, Lowering lowering) =>
        throw new NotSupportedException("An addition has no native kernel yet, unless it follows a normalisation.");

    public override Tensor ApplyTorch(Node node, TorchCall call) => call.Input.clone().PlusInPlace(call.Inputs[1]!);
}
