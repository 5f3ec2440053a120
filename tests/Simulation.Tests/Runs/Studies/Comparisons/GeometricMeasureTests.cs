namespace Starling.Simulation.Tests.Runs.Studies.Comparisons;

public sealed class GeometricMeasureTests : IDisposable
{
    private const string Norm = "gradient_norm";

    private readonly StudyFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void TheGradientNorm_IsAveragedGeometrically_OverRoundsAndSeeds()
    {
        var arm = new Arm("a", [CreateRun(1, Norm, [9, 9, 9, 9, 9, 9, 1, 100]), CreateRun(2, Norm, [9, 9, 9, 9, 9, 9, 1e3, 1e3])]);

        Assert.Equal(100, Compare(Norm, arm).Comparison.Rows[0].Mean!.Value, 9);
        Assert.Equal(525.25, Compare($"{Norm}:min", arm).Comparison.Rows[0].Mean);
    }

    [Theory]
    [InlineData(Norm)]
    [InlineData("sharpness")]
    public void SwappingTheArms_InvertsTheRatioAndItsInterval(string column)
    {
        var (low, high) = (CreateArm("low", column, 40, 36, 42), CreateArm("high", column, 580, 580, 640));

        var (table, swapped) = (Compare(column, low, high), Compare(column, high, low));

        // The logarithms have the mean 2.7258 and the deviation 0.0527, and t is 4.303.
        Assert.Contains("×15.3 (13.4 to 17.4)  worse", table.ToString());
        Assert.Contains("×0.065 (0.057 to 0.075)  better", swapped.ToString());
        Assert.Equal(1, table.Comparison.Rows[1].Ratio!.Low!.Value * swapped.Comparison.Rows[1].Ratio!.High!.Value, 12);
        Assert.Matches(@",ratio,ratio_low,ratio_high\n.*,,,\n.*,,,,0.95,worse,.*,15\.26\d+,13\.39\d+,17\.40\d+\n", new StudyCsv(table.Comparison).Arms());
        AssertVerifies(table);
        File.WriteAllText(Path.Combine(_folder.Path, "table.csv"), new StudyCsv(table.Comparison).Arms().Replace(",13.39", ",14.39"));
        Assert.Single(StoredResults.ErrorsIn(_folder.Path, table.Comparison));
    }

    [Theory]
    [InlineData(Norm, 0.0, "zero")]
    [InlineData(Norm, double.PositiveInfinity, "diverged")]
    [InlineData("sharpness", -1.0, "negative")]
    [InlineData("sharpness", null, "undefined")]
    [InlineData("rounds_to:gradient_norm=5", 6.0, "missed")]
    public void OneUnusableRun_LeavesItsArmWithoutAResultOrRatio(string name, double? value, string cause)
    {
        var measure = Measure.Parse(name);
        Arm[] arms = [CreateArm("a", measure.Column, 3, 4, 5), CreateArm("b", measure.Column, 1, 2, value)];

        var table = Compare(name, arms);
        var sweep = new StudyTable(new([.. arms.Select(arm => Place(arm, "1"))], new() { Measure = measure }));

        Assert.All<StudyTable>([table, sweep, Compare(name, arms[1], arms[0])], one =>
        {
            Assert.Contains($"1 of 3 {cause}", one.ToString());
            Assert.All(one.Results, result => Assert.Null(result.Row.Ratio));
            Assert.Contains(cause, SvgDrawing.ForPrint(one.Figure()));
            Assert.DoesNotMatch("NaN|Infinity", SvgDrawing.ForPrint(one.Figure()));
        });
        AssertVerifies(table);
    }

    [Theory]
    [InlineData("rounds_to:0.9", 3)]
    [InlineData("bytes_to:0.9", 300)]
    [InlineData("bytes_up_to:0.9", 300)]
    [InlineData("gradients_to:0.9", 150)]
    [InlineData("rounds_to:train_loss=0.5", 2)]
    public void ACost_EndsAtTheFirstEvaluationThatReachesTheTarget(string name, double expected)
    {
        var table = Compare(name, new Arm("a", [_folder.Run("a", 1, [0.1, 0.6, 0.9, 0.8, 0.95])]));

        Assert.Equal([expected], table.Comparison.Rows[0].Results!);
        Assert.Equal(name, table.Comparison.Measure.Name);
        AssertVerifies(table);
    }

    [Fact]
    public void EvaluatingMoreOften_DoesNotLowerACost()
    {
        Arm often = new("a", [_folder.Run("a", 1, [0.1, 0.6, 0.9, 0.95])]);
        Arm rarely = new("b", [_folder.Run("b", 1, [double.NaN, 0.6, double.NaN, 0.95], keys: "evaluation:\n  every: 2\n")]);

        var table = Compare("rounds_to:0.9", often, rarely);
        var sweep = new ArmComparison([Place(often, "1"), Place(rarely with { Name = "a" }, "2")], table.Comparison.Options);

        Assert.Equal(1, table.Comparison.Rows[1].Ratio!.Mean);
        Assert.Equal("different rounds", sweep.Results[1].Row.Wording);
    }

