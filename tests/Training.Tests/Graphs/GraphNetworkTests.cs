using System.Security.Cryptography;
using Starling.Training.Graphs;
using Starling.Training.Tests.LinearAlgebra;
using MemoryMarshal = System.Runtime.InteropServices.MemoryMarshal;

namespace Starling.Training.Tests.Graphs;

/// <summary>Whole graphs with dropout, BatchNorm, shared weights and unused parameters.</summary>
[Integration]
public sealed class GraphNetworkTests
{
    private static readonly int[] _rows = [0, 1, 2, 3];

    /// <summary>A change of these hashes changes stored results, and needs a new graph format.</summary>
    [FmaTheory]
    [InlineData("images", "3e19fcb276abaae0")]
    [InlineData("tokens", "b2962e74ac75dae3")]
    public void Format1_HasTheRecordedBits_AtEveryWidth(string name, string hash)
    {
        var graph = RecordedGraphs.Read(name);

        Assert.All(new[] { 1, 4, 8, 16 }, lanes =>
        {
            var trial = RecordedGraphs.Compute(graph, GraphMode.Training, lanes);
            float[] results = [.. trial.Outputs, .. trial.Gradient];
            Assert.Equal(hash, Convert.ToHexStringLower(SHA256.HashData(MemoryMarshal.AsBytes(results.AsSpan())))[..16]);
        });
    }

    [Theory]
    [InlineData("images")]
    [InlineData("tokens")]
    public void NativeKernels_AgreeWithLibtorch_InGradientsStatisticsAndOutputs(string name)
    {
        var graph = RecordedGraphs.Read(name);

        var native = ComputeResults(graph, ComputeTarget.Host);
        var torch = ComputeResults(graph, ComputeTarget.Host with { UsesAutograd = true });

        Assert.All(torch.Zip(native), pair => AssertClose(pair.First, pair.Second, 1e-4));
    }

    [Fact]
    public void Descend_WithASharedWeight_IsTheStepWithTheGradient()
    {
        var graph = RecordedGraphs.Read("images");
        var network = LoadNetwork(graph, ComputeTarget.Host);
        var x = Vector.Of(RecordedGraphs.DrawModel(graph));
        var expected = x.Clone();
        var g = x.Empty();
        network.Gradient(x, 1f / _rows.Length, accumulate: false, g);
        new Step(0.5f).Apply(expected, g);

        network.Descend(x, new Step(0.5f));

        Assert.Equal(expected.ToArray(), x.ToArray());
    }

    [Fact]
    public void AnUnusedParameter_GetsAZeroGradient()
    {
        var graph = RecordedGraphs.Read("images");
        var unused = graph.Layout.Slots.Single(slot => slot.Name == "unused.weight");
        var g = Vector.Of([.. Enumerable.Repeat(float.NaN, graph.Layout.Dim)]);

        LoadNetwork(graph, ComputeTarget.Host).Gradient(Vector.Of(RecordedGraphs.DrawModel(graph)), 1, accumulate: false, g);

        Assert.Equal(new float[unused.Length], g.ToArray()[unused.Offset..][..unused.Length]);
        Assert.True(g.IsFinite());
    }

    [Fact]
    public void AGradient_DoesNotDependOnEarlierPasses()
    {
        var graph = RecordedGraphs.Read("images");
        var x = Vector.Of(RecordedGraphs.DrawModel(graph));
        var used = LoadNetwork(graph, ComputeTarget.Host);
        var poisoned = Vector.Of([.. Enumerable.Repeat(float.NaN, graph.Layout.Dim)]);
        used.Evaluate(poisoned, CreateData(graph), [0, 1, 2, 3, 0, 1, 2], SampleResults.For(7), 0);
        Assert.Throws<NotFiniteNumberException>(() => ComputeGradient(used, poisoned));

        Assert.Equal(ComputeGradient(LoadNetwork(graph, ComputeTarget.Host), x), ComputeGradient(used, x));
    }

    [Fact]
    public void DataOfAnotherShape_IsRejected()
    {
        var task = new ModelTask(new(3 * 16 * 15, 4, new(3, 15, 16)), LossKind.CrossEntropy, ComputeTarget.Host);

        var error = Assert.Throws<InputException>(() => GraphModel.Create(RecordedGraphs.Read("images"), task, []));

        Assert.Contains("reads samples of shape (3, 16, 15)", error.Message, StringComparison.Ordinal);
    }

    private static float[][] ComputeResults(LayerGraph graph, ComputeTarget target)
    {
        var network = LoadNetwork(graph, target);
        var x = Vector.Of(RecordedGraphs.DrawModel(graph));
        var gradient = ComputeGradient(network, x);
        network.UpdateStatistics(x, isFirst: true);
        var d = graph.ParameterDim;
        return [gradient[..d], gradient[d..], x.ToArray()[d..], network.Read(x, Layer.Outputs).ToArray()];
    }

    private static float[] ComputeGradient(INetwork network, Vector x)
    {
        var g = x.Empty();
        network.Gradient(x, 1f / _rows.Length, accumulate: false, g);
        return g.ToArray();
    }

    private static INetwork LoadNetwork(LayerGraph graph, ComputeTarget target)
    {
        var data = CreateData(graph);
        var network = GraphModel.Create(graph, new(InputShape.Of(data), LossKind.CrossEntropy, target), []).CreateNetwork();
        network.Load(data, _rows);
        return network;
    }

    private static Dataset CreateData(LayerGraph graph) =>
        Dataset.OfFloats(RecordedGraphs.DrawSamples(graph, _rows.Length), graph.Features, _rows, graph.Outputs);

    private static void AssertClose(float[] expected, float[] actual, double tolerance)
    {
        var error = expected.Zip(actual, (e, a) => (double)(e - a) * (e - a)).Sum();
        Assert.InRange(Math.Sqrt(error / expected.Sum(e => (double)e * e)), 0, tolerance);
    }
}
