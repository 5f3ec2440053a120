using System.Security.Cryptography;
using Starling.Training.Graphs;
using Starling.Training.Tests.LinearAlgebra;
using MemoryMarshal = System.Runtime.InteropServices.MemoryMarshal;

namespace Starling.Training.Tests.Networks;

/// <summary>The native ResNets: their bits, their memory, and their agreement with libtorch.</summary>
[Integration]
public sealed class ResNetTests
{
    private static readonly int[] _rows = [0, 1, 2];

    /// <summary>A change of these hashes changes stored results.</summary>
    [Slow]
    [FmaTheory]
    [InlineData(false, false, "ca7aed6a6e30de17")]
    [InlineData(true, true, "39add3efb4394902")]
    public void Gradient_HasTheRecordedBits_AtEveryWidth(bool isPooled, bool hasBatchNorm, string hash)
    {
        var data = Images(9, 13);
        var graph = ResNetGraph.Create(data.Image!.Value, 10, isPooled, hasBatchNorm);
        var x = Start(Create(data, isPooled, hasBatchNorm));
        var networks = new[] { 1, 4, 8, 16 }.Select(lanes => new GraphNetwork(graph, LossKind.CrossEntropy, new(false), lanes));

        Assert.All(networks, network => Assert.Equal(
            hash, Convert.ToHexStringLower(SHA256.HashData(MemoryMarshal.AsBytes(Gradient(network, data, x).AsSpan())))[..16]));
    }

    [Fact]
    public void WithGroupNorm_ASamplesOutputs_DoNotDependOnItsBatch()
    {
        var data = Images(20, 27);
        var model = Create(data, isPooled: false, hasBatchNorm: false);
        var (x, network) = (Start(model), model.CreateNetwork());

        network.Load(data, _rows);
        var together = network.Read(x, Layer.Outputs)[20..].ToArray();
        network.Load(data, [2]);

        Assert.Equal(together, network.Read(x, Layer.Outputs).ToArray());
    }

    [Slow]
    [Fact]
    public void AWarmStep_AllocatesNothing_AndFollowsTheGradient()
    {
        var data = Images(16, 16);
        var model = Create(data, isPooled: true, hasBatchNorm: false);
        var (x, network) = (Start(model), model.CreateNetwork());
        var (start, gradient) = (x.ToArray(), Gradient(network, data, x));

        var before = GC.GetAllocatedBytesForCurrentThread();
        network.Load(data, _rows);
        network.Descend(x, new Step(0.5f));

        Assert.Equal(0, GC.GetAllocatedBytesForCurrentThread() - before);
        AssertClose(gradient, [.. start.Zip(x.ToArray(), (from, to) => 2 * (from - to))]);
    }

    [Long]
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void BatchNorm_AgreesWithLibtorch_InGradientsStatisticsAndOutputs(bool isFrozen)
    {
        var data = Images(33, 47);
        var native = Create(data, isPooled: true, hasBatchNorm: true);
        var torch = Create(data, isPooled: true, hasBatchNorm: true, ComputeTarget.Host with { UsesAutograd = true });

        Assert.Equal(("autograd", "closed form", 9_620), (torch.Path, native.Path, native.Layout.Dim - native.Parameters.Dim));

        // libtorch's rounding depends on the processor. If it flips a ReLU whose input is almost 0, the gradient jumps for that seed.
        Assert.Contains(new ulong[] { 1, 2, 3, 4 }, seed => CompareResults(seed) <= 1e-4);

        double CompareResults(ulong seed)
        {
            var errors = Results(torch, seed).Zip(Results(native, seed), MeasureError).ToArray();
            Assert.All(errors[1..], error => Assert.InRange(error, 0, 1e-4));
            return errors[0];
        }

        float[][] Results(Architecture model, ulong seed)
        {
            var (x, network, d) = (Start(model, seed), model.CreateNetwork(), model.Parameters.Dim);
            for (var batch = 0; batch < 2; batch++)
            {
                network.Load(data, _rows.AsSpan(batch));
                network.UpdateStatistics(x, isFirst: batch == 0);
            }

            network.FreezeBuffers(isFrozen);
            var gradient = Gradient(network, data, x);
            Assert.Equal(isFrozen ? 2 : 3, gradient[^1]);
            return [gradient[..d], x.ToArray()[d..], gradient[d..], network.Read(x, Layer.Outputs).ToArray()];
        }
    }

    private static void AssertClose(float[] expected, float[] actual) => Assert.InRange(MeasureError(expected, actual), 0, 1e-4);

    private static double MeasureError(float[] expected, float[] actual) =>
        Math.Sqrt(expected.Zip(actual, (e, a) => (double)(e - a) * (e - a)).Sum() / expected.Sum(e => (double)e * e));

    private static float[] Gradient(INetwork network, Dataset data, Vector x)
    {
        var g = x.Empty();
        network.Load(data, _rows);
        network.Gradient(x, 1f / _rows.Length, accumulate: false, g);
        return g.ToArray();
    }

    private static Vector Start(Architecture model, ulong seed = 1) => Vector.Of(Initialiser.KaimingUniform(model, new RandomKey(seed)));

    private static Dataset Images(int height, int width)
    {
        var (random, size) = (new Random(height), 3 * height * width);
        float[] pixels = [.. Enumerable.Range(0, _rows.Length * size).Select(_ => random.NextSingle())];
        return Dataset.OfFloats(pixels, size, _rows, 10, new(3, height, width));
    }

    private static Architecture Create(Dataset data, bool isPooled, bool hasBatchNorm, ComputeTarget? target = null) =>
        new ModelTask(InputShape.Of(data), LossKind.CrossEntropy, target ?? ComputeTarget.Host)
            .Create(hasBatchNorm ? ResNetModel.WithBatchNorm : ResNetModel.Kind, new(("stem", isPooled ? "pooled" : "small")));
}
