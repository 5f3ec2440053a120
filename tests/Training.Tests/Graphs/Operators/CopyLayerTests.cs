using Starling.Training.Graphs.Nodes;

namespace Starling.Training.Tests.Graphs.Operators;

/// <summary>The operators that move elements without changing them.</summary>
[Integration]
public sealed class CopyLayerTests
{
    [Theory]
    [InlineData("reshape")]
    [InlineData("permute")]
    [InlineData("slice")]
    [InlineData("pad")]
    [InlineData("concat")]
    public void RandomAttributes_AgreeWithLibtorch(string op) => OperatorCheck.CheckRandom((graph, x) => Move(graph, op, x));

    [Fact]
    public void Indices_CanBeMovedAndTurnedIntoNumbers() => OperatorCheck.CheckRandom(
        (graph, x) =>
        {
            var indices = graph.Apply("to_index", x);
            foreach (var op in new[] { "permute", "slice", "pad", "concat", "reshape" })
                indices = Move(graph, op, indices);
            Assert.True(indices.Shape.IsIndex);
            return graph.Apply("to_float", indices);
        },
        trials: 12);

    private static Operand Move(TestGraph graph, string op, Operand x) => op switch
    {
        "reshape" => Reshape(graph, x),
        "permute" => Permute(graph, x),
        "slice" => Slice(graph, x),
        "pad" => Pad(graph, x),
        _ => Concatenate(graph, x),
    };

    private static Operand Reshape(TestGraph graph, Operand x)
    {
        var sizes = TestGraph.Declare(x.Shape);
        long[] flat = [sizes[0], x.Shape.Channels * x.Shape.Positions];
        long[] sequences = [sizes[0], x.Shape.Channels, x.Shape.Positions];
        long[] swapped = [sizes[0], x.Shape.Positions, 1, x.Shape.Channels];
        long[] rows = [sizes[0] * x.Shape.Channels, x.Shape.Positions];
        return graph.Reshape(x, graph.Choose(flat, sequences, swapped, rows));
    }

    private static Operand Permute(TestGraph graph, Operand x)
    {
        var axes = Enumerable.Range(0, x.Shape.Rank).ToArray();
        graph.Random.Shuffle(axes.AsSpan(x.Shape.IsBatched ? 1 : 0));
        return graph.Add("permute", new { axes }, x);
    }

    private static Operand Slice(TestGraph graph, Operand x)
    {
        var ranges = new int[]?[x.Shape.Rank];
        for (var i = 0; i < 2; i++)
        {
            var axis = graph.DrawAxis(x);
            var length = x.Shape.Sizes[axis];
            var start = graph.Random.Next((length + 1) / 2);
            ranges[axis] = [start, graph.Random.Next(start, length) + 1, graph.Choose(1, 1, 2, 3, Attributes.MaxInteger)];
        }

        return graph.Add("slice", new { ranges }, x);
    }

    private static Operand Pad(TestGraph graph, Operand x)
    {
        var widths = graph.Random.GetItems([0, 0, 1, 2], 2 * (x.Shape.Rank - graph.DrawAxis(x)));
        return graph.Add("pad", new { widths }, x);
    }

    private static Operand Concatenate(TestGraph graph, Operand x)
    {
        var axis = graph.DrawAxis(x);
        var widths = new int[2 * (x.Shape.Rank - axis)];
        widths[^1] = 2;
        var longer = graph.Add("pad", new { widths }, x);
        var plain = graph.Reshape(graph.Reshape(x, x.Shape.IsBatched ? -x.Shape.Size : x.Shape.Size), TestGraph.Declare(x.Shape));
        return graph.Add("concat", new { axis }, graph.Random.GetItems([x, longer, plain], graph.Random.Next(1, 5)));
    }
}
