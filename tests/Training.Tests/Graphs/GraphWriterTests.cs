using Starling.Training.Graphs;

namespace Starling.Training.Tests.Graphs;

public sealed class GraphWriterTests
{
    [Theory]
    [InlineData("lenet5")]
    [InlineData("linear")]
    [InlineData("resnet18")]
    [InlineData("resnet18-gn")]
    public void TheReader_AcceptsABuiltInModel_AndGivesAGraphThatComputesTheSame(string name)
    {
        var graph = CaptureGraph(name);
        var json = GraphWriter.Write(graph);

        var read = GraphReader.Read(json, new Dictionary<string, float[]>(), name);

        Assert.Equal(json, GraphWriter.Write(read));
        var model = CreateValues(graph.Layout.Dim);
        var inputs = CreateValues(2 * graph.Features);
        var expected = GraphTrial.Compute(graph, GraphMode.Training, model, inputs, [1, 0, -1, 0, 2, 0]);
        var actual = GraphTrial.Compute(read, GraphMode.Training, model, inputs, [1, 0, -1, 0, 2, 0]);
        Assert.Equal(expected.Outputs, actual.Outputs);
        Assert.True(expected.Gradient.AsSpan().SequenceEqual(actual.Gradient));
    }

    private static float[] CreateValues(int count) => [.. Enumerable.Range(0, count).Select(index => ((index % 23) - 11) / 100f)];

    private static LayerGraph CaptureGraph(string name)
    {
        ModelKind[] kinds = [CnnModel.LeNet5, DenseModel.Linear, ResNetModel.WithBatchNorm, ResNetModel.Kind];
        var kind = kinds.Single(other => other.Name == name);
        LayerGraph? captured = null;
        var task = new ModelTask(new(256, 3, new(1, 16, 16)), LossKind.CrossEntropy, ComputeTarget.Host)
        {
            CreateInWorkers = (graph, _, initial) =>
            {
                captured = graph;
                return new(graph.Layout, initial, "python", () => new ExternalNetwork());
            },
        };
        task.Create(kind, kind.Options.Count == 0 ? OptionValues.None : kind.Values(("stem", "pooled")));
        return captured!;
    }
}
