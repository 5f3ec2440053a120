namespace Starling.Simulation.Tests.Runs.Page;

public sealed class RunCurvesTests
{
    [Fact]
    public void Thin_KeepsEndsExtremesAndRoundsThatRunsShare()
    {
        var (one, other) = (Noisy(1).Thin(), Noisy(2).Thin());

        Assert.InRange(one.Round.Length, 250, 1000);
        Assert.Equal((1, 10_000), (one.Round[0], one.Round[^1]));
        Assert.Equal((Noisy(1).TrainLoss.Min(), Noisy(1).TrainLoss.Max()), (one.TrainLoss.Min(), one.TrainLoss.Max()));
        Assert.Equal(64, one.Step);
        var shared = Enumerable.Range(1, 10_000 / 64).Select(stretch => (double?)(64 * stretch));
        Assert.Subset(one.Round.ToHashSet(), shared.ToHashSet());
        Assert.Subset(other.Round.ToHashSet(), shared.ToHashSet());
    }

    [Fact]
    public void Thin_KeepsTheExtremesOfEachCurveAlone()
    {
        var thin = RunCurves.From([.. Enumerable.Range(1, 1000).Select(round => new RoundRecord
        {
            Round = round,
            TestAccuracy = round < 10 ? null : round / 1000.0,
            TrainLoss = 1000 - round,
        })], isDecentralised: false).Thin();

        Assert.Equal(4, thin.Step);
        Assert.Equal([1, 4, 5, 8, 9, 10, 12, 13, 16], thin.Round[..9]);
        Assert.Equal([null, null, null, null, null, 0.010, 0.012, 0.013, 0.016], thin.TestAccuracy[..9]);
        Assert.Equal([999, 996, 995, 992, 991, null, 988, 987, 984], thin.TrainLoss[..9]);
    }

    [Fact]
    public void With_GoesOnWithTheSums()
    {
        var all = Noisy(3);
        RoundRecord[] records = [.. Records(3)];

        var joined = RunCurves.From(records[..77], false).With(RunCurves.From(records[77..], false));

        Assert.Equal(all.Bytes, joined.Bytes);
        Assert.Equal(all.WallSeconds.Select(seconds => Math.Round(seconds!.Value, 6)), joined.WallSeconds.Select(seconds => Math.Round(seconds!.Value, 6)));
        Assert.Equal(all.TrainLoss, joined.TrainLoss);
    }

    [Fact]
    public void Losses_ThatAreNoNumbers_AreLeftOut() =>
        Assert.Equal([null, null, 1], RunCurves.From([new() { Round = 1, TestLoss = double.NaN }, new() { Round = 2, TestLoss = double.PositiveInfinity }, new() { Round = 3, TestLoss = 1 }], false).TestLoss);

    [Fact]
    public void BytesBetweenNeighbours_CountOnce()
    {
        RoundRecord[] records = [new() { Round = 1, BytesUp = 8, BytesDown = 8 }, new() { Round = 2, BytesUp = 8, BytesDown = 8 }];

        Assert.Equal([8, 16], RunCurves.From(records, isDecentralised: true).Bytes);
        Assert.Equal([16, 32], RunCurves.From(records, isDecentralised: false).Bytes);
    }

    [Fact]
    public void CurvesOfAFile_AreThoseOfItsRounds_WithWhatWasAskedFor()
    {
        RoundRecord[] records =
        [
            new() { Round = 1, BytesUp = 8, WallSeconds = 0.5, SimulatedSeconds = 1.25m, Extra = new Dictionary<string, double> { ["attackers"] = 2 } },
            new() { Round = 2, TestAccuracy = 0.5, Extra = new Dictionary<string, double> { ["f1_macro"] = 0.25, ["attackers"] = 1 } },
        ];
        using var folder = new TempFolder();
        new MetricsCsv(folder["metrics.csv"], records, "f1_macro").Dispose();

        var curves = RunCurves.From(records, isDecentralised: false);
        var metric = Assert.Single(curves.Metrics);

        Assert.Equal(("f1_macro", true), (metric.Name, metric.IsShare));
        Assert.Equal([null, 0.25], metric.Values);
        Assert.Equal([1.25, null], curves.SimulatedSeconds);
        Assert.Equivalent(curves, RunCurves.Read(folder["metrics.csv"], isDecentralised: false), strict: true);
    }

    private static RunCurves Noisy(ulong seed) => RunCurves.From([.. Records(seed)], isDecentralised: false);

    private static IEnumerable<RoundRecord> Records(ulong seed)
    {
        var noise = new RandomKey(seed).Stream(Purpose.Initialisation);
        return Enumerable.Range(1, 10_000).Select(round => new RoundRecord
        {
            Round = round,
            BytesUp = round,
            BytesDown = 3,
            WallSeconds = 0.001 * round,
            TrainLoss = noise.NextDouble(),
        });
    }
}
