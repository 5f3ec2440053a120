namespace Starling.Simulation.Tests.Runs.Studies.Tables;

public sealed class StudyTableTests : IDisposable
{
    private readonly StudyFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Table_IsThatOfAStudyOnFashionMnist()
    {
        // Results of the runs that PairedDifferenceTests names.
        Arm[] arms =
        [
            _folder.Arm("fedavg", [0.746912, 0.759325, 0.745925, 0.736375, 0.732788]),
            _folder.Arm("fedprox", [0.758350, 0.740762, 0.750875, 0.748125, 0.751850]),
            _folder.Arm("scaffold", [0.759775, 0.759675, 0.763525, 0.774512, 0.768900], bytes: 200),
            _folder.Arm("fedspeed", [0.787462, 0.769588, 0.785162, 0.781000, 0.790050]),
        ];
        var table = new StudyTable(new(arms, new())).ToString();

        Assert.Equal(
            """
                        accuracy            vs fedavg                   to 74 %  bytes  grads
            ─────────────────────────────────────────────────────────────────────────────────
            fedavg    74.4 ± 1.0                       baseline         4 (3/5)   ×1.0   ×1.0
            fedprox   75.0 ± 0.6  +0.6 (−1.7 to +2.8)  not significant        4   ×1.0   ×1.0
            scaffold  76.5 ± 0.6  +2.1 (−0.4 to +4.6)  not significant        4   ×2.0   ×1.0
            fedspeed  78.3 ± 0.8  +3.8 (+0.8 to +6.9)  better                 4   ×1.0   ×1.0
            """, string.Join('\n', table.Split('\n')[..6]));
        Assert.All(table.Split('\n')[6..], line => Assert.InRange(line.Length, 0, 80));
    }

    [Fact]
    public void Result_IsTheMeanOfTheLastQuarter()
    {
        var run = _folder.Run("fedavg", 1, [0, 0, 0, 0, 0, 0.9, 0.5, 0.7]);
        var accuracy = Measure.All[1];

        Assert.Equal(0.6, new Scoring(accuracy, RunResultKind.Quarter, Budget.Rounds, 8).Score(run)?.Value);
        Assert.Equal(0.7, new Scoring(accuracy, RunResultKind.Last, Budget.Rounds, 8).Score(run)?.Value);
        Assert.Equal(0.9, new Scoring(accuracy, RunResultKind.Best, Budget.Rounds, 8).Score(run)?.Value);
        Assert.Equal(0.45, new Scoring(accuracy, RunResultKind.Quarter, Budget.Bytes, 600).Score(run)?.Value);
        Assert.Null(new Scoring(accuracy, RunResultKind.Quarter, Budget.Seconds, 600).Score(run)?.Value);
    }

    [Fact]
    public void WhoSpentMore_HasItsCostInTheTable_AndAnotherVerdictAtEqualBytes()
    {
        Arm[] arms =
        [
            new("fedavg", [.. Enumerable.Range(1, 3).Select(seed => _folder.Run("fedavg", (ulong)seed, [0.1, 0.2, 0.3, 0.6 + (0.01 * seed)]))]),
            new("scaffold", [.. Enumerable.Range(1, 3).Select(seed => _folder.Run("scaffold", (ulong)seed, [0.1, 0.4, 0.5, 0.8], bytes: 200))]),
        ];

        Assert.Matches(@"scaffold .* better .* ×2\.0 ", new StudyTable(new(arms, new())).ToString());
        Assert.Contains("−22.0 (−24.5 to −19.5)  worse", new StudyTable(new(arms, new() { At = Budget.Bytes })).ToString());
    }

    [Fact]
    public void ArmsThatSayNothing_SaySo()
    {
        var diverged = new Arm("wild", [_folder.Run("wild", 1, [0.1, 0.9]), _folder.Run("wild", 2, [0.1], status: "diverged")]);
        Arm[] arms = [_folder.Arm("fedavg", [0.5, 0.6]), _folder.Arm("same", [0.5, 0.6]), diverged];
        var comparison = new ArmComparison(arms, new());
        var table = new StudyTable(comparison).ToString();

        Assert.Equal(["baseline", "same", ""], comparison.Rows.Select(row => row.Verdict));
        Assert.Contains("fedavg and same trained the same model, up to rounding;", table);
        Assert.Contains("1 of 2 diverged", table);
    }

