using Starling.Training.Graphs.Nodes;

namespace Starling.Training.Tests.Graphs.Operators;

/// <summary>Max pooling and average pooling, with sliding and adaptive windows.</summary>
[Integration]
public sealed class PoolingOperatorTests
{
    [Theory]
    [InlineData("max_pool")]
    [InlineData("avg_pool")]
    public void SlidingWindows_AgreeWithLibtorch(string op) =>
        OperatorCheck.CheckRandom((graph, x) => graph.Add(op, DrawWindows(graph, x), x), [3, 4], needsBatch: true, trials: 100);

    [Theory]
    [InlineData("adaptive_max_pool")]
    [InlineData("adaptive_avg_pool")]
    public void AdaptiveWindows_AgreeWithLibtorch(string op) => OperatorCheck.CheckRandom(
        (graph, x) =>
        {
            long[] shape = [.. TestGraph.Declare(x.Shape).Select((size, axis) => axis < 2 ? size : graph.Choose(1, 1, 2, 3, 4, 7))];
            return graph.Add(op, new { shape }, x);
        },
        [3, 4],
        needsBatch: true);

    [Fact]
    public void MaxPooling_TreatsTiesInfinitiesAndNaN_AsLibtorchDoes()
    {
        for (var seed = 0; seed < 12; seed++)
        {
            var graph = new TestGraph(new(seed), 21, 5, 6);
            float[] choices = [0, 0, 1, 1, float.NegativeInfinity, float.NegativeInfinity, float.PositiveInfinity, float.NaN];
            var y = graph.Add("max_pool", DrawWindows(graph, graph.Input), graph.Input);
            OperatorCheck.Check(graph, y, graph.Random.GetItems(choices, graph.Input.Shape.Size), $"seed {seed}");
        }
    }

    [Fact]
    public void AllFormsOfTheGlobalAverage_HaveTheSameBits()
    {
        var graph = new TestGraph(new(1), 5, 7, 9);
        var inputs = graph.DrawNumbers(2 * graph.Input.Shape.Size);
        int[] map = [7, 9];
        var window = new { kernel = map, stride = map, padding = new int[2], ceil = false, counts_padding = true };
        var mean = graph.Run(graph.Add("mean", new { axes = (int[])[2, 3], keep = false }, graph.Input), inputs);
        var adaptive = graph.Run(graph.Add("adaptive_avg_pool", new { shape = (int[])[-1, 5, 1, 1] }, graph.Input), inputs);
        var sliding = graph.Run(graph.Add("avg_pool", window, graph.Input), inputs);

        Assert.Equal(inputs.Chunk(63).Select(channel => channel.Aggregate((sum, x) => sum + x) / 63), mean.Outputs);
        Assert.Equal(mean.Outputs, adaptive.Outputs);
        Assert.Equal(mean.Outputs, sliding.Outputs);
    }

    private static object DrawWindows(TestGraph graph, Operand x)
    {
        var lengths = x.Shape.Sizes[2..];
        var ceil = graph.DrawBoolean();
        var stride = Array.ConvertAll(lengths, _ => graph.Random.Next(1, 5));
        var padding = Array.ConvertAll(lengths, _ => graph.Choose(0, 0, 1, 2));
        var kernel = new int[lengths.Length];
        for (var axis = 0; axis < kernel.Length; axis++)
        {
            var longest = lengths[axis] + (2 * padding[axis]) + (ceil ? stride[axis] - 1 : 0);
            kernel[axis] = graph.Random.Next(Math.Max(1, 2 * padding[axis]), Math.Min(6, longest) + 1);
        }

        return new { kernel, stride, padding, ceil, counts_padding = graph.DrawBoolean() };
    }
}
