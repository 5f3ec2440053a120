namespace Starling.Training.Tests.Graphs.Operators;

/// <summary>Embeddings and their indices.</summary>
[Integration]
public sealed class EmbeddingOperatorTests
{
    [Fact]
    public void RandomIndices_AgreeWithLibtorch() => OperatorCheck.CheckRandom(
        (graph, x) =>
        {
            var indices = graph.Apply("to_index", graph.Apply("relu", x));
            var weight = graph.AddParameter(6, graph.Choose(1, 5, 17));
            return graph.Add("embedding", new { padding = graph.Choose<int?>(null, 0, 2) }, indices, weight);
        },
        [2, 3]);

    [Fact]
    public void ToIndex_RoundsTowardsZero_AndHasNoGradient()
    {
        var graph = new TestGraph(new(1), 4);

        var trial = graph.Run(graph.Apply("to_float", graph.Apply("to_index", graph.Input)), -1.9f, -0.5f, 0.99f, 7.5f);

        Assert.Equal([-1, 0, 0, 7], trial.Outputs);
        Assert.Equal([0, 0, 0, 0], trial.InputDeltas);
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(6)]
    [InlineData(1e30f)]
    [InlineData(float.PositiveInfinity)]
    [InlineData(float.NaN)]
    public void AnIndexWithoutARow_IsTheSameErrorOnBothBackEnds(float index)
    {
        var graph = new TestGraph(new(1), 2);
        var y = graph.Add("embedding", new { padding = (int?)null }, graph.Apply("to_index", graph.Input), graph.AddParameter(6, 3));

        var native = Assert.Throws<InputException>(() => graph.Run(y, 5, index));
        var torch = Assert.Throws<InputException>(() => TorchReference.Compute(graph.Build(y), graph.Model, [5, index], new float[6]));

        Assert.Contains("the indices 0 to 5", native.Message, StringComparison.Ordinal);
        Assert.Contains("raise num_embeddings", native.Message, StringComparison.Ordinal);
        Assert.Equal(native.Message, torch.Message);
    }
}