    [Theory]
    [InlineData(Norm, true)]
    [InlineData("sharpness", true)]
    [InlineData("rounds_to:gradient_norm=5", true)]
    [InlineData("bytes_to:train_loss=0.6", true)]
    [InlineData("rounds_to:0.5", false)]
    public void MeasuresOfTheObjective_GetTheChecksOfTheTrainingLoss(string name, bool isChecked)
    {
        var column = name == "sharpness" ? name : Norm;
        Arm baseline = new("a", [CreateRun(1, column, [1])]);
        Arm weighted = new("b", [CreateRun(1, column, [2], objective: "samples")]);
        Arm otherLoss = new("c", [CreateRun(1, column, [2], "  objective: samples\n")]);

        var reasons = Compare(name, baseline, weighted, otherLoss).Comparison.Rows.Select(row => row.Obstacle?.Reason).OfType<string>();

        Assert.Equal(isChecked ? "different objective, different loss" : "", string.Join(", ", reasons));
    }

    [Theory]
    [InlineData(Norm)]
    [InlineData("sharpness")]
    [InlineData("rounds_to:gradient_norm=5")]
    public void AnArmThatLearnedNothing_HasARatioButNoVerdict(string name)
    {
        var options = new ComparisonOptions { Measure = Measure.Parse(name) };
        var alive = CreateArm("alive", options.Measure.Column, 4, 4.1, 4.2);
        var dead = CreateArm("dead", options.Measure.Column, 1, 1.1, 1.2);
        dead = dead with { Runs = [dead.Runs[0], CreateRun(2, options.Measure.Column, [9, 9, 9, 1.1], isAtChance: true), dead.Runs[2]] };
        StudyTable[] tables =
        [
            Compare(name, alive, dead), Compare(name, dead, alive),
            new StudyTable(new([Place(alive, "1"), Place(dead, "1")], options)),
            new StudyTable(new([Place(alive, "1"), Place(dead with { Name = "alive" }, "2")], options)),
        ];

        Assert.All(tables, table =>
        {
            Assert.Equal(("incomparable", "chance-level run"), (table.Results[1].Row.Verdict, table.Results[1].Row.Wording));
            Assert.Equal((true, null), (table.Results[1].Row.Ratio is not null, table.Results[1].Row.Ratio?.Low));
        });
        Assert.Contains("chance-level run", SvgDrawing.ForPrint(tables[0].Figure()));
        AssertVerifies((StudyTable)tables[0]);
        Assert.Null(new ArmComparison([alive, dead], new()).Rows[1].Obstacle);
    }

    [Theory]
    [InlineData(Norm)]
    [InlineData("sharpness")]
    [InlineData("rounds_to:gradient_norm=5")]
    public void Tuning_PassesOverACandidateThatLearnedNothing(string name)
    {
        var measure = Measure.Parse(name);
        var arm = new PlannedArm("a", "a.yaml", [CreateCandidate("3"), CreateCandidate("0.1")]);
        var dead = CreateRun(1, measure.Column, [1, 1, 1, 1], isAtChance: true);
        var alive = CreateRun(1, measure.Column, [9, 9, 9, 4]);

        var (best, tuning) = Search.Choose(arm, [dead, alive], measure);
        var table = Compare(name, new Arm("a", [alive]) { Origin = new(0.05, ["local.learning_rate"]) { Tuning = tuning } });

        Assert.Same(arm.Candidates[1], best);
        Assert.EndsWith("\na,,learned_nothing,3\na,4,chosen,0.1\n", new StudyCsv(table.Comparison).ListCandidates());
        Assert.EndsWith("try smaller learning rates.", Assert.Throws<InputException>(() => Search.Choose(arm, [dead, dead], measure)).Message);

        Candidate CreateCandidate(string rate) => new(
            new Dictionary<string, string> { ["local.learning_rate"] = rate }, Digits.In(_folder.Path, "fedavg", $"local.learning_rate={rate}"));
    }

    [Theory]
    [InlineData("epochs_to:0.9", "'epochs' is not a cost")]
    [InlineData("rounds_to:90", "90 is not a valid accuracy")]
    [InlineData("rounds_to:train_loss", "the target must be a number")]
    [InlineData("rounds_to:sharpness=1", "known only after the last round")]
    [InlineData("seconds_to:0.5", "has no simulated time")]
    [InlineData("sharpness", "evaluation.metrics=[sharpness]")]
    public void AMeasureThatCannotBeScored_IsRejected(string name, string error) =>
        Assert.Contains(error, Assert.Throws<InputException>(() => Compare(name, CreateArm("a", Norm, 1))).Message);

