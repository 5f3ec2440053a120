namespace Starling.Simulation.Tests.Experiments.Setup.Notes;

public sealed class ConvergenceNotesTests
{
    private const string Two = "participation={ kind: uniform, count: 2 }";

    [Theory]
    [InlineData("dfedsam", "participation: only about 6.7 % of the edges", "participation.count=5", Two)]
    [InlineData("dfedsam", "participation: only", "participation.probability=0.95", "participation={ kind: bernoulli, probability: 0.4 }")]
    [InlineData("fedavg", "hierarchy.edge_servers: ", "hierarchy.edge_servers=2", "hierarchy={ edge_servers: [1, 5], cloud_every: 2 }", Two)]
    public void ANote_GoesAwayWithItsCause(string algorithm, string start, string remedy, params string[] sets)
    {
        var setup = ExperimentSetup.Load(Digits.Of(algorithm, sets));

        Assert.Contains(setup.Notes, note => note.StartsWith(start, StringComparison.Ordinal));
        Assert.Empty(ConvergenceNotes.Collect(ExperimentSetup.Load(Digits.Of(algorithm, [.. sets, remedy]))));
    }
}
