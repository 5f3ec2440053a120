using Starling.Simulation.Tests.TorchModules;

namespace Starling.Simulation.Tests.Rounds.Evaluation;

/// <summary>python/tests/test_landscape.py compares the values with those of automatic differentiation.</summary>
public sealed class LandscapeTests : IDisposable
{
    private const string Both = "evaluation.metrics=[gradient_norm, sharpness]";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Integration]
    [Theory]
    [InlineData("fedavg")]
    [InlineData("fedau")]
    [InlineData("fedspeed")]
    [InlineData("dfedsam")]
    [InlineData("onebit_adam")]
    [InlineData("econtrol")]
    public void TheMetrics_ChangeNoStateAndNoCost_AndDoNotDependOnThreads(string algorithm)
    {
        var plain = Run(algorithm);
        var measured = Run(algorithm, Both);
        var parallel = Run(algorithm, Both, "parallelism=4");

        Assert.Equal(plain.Select(r => (r.StateHash, r.Gradients, r.BytesUp)), measured.Select(r => (r.StateHash, r.Gradients, r.BytesUp)));
        Assert.Equal(measured.Select(r => r.Extra), parallel.Select(r => r.Extra));
        Assert.All(measured, record => Assert.True(record.ExtraOf("gradient_norm") > 0));
        Assert.Equal([5], measured.Where(record => record.ExtraOf("sharpness") is not null).Select(record => record.Round));
    }

    [Integration]
    [Fact]
    public void ARunThatStopsEarly_HasTheSharpness_UnlessItContinues()
    {
        const string Stop = "evaluation.stop_at_accuracy=0.01";
        var last = Assert.Single(Run("fedavg", Both, Stop));

        Assert.True(RoundEvaluation.RemoveFormerSharpness(Digits.Of("fedavg", Both, Stop), last).ExtraOf("sharpness") > 0);
        Assert.Equal(["gradient_norm"], RoundEvaluation.RemoveFormerSharpness(Digits.Of("fedavg", Both), last).Extra!.Keys);
    }

    // The module is smooth, so differences of its reported loss give both derivatives.
    [Integration]
    [Fact]
    public void ATorchSharpModule_IsDifferentiatedInEvaluationMode()
    {
        const double Step = 0.05;
        var setup = ExperimentSetup.Load(TestModule.Parse(TestModule.CreateKind(() => TestModule.CreateCnn(dropout: 0.5)), _folder, Both));
        using var network = (TorchNetwork)setup.Architecture.CreateNetwork();
        int[] rows = [.. Enumerable.Range(0, 20)];
        var gradient = new float[setup.Start.Length];
        var product = new float[gradient.Length];

        network.EvaluateGradient(setup.Start, setup.Data.Train, rows, gradient);
        var norm = Vector.Of(gradient).Norm();
        var direction = Vector.Of(gradient) / norm;
        network.MultiplyHessian(setup.Start, direction.ToArray(), setup.Data.Train, rows, product);

        var slope = (ComputeLoss(Step) - ComputeLoss(-Step)) / (2 * Step);
        var curvature = (ComputeLoss(Step) - (2 * ComputeLoss(0)) + ComputeLoss(-Step)) / (Step * Step);
        Assert.Equal(1, norm / slope, tolerance: 0.01);
        Assert.Equal(1, direction.Dot(Vector.Of(product)) / curvature, tolerance: 0.01);

        double ComputeLoss(double distance) => new MeanLoss(network, setup.Data.Train, rows).Value(setup.Start + (distance * direction));
    }

    [Theory]
    [InlineData(0, 3)]
    [InlineData(-10, 1)]
    [InlineData(-3, -1)]
    [InlineData(2, 2)]
    [InlineData(0, 0)]
    public void Lanczos_FindsTheLargestSignedEigenvalue(float smallest, float largest) =>
        Assert.Equal(largest, FindLargest(t => smallest + (t * (largest - smallest)))!.Value, tolerance: 0.01);

    [Fact]
    public void Lanczos_WithoutConvergence_HasNoResult()
    {
        Assert.Null(FindLargest(t => -t * t * t));
        Assert.Null(FindLargest(_ => float.NaN));
    }

    [Theory]
    [InlineData("gradient_norm describes one shared model", "model.parts={ personal: [bias] }")]
    [InlineData("gradient_norm is not supported with LoRA", "model.parts={ adapters: { rank: 2 } }")]
    [InlineData("gradient_norm is not supported for a bilevel", "bilevel={ upper: { kind: weights, ridge: 0.01 } }")]
    [InlineData("gradient_norm needs true gradients", "model={ kind: mlp, hidden: [4], targets: l2 }")]
    [InlineData("gradient_norm covers only simulated clients", "data={ source: external, external_clients: 2, features: 4, classes: 2 }")]
    [InlineData("sharpness needs second derivatives", "model={ kind: subspace, components: 2 }")]
    public void AnUnsupportedExperiment_IsRejectedOnLoading(string reason, string set) =>
        Assert.Contains(reason, Assert.Throws<InputException>(() => ExperimentSetup.Load(Digits.Of("fedavg", Both, set))).Message);

    // The start is almost the eigenvector of 1, so the first estimates hardly move. Its part along the eigenvector of 1.1 is 1e-5.
    [Fact]
    public void Lanczos_DoesNotStopOnAnEarlyPlateau()
    {
        var diagonal = Vector.Of([1.1f, 1, .. Enumerable.Range(0, 100).Select(i => -1 + (0.019f * i))]);
        var start = Vector.Of([1e-5f, 1, .. Enumerable.Repeat(1e-3f, 100)]);

        Assert.Equal(1.1, Lanczos.FindLargestEigenvalue(direction => diagonal * direction, start)!.Value, tolerance: 0.01);
    }

    // The operator is diagonal, and its entries are the values of a function from 0 to 1.
    private static double? FindLargest(Func<float, float> spectrum)
    {
        var diagonal = Vector.Of([.. Enumerable.Range(0, 1001).Select(i => spectrum(i / 1000f))]);
        return Lanczos.FindLargestEigenvalue(direction => diagonal * direction, diagonal.ZerosLike().Affine(0, 1));
    }

    private IReadOnlyList<RoundRecord> Run(string algorithm, params string[] sets) => new Recorder().Run(Digits.In(_folder.Path, algorithm, sets));
}
