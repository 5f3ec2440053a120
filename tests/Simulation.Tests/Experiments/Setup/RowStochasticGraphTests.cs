namespace Starling.Simulation.Tests.Experiments.Setup;

public sealed class RowStochasticGraphTests : IDisposable
{
    private static readonly float[] _byRows = [0.5f, 0.5f, 0.25f, 0.75f];
    private static readonly float[] _byColumns = [0.5f, 0.25f, 0.5f, 0.75f];

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("dfedavg")]
    [InlineData("dfedavgm")]
    [InlineData("dfedsam")]
    [InlineData("dpsgd")]
    public void AlgorithmsThatOnlyAverage_AcceptIt_WithANoteAndNoSpectralGap(string algorithm)
    {
        var setup = Load(algorithm, _byRows);

        Assert.Equal([new(0, 0.25f), new(1, 0.75f)], setup.Mixing!.First.Row(1));
        Assert.Single(setup.Notes, note => note.Contains("does not preserve the average model", StringComparison.Ordinal));
        Assert.Null(Heterogeneity.SpectralGap(setup));
    }

    [Theory]
    [InlineData("sgp")]
    [InlineData("gradient_tracking")]
    public void OtherAlgorithms_RejectIt(string algorithm) =>
        Assert.Contains("Column 0 of W sums to 0.75", Assert.Throws<InputException>(() => Load(algorithm, _byRows)).Message);

    [Fact]
    public void ACycleOfBothForms_IsRejected() => Assert.Contains(
        "row 0 of W[1] sums to 0.75", Assert.Throws<InputException>(() => Load("dfedavg", [.. _byRows, .. _byColumns])).Message);

    [Fact]
    public void UnbalancedRows_AreRejectedWithThisFormAsARemedy() =>
        Assert.Contains("a matrix whose rows sum to 1", Assert.Throws<InputException>(() => Load("dfedavg", _byColumns)).Message);

    private RunSetup Load(string algorithm, float[] w)
    {
        using (var npz = new NpzWriter(_folder["w.npz"]))
        {
            npz.Add<float>("W", [w.Length / 4, 2, 2], w);
            npz.Complete();
        }

        var yaml = $$"""
            rounds: 1
            data: { source: digits, clients: 2 }
            model: { kind: linear }
            local: { steps: {{(algorithm == "dfedavgm" ? 2 : 1)}}, batch_size: 8, learning_rate: 0.1 }
            algorithm: { name: {{algorithm}} }
            topology: { kind: matrix, path: w.npz }
            """;
        return ExperimentSetup.Load(ExperimentFile.Parse(yaml, _folder["graph.yaml"]));
    }
}
