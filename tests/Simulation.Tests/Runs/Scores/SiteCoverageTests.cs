using Starling.Simulation.Tests.Runs.Studies;

namespace Starling.Simulation.Tests.Runs.Scores;

public sealed class SiteCoverageTests : IDisposable
{
    // The site with the harder data misses round 2.
    private static readonly (double Accuracy, int Sites)[] _rounds = [(0.685, 2), (0.87, 1), (0.705, 2), (0.735, 2)];

    private readonly StudyFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(false, 0.735, 3)]
    [InlineData(true, 0.87, 2)]
    public void ARoundThatLacksASite_IsNotTheBest_AndReachesNoTarget_UnlessTheServerMeasures(bool hasTestSet, double best, int round)
    {
        var run = CreateRun(hasTestSet);
        var curves = RunCurves.From(CreateRecords(hasTestSet), isDecentralised: false);

        Assert.Equal((best, round), (run.FindBest(Measure.Accuracy), run.FindTarget(Measure.Accuracy, 0.7)?.Round));
        Assert.Equal(best, ListedRun.From("id", "folder", "complete", run.ExperimentText, curves).Best);
        Assert.Equal(best, SiteRounds.SelectComplete(CreateRecords(hasTestSet)).Max(record => record.TestAccuracy));
        Assert.Equal(best, Compare(run, new() { Result = RunResultKind.Best }).Mean);
        Assert.Equal(round, Compare(run, new() { Target = 0.7 }).RoundsToTarget);
        Assert.Equal([round], Compare(run, new() { Measure = Measure.Parse("rounds_to:0.7") }).Results!);
    }

    [Fact]
    public void BesideTheServersTestSet_TheSitesOwnColumnFollowsTheRule() => Assert.Equal(
        0.735, Compare(CreateRun(hasTestSet: true), new() { Measure = Measure.Parse("site_accuracy:max"), Result = RunResultKind.Best }).Mean);

    [Fact]
    public void Tuning_FollowsTheRule() =>
        Assert.Equal([3], Search.ResultsOf([CreateRun(hasTestSet: false)], Measure.Parse("rounds_to:0.7")).Results);

    [Theory]
    [InlineData(RunResultKind.Best, true)]
    [InlineData(RunResultKind.Quarter, false)]
    internal void ANote_CountsTheRoundsThatWerePassedOver(RunResultKind result, bool matters)
    {
        var table = new StudyTable(new([new("a", [CreateRun(hasTestSet: false)])], new() { Result = result }));

        Assert.Equal(matters, table.Notes.Contains("Evaluations that lack a site count neither as the best nor as reaching a target: 1 in a."));
    }

    private static ArmRow Compare(ScoredRun run, ComparisonOptions options) => new ArmComparison([new("a", [run])], options).Rows[0];

    private static RoundRecord[] CreateRecords(bool hasTestSet) => [.. _rounds.Select((round, i) =>
    {
        var extra = new Dictionary<string, double> { ["evaluated_clients"] = round.Sites };
        if (hasTestSet)
            extra["site_accuracy"] = round.Accuracy;
        return new RoundRecord { Round = i + 1, TestAccuracy = round.Accuracy, BytesUp = 100, BytesDown = 0, Extra = extra };
    })];

    private ScoredRun CreateRun(bool hasTestSet)
    {
        var run = _folder.Run("fedavg", 1, [0.5]);
        return ScoredRun.From(run.Folder, run.Manifest, run.ExperimentText, CreateRecords(hasTestSet));
    }
}