    [Fact]
    public void ABudget_IsRejectedForACost() => Assert.StartsWith("--at:", Assert.Throws<InputException>(
        () => new ArmComparison([CreateArm("a", Norm, 1)], new() { Measure = Measure.Parse("rounds_to:0.5"), At = Budget.Bytes })).Message);

    [Theory]
    [InlineData("1Mbit|100Mbit|10Gbit", 1e6)]
    [InlineData("1ms|100ms|10s", 1e6)]
    [InlineData("{kind: constant, up: 1kbit, down: 1kbit}|{kind: constant, up: 1Mbit, down: 1Mbit}", 1e3)]
    [InlineData("{kind: constant, up: 1kbit, down: 2kbit}|{kind: constant, up: 1Mbit, down: 1Mbit}", 0)]
    [InlineData("{kind: constant, up: 1kbit}|{kind: constant, down: 1Mbit}", 0)]
    public void ValuesWithAUnit_ArePlacedByTheirSize(string values, double first)
    {
        var sweep = new ArmComparison([.. values.Split('|').Select(value => Place(CreateArm("a", Norm, 1), value))], new());

        var axis = SweepAxis.For(sweep, [.. sweep.Settings]);

        Assert.Equal((first, first > 0), (axis.Axis.Ticks[0].Value, axis.IsOrdered));
    }

    [Fact]
    public void TheLastTickLabel_StaysInsideTheFigure()
    {
        var figure = Compare($"{Norm}:min", CreateArm("a", Norm, 1), CreateArm("b", Norm, 1.002)).Figure();

        var last = figure.Shapes.OfType<Label>().Where(label => label.Text.StartsWith('+')).MaxBy(label => label.X)!;

        Assert.InRange(last.X + (FigureFont.WidthOf(last.Text) / 2), figure.Width - 5, figure.Width);
    }

    // The logarithms to the base 2 are 0, 1 and 2, whose deviation is 1.
    [Fact]
    public void TheDeviation_IsAFactor() => Assert.Equal(2, Compare(Norm, CreateArm("a", Norm, 1, 2, 4)).Comparison.Rows[0].Deviation, 12);

    [Fact]
    public void AQuarterWithOneZero_IsZero() =>
        Assert.Equal("zero", Compare(Norm, new Arm("a", [CreateRun(1, Norm, [9, 9, 9, 9, 9, 9, 0, 4])])).Comparison.Rows[0].Unusable?.Cause);

    [Fact]
    public void ALossThatEqualsTheTarget_ReachesIt() =>
        Assert.Equal([2], Compare("rounds_to:train_loss=0.5", new Arm("a", [_folder.Run("a", 1, [0.25, 0.5, 0.75])])).Comparison.Rows[0].Results!);

    [Fact]
    public void ARunsLastRound_Counts_AlthoughALongerArmSkipsIt()
    {
        const string Keys = "evaluation:\n  every: 2\n";
        Arm shorter = new("a", [_folder.Run("a", 1, [double.NaN, 0.6, 0.9], keys: Keys)]);
        Arm longer = new("b", [_folder.Run("b", 1, [double.NaN, 0.6, double.NaN, 0.9], keys: Keys)]);

        Assert.Equal([3], Compare("rounds_to:0.9", shorter, longer).Comparison.Rows[0].Results!);
    }

    private static StudyTable Compare(string measure, params Arm[] arms) => new(new(arms, new() { Measure = Measure.Parse(measure) }));

    private static Arm Place(Arm arm, string value) => arm with { Setting = new(new Dictionary<string, string> { ["network"] = value }) };

    private void AssertVerifies(StudyTable table)
    {
        StudyResults.Write(table, _folder.Path);
        Assert.Empty(StoredResults.ErrorsIn(_folder.Path, table.Comparison));
    }

    private Arm CreateArm(string name, string column, params double?[] results) =>
        new(name, [.. results.Select((result, i) => CreateRun(i + 1, column, [9, 9, 9, result]))]);

    private ScoredRun CreateRun(
        int seed, string column, double?[] values, string evaluation = "", string objective = "uniform", bool isAtChance = false)
    {
        var run = _folder.Run("a", (ulong)seed, [values[^1] ?? 0], keys: $"evaluation:\n  metrics: [{column}]\n{evaluation}");
        var records = values.Select((value, i) => new RoundRecord
        {
            Round = i + 1,
            TestAccuracy = 0.5,
            TrainLoss = 0.5,
            BytesUp = 100,
            BytesDown = 0,
            StateHash = "hash",
            Extra = value is null || (column == "sharpness" && i < values.Length - 1) ? null : new Dictionary<string, double> { [column] = value.Value },
        });
        var manifest = run.Manifest with { Objective = objective, MinClientSamples = 10, MaxClientSamples = 90 };
        if (isAtChance)
            manifest = manifest with { Observations = [Starling.Runs.Observations.ChanceLevel.Finding] };
        return ScoredRun.From(run.Folder, manifest, run.ExperimentText, [.. records]);
    }
}