    [Fact]
    public void TwoSeeds_GiveNoIntervalThatIncludesZero_AndNoEstimate()
    {
        var table = new StudyTable(new([_folder.Arm("fedavg", [0.5, 0.6]), _folder.Arm("fedprox", [0.7, 0.62], bytes: 3)], new()));

        Assert.Equal(["fedprox", "66.0 ± 5.7", "+11.0", "too few seeds", "4", "×0.03", "×1.0"], new ArmLayout(table.Comparison).Cells(table.Comparison.Rows[1]));
        Assert.Equal("open", table.Comparison.Rows[1].Verdict);
        Assert.DoesNotContain("about", table.ToString());
    }

    // With text, the loss is compared. It is 1 − accuracy here.
    [Theory]
    [InlineData(2e46, 2e46, "–", "1 of 3 diverged")]
    [InlineData(6e11, 6e11, "2.0e11 ± 3.5e11", "+2.0e11")]
    [InlineData(1, 5e3, "–", "1 of 3 diverged")]
    public void AHugeLoss_DoesNotSpoilTheOtherRows(double first, double last, string result, string difference)
    {
        Arm Losses(string name, params (double First, double Last)[] losses) => new(name, [.. losses.Select((loss, i) =>
            _folder.Run(name, (ulong)i, [1 - loss.First, 1 - loss.First, 1 - loss.First, 1 - loss.Last], keys: "data:\n  source: text\n"))]);

        var table = new StudyTable(new([Losses("steady", (9, 1.35), (9, 1.68), (9, 2.01)), Losses("bold", (9, 1), (9, 2), (first, last))], new()));

        Assert.Equal("1.68 ± 0.33", new ArmLayout(table.Comparison).Cells(table.Comparison.Rows[0]).ElementAt(1));
        Assert.Equal([result, difference], new ArmLayout(table.Comparison).Cells(table.Comparison.Rows[1]).Skip(1).Take(2));
    }

    [Fact]
    public void AStudyInWhichAllDiverge_SaysSo()
    {
        var table = new StudyTable(new([new("wild", [_folder.Run("wild", 1, [], status: "diverged"), _folder.Run("wild", 2, [], status: "diverged")])], new()));

        Assert.Equal(["", "training loss"], new ArmLayout(table.Comparison).Headings);
        Assert.Equal(["wild", "2 of 2 diverged"], new ArmLayout(table.Comparison).Cells(table.Comparison.Rows[0]));
        Assert.StartsWith("Every run diverged", table.Caption);
    }

    [Fact]
    public void OneSeed_SaysThatItIsOne()
    {
        var table = new StudyTable(new([_folder.Arm("fedavg", [0.5]), _folder.Arm("fedprox", [0.6])], new())).ToString().ReplaceLineEndings(" ");

        Assert.Contains("from a single seed. Another seed may change the ranking", table);
        Assert.DoesNotContain("better", table);
        Assert.DoesNotContain("±", table);
    }

    [Fact]
    public void Names_StayTextInEveryForm()
    {
        Arm[] arms = [_folder.Arm("fedavg", [0.5, 0.6]), _folder.Arm("a_b|c,\"d\"", [0.7, 0.9])];
        var table = new StudyTable(new(arms, new()));

        Assert.Contains("| a_b\\|c,\"d\" |", table.Markdown());
        Assert.Contains("a\\_b\\textbar{}c,\\texttt{\"}d\\texttt{\"} & ", table.Latex());
        Assert.Contains("\n\"a_b|c,\"\"d\"\"\",2,0,test_accuracy,0.8,", new StudyCsv(table.Comparison).Arms());
    }

    [Fact]
    public void AnUnknownBaseline_OrBudget_IsRefused()
    {
        Arm[] arms = [_folder.Arm("fedavg", [0.5, 0.6]), _folder.Arm("fedprox", [0.5, 0.7])];

        Assert.Contains("the arms are fedavg, fedprox", Assert.Throws<InputException>(() => new ArmComparison(arms, new() { Baseline = "x" })).Message);
        Assert.Contains("devices", Assert.Throws<InputException>(() => new ArmComparison(arms, new() { At = Budget.Seconds })).Message);
        Assert.Equal(["fedprox", "fedavg"], new ArmComparison(arms, new() { Baseline = "fedprox" }).Rows.Select(row => row.Name));
    }
}
