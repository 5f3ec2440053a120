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
    public void AMeanCurve_StartsAtTheFirstEvaluation_AndEndsAtTheLast()
    {
        var runs = Enumerable.Range(1, 3).ToDictionary(seed => $"{seed}", seed => RunCurves.From(
            [.. Enumerable.Range(1, 2000).Select(round => new RoundRecord { Round = round, TrainLoss = round + seed })], false));

        var mean = SeedCurves.From(runs, null, curves: 1);

        var loss = Assert.Single(mean.Metrics);
        Assert.Equal([1, 2000], [mean.Axes["round"][0], mean.Axes["round"][^1]]);
        Assert.Equal([3, 2002, 2001, 2003], [loss.Mean[0], loss.Mean[^1], loss.Min[^1], loss.Max[^1]]);

        // t(0.975, 2) = 4.3027, and the standard deviation is 1.
        Assert.Equal(2002 + (4.3027 / Math.Sqrt(3)), loss.High[^1]!.Value, 1e-4);
    }

    [Fact]
    public void AnEstimatedColumn_IsScoredByItsLastRow()
    {
        var curves = RunCurves.From([.. Enumerable.Range(1, 8).Select(round => new RoundRecord { Round = round, TrainLoss = round })], false);

        var run = ListedRun.From("id", "folder", "complete", $"{Experiment}\ncorrections: [estimated-loss]\n", curves);

        Assert.Equal([8, 8], [run.Result, run.Best]);
        Assert.Equal(["train_loss"], run.Estimated);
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
        Assert.Equal(["fedavg learning_rate 0.2", "fedavg learning_rate 0.4"], ListedRow.Create(runs, keys).Values.Select(row => row.Name));
        Assert.Equal("fedavg", keys.Common["algorithm.name"]);
        Assert.DoesNotContain("seed", keys.Common.Keys);
    }
}
