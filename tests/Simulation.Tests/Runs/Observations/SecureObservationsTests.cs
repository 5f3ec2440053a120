namespace Starling.Simulation.Tests.Runs.Observations;

public sealed class SecureObservationsTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("{}", false)]
    [InlineData("{ bits: 16, range: 1 }", false)]
    [InlineData("{ bits: 16, max_samples: 1000000 }", true)]
    [InlineData("{ range: 1e8 }", true)]
    public void AQuantizationStepAboveTheUpdates_IsReported(string section, bool expected) =>
        Assert.Equal(expected, ObservationsOf(section).Any(text => text.StartsWith("Rounding errors dominate", StringComparison.Ordinal)));

    [Fact]
    public void WhereMoreClientsWouldNotHelp_TheAdviceIsToLowerTheDropOut() => Assert.Contains(
        "Only 51 % of the clients complete the protocol, and two thirds must. Lower secure_aggregation.drop_out below 0.126",
        ObservationsOf("{ drop_out: 0.2 }")[0]);

    // Binomial probabilities that at most two thirds of the clients stay, each with 0.8³.
    [Theory]
    [InlineData(4, 67)]
    [InlineData(10, 81)]
    [InlineData(30, 97)]
    public void ThePlan_PredictsTheShareOfDiscardedRounds(int clients, int percent)
    {
        var experiment = Digits.Of("fedavg", $"data={{ source: digits, clients: {clients} }}", "secure_aggregation={ drop_out: 0.2 }");

        Assert.Contains($"about {percent} % of the rounds will be discarded", SecurePlan.Row(Simulator.Load(experiment)));
    }

    private IReadOnlyList<string> ObservationsOf(string section)
    {
        var recorder = new Recorder();
        recorder.Run(Digits.In(_folder.Path, "fedavg", $"secure_aggregation={section}"));
        return new Run(recorder.Directory).Observations;
    }
}
