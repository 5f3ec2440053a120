namespace Starling.Simulation.Tests.Runs.Page;

public sealed class ListedRunTests
{
    private const string Experiment =
        """
        name: small
        seed: 3
        rounds: 8
        device: cpu
        data:
          source: digits
          clients: 20
          partition:
            kind: dirichlet
            alpha: 0.3
        local:
          epochs: 3
          batch_size: 16
          learning_rate: 0.2
          momentum: 0
        algorithm:
          name: fedavg
        participation:
          kind: full
        output:
          directory: "../../elsewhere"
        mine: 5
        """;

    [Fact]
    public void Result_IsTheMeanOfTheLastQuarter()
    {
        var curves = RunCurves.From(
            [.. Enumerable.Range(1, 8).Select(round => new RoundRecord { Round = round, TestAccuracy = round == 5 ? 0.9 : round / 10.0 })], false);

        var run = ListedRun.From("id", "folder", "complete", Experiment, curves);

        Assert.Equal(("test_accuracy", 0.75, 0.9, "3"), (run.Measure, run.Result!.Value, run.Best!.Value, run.Seed));
    }

    [Fact]
    public void Configuration_BeginsWithWhatItsAuthorChose()
    {
        var configuration = RunConfiguration.From(Experiment);

        Assert.Equal(["device", "local.momentum", "participation.kind", "output.directory"], configuration.Defaults.Select(key => key.Name));
        Assert.Equal(
            [
                "name", "seed", "rounds", "data.source", "data.clients", "data.partition.kind", "data.partition.alpha", "local.epochs",
                "local.batch_size", "local.learning_rate", "algorithm.name", "mine",
            ],
            configuration.Written.Select(key => key.Name));
    }

    [Fact]
    public void ComparedKeys_AreThoseThatDiffer()
    {
        var runs = ((string[])["0.2", "0.4"]).Select(rate => ListedRun.From(
            rate, rate, "complete", Experiment.Replace("learning_rate: 0.2", $"learning_rate: {rate}"), RunCurves.None)).ToArray();

        var keys = ComparedKeys.From(runs);

        Assert.Equal(["0.2", "0.4"], runs.Select(run => Assert.Single(keys.Own[run.Group])).Select(key => key.Value));
        Assert.Equal(["local.learning_rate 0.2", "local.learning_rate 0.4"], runs.Select(run => keys.Changes[run.Group]));
        Assert.Empty(ComparedKeys.From(runs.Select(run => run with { Study = "study" })).Changes);
        Assert.Equal("fedavg", keys.Common["algorithm.name"]);
        Assert.DoesNotContain("seed", keys.Common.Keys);
    }
}
