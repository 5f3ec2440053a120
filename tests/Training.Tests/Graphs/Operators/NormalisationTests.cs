using Starling.Training.Graphs.Nodes;

namespace Starling.Training.Tests.Graphs.Operators;

/// <summary>BatchNorm, GroupNorm and LayerNorm, with the residual additions and clamps that they fuse.</summary>
[Integration]
public sealed class NormalisationTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void BatchNorm_AgreesWithLibtorch_AlsoInItsNewBuffers(bool training) => OperatorCheck.CheckRandom(
        (graph, x) =>
        {
            int[] channels = [x.Shape.Channels];
            Operand?[] affine = [graph.AddOptionalParameter(channels), graph.AddOptionalParameter(channels)];
            var momentum = graph.Choose<double?>(0.1, 0.7, null);
            var statistics = training ? DrawTrainedStatistics(graph, channels, momentum) : DrawFixedStatistics(graph, channels);
            var attributes = new { training, momentum, eps = graph.Choose(1e-5, 1e-3, 0.1) };
            return AddResidualAndClamp(graph, x, graph.Add("batch_norm", attributes, [x, .. affine, .. statistics]));
        },
        needsBatch: true,
        trials: 48);

    [Fact]
    public void GroupNorm_AgreesWithLibtorch() => OperatorCheck.CheckRandom(
        (graph, x) =>
        {
            var channels = x.Shape.Channels;
            var groups = graph.Choose([.. Enumerable.Range(1, channels).Where(count => channels % count == 0)]);
            var attributes = new { groups, eps = DrawEpsilon(graph, channels / groups * x.Shape.Positions) };
            var y = graph.Add("group_norm", attributes, x, graph.AddOptionalParameter(channels), graph.AddOptionalParameter(channels));
            return AddResidualAndClamp(graph, x, y);
        },
        needsBatch: true,
        trials: 48);

    [Fact]
    public void LayerNorm_AgreesWithLibtorch() => OperatorCheck.CheckRandom((graph, x) =>
    {
        var sizes = x.Shape.Sizes[graph.DrawAxis(x)..];
        var attributes = new { rank = sizes.Length, eps = DrawEpsilon(graph, sizes.Aggregate((product, size) => product * size)) };
        return graph.Add("layer_norm", attributes, x, graph.AddOptionalParameter(sizes), graph.AddOptionalParameter(sizes));
    });

    // The variance of very few numbers is often so small that float32 cannot give five digits of the gradient.
    private static double DrawEpsilon(TestGraph graph, int count) => count < 5 ? 0.1 : graph.Choose(1e-5, 1e-3);

    private static Operand?[] DrawTrainedStatistics(TestGraph graph, int[] channels, double? momentum)
    {
        if (graph.Random.Next(4) == 0)
            return [null, null, null];
        var mean = graph.AddBuffer(channels, graph.DrawNumbers(channels[0]));
        var variance = graph.AddBuffer(channels, graph.DrawNumbers(channels[0], 0.5f, 2));
        var hasCounter = momentum is null || graph.DrawBoolean();
        return [mean, variance, hasCounter ? graph.AddBuffer([], [graph.Random.Next(5)]) : null];
    }

    private static Operand?[] DrawFixedStatistics(TestGraph graph, int[] channels)
    {
        if (graph.DrawBoolean())
            return [graph.DrawConstant(channels), graph.DrawConstant(channels), null];
        var mean = graph.AddBuffer(channels, graph.DrawNumbers(channels[0]));
        return [mean, graph.AddBuffer(channels, graph.DrawNumbers(channels[0], 0.5f, 2)), null];
    }

    private static Operand AddResidualAndClamp(TestGraph graph, Operand x, Operand normalised)
    {
        var sum = graph.Random.Next(4) switch
        {
            0 => graph.Apply("add", normalised, x),
            1 => graph.Apply("add", x, normalised),
            2 => graph.Apply("add", normalised, graph.Apply("tanh", x)),
            _ => normalised,
        };
        return graph.Random.Next(3) switch
        {
            0 => graph.Apply("relu", sum),
            1 => graph.Add("hardtanh", new { low = -0.25, high = 1 }, sum),
            _ => sum,
        };
    }
}
