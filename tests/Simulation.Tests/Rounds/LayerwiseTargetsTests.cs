namespace Starling.Simulation.Tests.Rounds;

[Slow]
public sealed class LayerwiseTargetsTests : IDisposable
{
    private const string Model = "model={ kind: mlp, hidden: [8, 6], targets: l2 }";
    private readonly Outcomes _runs = new();

    public void Dispose() => _runs.Dispose();

    // In the first step, the last layer sees the same weights under both rules. It has 6·10 + 10 parameters.
    [Theory]
    [InlineData("l2")]
    [InlineData("l1")]
    public void OnlyHiddenLayers_LearnDifferentlyFromBackpropagation(string targets)
    {
        var (plain, projected) = (AfterOneStep("none"), AfterOneStep(targets));

        Assert.Equal(plain[^70..], projected[^70..]);
        Assert.NotEqual(plain[..^70], projected[..^70]);
    }

    [Fact]
    public void PerSampleClipping_ThatClipsNothing_ChangesNothing() => Outcomes.AssertSameLosses(
        _runs.Run("fedavg", Model, "local.batch_size=full"),
        _runs.Run("fedavg", Model, "local.batch_size=full", "local.privacy={ kind: dp_sgd, clip: 1e6, noise_multiplier: 0, accounting: none }"));

    [Fact]
    public void AnInterruptedRun_Resumes() => _runs.AssertResumes(2, "fedavg", Model);

    [Theory]
    [InlineData("tpSGD needs class labels", "model.loss=half_squared_error")]
    [InlineData("local.adversarial: needs true gradients", "local.adversarial={ epsilon: 0.1 }")]
    [InlineData("model.targets: moon adds a term to the loss", "algorithm={ name: moon }")]
    [InlineData("model.targets: fedzo uses only loss values", "algorithm={ name: fedzo }")]
    [InlineData("model.targets: heterofl trains narrower layers", "algorithm={ name: heterofl, widths: [0.5] }")]
    public void UnsupportedSettings_AreRejected(string fault, params string[] sets) =>
        Assert.Contains(fault, Outcomes.Rejection("fedavg", [Model, .. sets]), StringComparison.Ordinal);

    private float[] AfterOneStep(string targets)
    {
        var run = _runs.Run("dsgd", Model, $"model.targets={targets}", "rounds=1", "output.trajectory=true");
        using var npz = NpzReader.Open(Outcomes.In(run, "trajectory.npz"));
        return npz.ReadAsSingle("params").Data;
    }
}
