namespace Starling.Simulation.Tests.Runs.Studies.Comparisons;

public sealed class CommonStopTests : IDisposable
{
    private readonly StudyFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("Rounds")]
    [InlineData("Bytes")]
    public void ArmsThatStop_AreScoredInTheSameRoundWithEverySeed(string budget)
    {
        Arm[] arms = [CreateArm("fast", 10, 20, 40), CreateArm("slow", 80, 90, 100)];
        var options = new ComparisonOptions { Result = RunResultKind.Last, At = Enum.Parse<Budget>(budget) };

        Assert.Equal([0.01, 0.01, 0.01], new ArmComparison(arms, options).Rows[1].Results!);
    }

    [Fact]
    public void ArmsWithACommonStop_AreComparedByTheirRounds()
    {
        Arm[] arms = [CreateArm("fedavg", 40, 36, 42), CreateArm("fedsgd", 580, 580, 640)];

        var table = new StudyTable(new(arms, new()));

        // The logarithms have the mean 2.7258 and the deviation 0.0527, and t is 4.303.
        Assert.Equal("rounds_to:0.97", table.Comparison.Measure.Name);
        Assert.Equal(("15.3 (13.4 to 17.4)", "worse"), (table.Comparison.Rows[1].Ratio!.ToString(), table.Comparison.Rows[1].Verdict));
        Assert.Contains("of 36 rounds,", new StudyTable(new(arms, new() { Measure = Measure.Accuracy })).Caption);
        StudyResults.Write(table, _folder.Path);
        Assert.Empty(StoredResults.ErrorsIn(_folder.Path, table.Comparison));
    }

    [Fact]
    public void ASeedThatMissesTheTarget_LeavesNoRatio()
    {
        var slow = CreateArm("slow", 20, 30);
        slow = slow with { Runs = [.. slow.Runs, CreateRun(3, 40, last: 0.5)] };

        var table = new StudyTable(new([CreateArm("fast", 8, 9, 10), slow], new()));

        Assert.Null(table.Comparison.Rows[1].Ratio);
        Assert.StartsWith("slow: there is no result, because not every run reached accuracy 97 %", table.Notes[0]);
    }

    [Fact]
    public void ASweep_HasTheRatioToo()
    {
        Arm[] arms = [CreateArm("a", 40, 36, 42), CreateArm("a", 580, 580, 640)];
        var settings = arms.Select((arm, i) => arm with { Setting = new(new Dictionary<string, string> { ["local.steps"] = $"{i + 1}" }) });

        var table = new StudyTable(new([.. settings], new()));

        Assert.Equal("Rounds to 97 % against local.steps", table.Figure().Title);
        Assert.Equal("15.3 (13.4 to 17.4)", table.Results[1].Row.Ratio!.ToString());
    }

    // At the level 0.05/2, t is 6.205, so the logarithms are 2.7258 ± 0.1888.
    [Fact]
    public void AnArmThatMissesTheTarget_StillCountsInHolmsFamily_AndAsTheBaselineLeavesNoRatio()
    {
        var missing = CreateArm("missing", 20, 30);
        missing = missing with { Runs = [.. missing.Runs, CreateRun(3, 40, last: 0.5)] };
        Arm[] arms = [CreateArm("fedavg", 40, 36, 42), CreateArm("fedsgd", 580, 580, 640), missing];

        Assert.Equal("15.3 (12.6 to 18.4)", new ArmComparison(arms, new()).Rows[1].Ratio!.ToString());
        Assert.All(new ArmComparison(arms, new() { Baseline = "missing" }).Rows, row => Assert.Null(row.Ratio));
    }

    private Arm CreateArm(string name, params int[] rounds) => new(name, [.. rounds.Select((count, i) => CreateRun(i + 1, count, 0.98))]);

    private ScoredRun CreateRun(int seed, int rounds, double last) => _folder.Run(
        "fedavg", (ulong)seed, [.. Enumerable.Range(1, rounds - 1).Select(round => round / 1000.0), last],
        keys: "evaluation:\n  stop_at_accuracy: 0.97\n");
}
