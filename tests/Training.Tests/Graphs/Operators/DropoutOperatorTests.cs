using Starling.Training.Graphs;
using Starling.Training.Graphs.Nodes;

namespace Starling.Training.Tests.Graphs.Operators;

/// <summary>Dropout and its masks.</summary>
[Integration]
public sealed class DropoutOperatorTests
{
    [Fact]
    public void BothBackEnds_HaveTheSameMasks_InBothLayouts() => OperatorCheck.CheckRandom(
        (graph, x) => graph.Add("dropout", new { p = graph.Choose(0.1, 0.5, 0.9, 1), channels = graph.DrawBoolean() }, x));

    [Theory]
    [InlineData(0.1)]
    [InlineData(0.75)]
    public void ItDropsAtItsRate_AndScalesTheRest(double p)
    {
        const int count = 40_000;
        var graph = new TestGraph(new(1), count / 4);

        var trial = graph.Run(Drop(graph, graph.Input, p), CreateOnes(count));

        Assert.Equal([0, (float)(1 / (1 - p))], trial.Outputs.Distinct().Order());
        Assert.Equal(p, trial.Outputs.Count(y => y == 0) / (double)count, 4 * Math.Sqrt(p * (1 - p) / count));
        Assert.Equal(trial.Outputs, trial.InputDeltas);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void TheMask_IsPhiloxByNodeAndIndex_InPyTorchsOrder(bool hasChannelsLast)
    {
        var graph = new TestGraph(new(1), 7, 7);
        var x = graph.Add("permute", new { axes = hasChannelsLast ? [0, 2, 1] : (int[])[0, 1, 2] }, graph.Input);
        var inputs = CreateOnes(3 * 49);
        var key = DropoutKey.Compute([], inputs);

        var outputs = graph.Run(Drop(graph, x, 0.5), inputs).Outputs;

        for (var i = 0; i < outputs.Length; i++)
        {
            var block = Philox.Block((uint)i / 4, 2, 0, 0, (uint)key, (uint)(key >> 32));
            uint[] words = [block.X0, block.X1, block.X2, block.X3];
            Assert.Equal(words[i % 4] < 1u << 31 ? 0 : 2, outputs[i]);
        }
    }

    [Fact]
    public void DropoutOfChannels_HasOneDrawForEachMap()
    {
        var graph = new TestGraph(new(1), 40, 3, 5);

        var maps = graph.Run(Drop(graph, graph.Input, 0.5, channels: true), CreateOnes(2 * 600)).Outputs.Chunk(15).ToArray();

        Assert.All(maps, map => Assert.Single(map.Distinct()));
        Assert.NotEqual(maps[..40].Select(map => map[0]), maps[40..].Select(map => map[0]));
    }

    private static Operand Drop(TestGraph graph, Operand x, double p, bool channels = false) =>
        graph.Add("dropout", new { p, channels }, x);

    private static float[] CreateOnes(int count) => [.. Enumerable.Repeat(1f, count)];
}
