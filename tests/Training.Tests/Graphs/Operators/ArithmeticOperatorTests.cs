using Starling.Training.Graphs.Nodes;

namespace Starling.Training.Tests.Graphs.Operators;

/// <summary>Arithmetic with broadcasting, sums, means and linear layers.</summary>
[Integration]
public sealed class ArithmeticOperatorTests
{
    [Theory]
    [InlineData("add")]
    [InlineData("sub")]
    [InlineData("mul")]
    [InlineData("div")]
    public void RandomOperands_AgreeWithLibtorch(string op) => OperatorCheck.CheckRandom(
        (graph, x) =>
        {
            Operand[] operands = [graph.Choose(x, x, DrawOperand(graph, x)), DrawOperand(graph, x)];
            graph.Random.Shuffle(operands);
            if (op == "div")
                operands[1] = graph.Apply("add", graph.Apply("tanh", operands[1]), Operand.OfNumber(2));
            return graph.Apply(op, operands);
        },
        trials: 60);

    [Theory]
    [InlineData("add")]
    [InlineData("sub")]
    [InlineData("mul")]
    [InlineData("div")]
    public void TheSameValueTwice_GetsBothDeltas(string op) => OperatorCheck.CheckRandom(
        (graph, x) =>
        {
            var positive = graph.Apply("add", x, Operand.OfNumber(5));
            return graph.Apply(op, positive, positive);
        },
        trials: 4);

    [Theory]
    [InlineData("sum")]
    [InlineData("mean")]
    public void Reductions_AgreeWithLibtorch(string op) => OperatorCheck.CheckRandom(
        (graph, x) => graph.Add(op, new { axes = DrawAxes(graph, x), keep = graph.DrawBoolean() }, x), trials: 60);

    [Fact]
    public void ALongSum_KeepsItsPrecision()
    {
        var graph = new TestGraph(new(1), 1 << 18);
        var mean = graph.Add("mean", new { axes = (int[])[1], keep = true }, graph.Input);

        Assert.Equal([0.1f], graph.Run(mean, [.. Enumerable.Repeat(0.1f, 1 << 18)]).Outputs);
    }

    [Fact]
    public void Linear_AgreesWithLibtorch() => OperatorCheck.CheckRandom((graph, x) =>
    {
        var outputs = graph.Choose(1, 5, 18);
        var y = graph.Apply("linear", x, graph.AddParameter(outputs, x.Shape.Sizes[^1]), graph.AddOptionalParameter(outputs));
        return graph.DrawBoolean() ? graph.Apply("relu", y) : y;
    });

    private static int[] DrawAxes(TestGraph graph, Operand x) =>
        [.. Enumerable.Range(0, graph.Random.Next(1, 5)).Select(_ => graph.DrawAxis(x)).Distinct().Order()];

    // Returns an operand that can be broadcast to x.
    private static Operand DrawOperand(TestGraph graph, Operand x)
    {
        var sizes = x.Shape.Sizes.Select((size, axis) => axis == 0 || graph.DrawBoolean() ? 1 : size).ToArray();
        return graph.Random.Next(6) switch
        {
            0 => Operand.OfNumber(0.75f),
            1 => graph.DrawConstant(sizes),
            2 => graph.AddParameter(sizes[graph.Random.Next(sizes.Length + 1)..]),
            3 => graph.Add("mean", new { axes = DrawAxes(graph, x), keep = true }, x),
            4 => graph.Add("softmax", new { axis = graph.DrawAxis(x) }, x),
            _ => graph.Apply("sigmoid", x),
        };
    }
}
