using Starling.Training.Graphs.Nodes;
using static TorchSharp.torch;

namespace Starling.Training.Graphs.Operators;

/// <summary>The four operations of an <see cref="ArithmeticOperator"/>.</summary>
internal enum Arithmetic
{
    Add,
    Subtract,
    Multiply,
    Divide,
}

/// <summary>a + b. A normalisation before it may compute it in the same loop.</summary>
internal sealed class AddOperator() : ArithmeticOperator(Arithmetic.Add)
{
    public override (string Key, object? Value)[] ListAttributes() => [("op", "add")];
}

/// <summary>a + b, a − b, a·b or a / b, with broadcasting.</summary>
internal class ArithmeticOperator(Arithmetic operation) : Operator
{
    public override ValueShape InferShape(IReadOnlyList<Operand?> inputs)
    {
        GraphCheck.RequireCount(inputs, 2);
        var a = GraphCheck.RequireFloats(inputs[0]);
        var b = GraphCheck.RequireFloats(inputs[1]);
        var rank = Math.Max(a.Rank, b.Rank);
        GraphCheck.Require(
            KeepsBatchAxis(a, b) && KeepsBatchAxis(b, a), $"broadcasting {a} and {b} would align the batch axis with another axis");
        var pairs = Extend(a, rank).Zip(Extend(b, rank)).ToArray();
        GraphCheck.Require(
            pairs.All(pair => pair.First == pair.Second || pair.First == 1 || pair.Second == 1),
            $"the shapes {a} and {b} cannot be broadcast");
        return new(pairs.Select(pair => Math.Max(pair.First, pair.Second)), a.IsBatched || b.IsBatched);
    }

    public override void Lower<F>(Node node, Lowering lowering)
    {
        var layout = lowering.ChooseLayout(node.Inputs.Where(operand => operand!.Shape.HasSameAxes(node.Shape)));
        var a = ReadOperand(node.Input);
        var b = ReadOperand(node.Inputs[1]!);
        lowering.Add(new ArithmeticLayer<F>(lowering.CreateResult(node, layout), a, b, operation));

        Value ReadOperand(Operand operand) =>
            operand.Shape.HasSameAxes(node.Shape) ? lowering.Read(operand, layout) : lowering.Read(operand);
    }

    public override Tensor ApplyTorch(Node node, TorchCall call) => operation switch
    {
        Arithmetic.Add => call.Input.Plus(call.Inputs[1]!),
        Arithmetic.Subtract => call.Input.sub(call.Inputs[1]!),
        Arithmetic.Multiply => call.Input.mul(call.Inputs[1]!),
        _ => call.Input.div(call.Inputs[1]!),
    };

    private static bool KeepsBatchAxis(ValueShape shape, ValueShape other)
    {
        if (!shape.IsBatched)
            return true;
        if (other.IsBatched)
            return other.Rank == shape.Rank && other.Sizes[0] == shape.Sizes[0];
        return other.Rank < shape.Rank || (other.Rank == shape.Rank && other.Sizes[0] == 1);
    }

    private static int[] Extend(ValueShape shape, int rank) => [.. Enumerable.Repeat(1, rank - shape.Rank), .. shape.Sizes];
}
