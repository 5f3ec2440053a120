namespace Starling.Simulation.Tests.Runs.Studies.Comparisons;

public sealed class ScoredPartTests : IDisposable
{
    private readonly StudyFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void EachRun_IsScoredAtItsOwnEnd_AndTheTableHasTheDifferenceAtEqualCost()
    {
        var table = new StudyTable(new([CreateShort(), CreateLong()], new()));

        var cells = new ArmLayout(table.Comparison).Headings.Zip(new ArmLayout(table.Comparison).Cells(table.Comparison.Rows[1])).DistinctBy(cell => cell.First).ToDictionary();
        Assert.Equal(("90.0 ± 0.0", "+10.0"), (cells["accuracy"], cells["vs short"]));
        Assert.Equal(("−40.0", "−40.0", "×4.0"), (cells["at equal bytes"], cells["at equal grads"], cells["bytes"]));
        Assert.Contains("the last quarter of each run", table.Caption);
    }

    [Theory]
    [InlineData(21, false)]
    [InlineData(22, true)]
    public void UpToFivePerCentMoreRounds_GetNoColumn(int rounds, bool expected)
    {
        Arm[] arms = [CreateArm("a", new double[20]), CreateArm("b", new double[rounds])];

        Assert.Equal(expected, new ArmLayout(new(arms, new())).Headings.Contains("at equal bytes"));
    }

    [Theory]
    [InlineData(Budget.Rounds, "4 rounds")]
    [InlineData(Budget.Bytes, "400 B")]
    [InlineData(Budget.Gradients, "200 gradients")]
    internal void WithABudget_ALongerArmIsScoredWithinIt_AndIsNotStillImproving(Budget budget, string limit)
    {
        var table = new StudyTable(new([CreateShort(), CreateLong()], new() { At = budget }));

        Assert.Equal(0.4, table.Comparison.Rows[1].Mean);
        Assert.Contains($"the last quarter of {limit},", table.Caption);
        Assert.EndsWith("cover whole runs.", table.Caption);
        Assert.Empty(table.Notes);
        Assert.DoesNotContain("at equal bytes", new ArmLayout(table.Comparison).Headings);
    }

    [Fact]
    public void IfOneArmStopsAtAnAccuracy_AllKeepACommonBudget() =>
        Assert.Equal(0.4, new ArmComparison([CreateShort("evaluation:\n  stop_at_accuracy: 0.8\n"), CreateLong()], new()).Rows[1].Mean);

    [Fact]
    public void ASweep_HasRowsForTheCosts_AndOneNoteForAllSettings()
    {
        Arm[] pair = [CreateShort(), CreateLong()];
        var arms = from value in Enumerable.Range(1, 2)
                   from arm in pair
                   select arm with { Setting = new(new Dictionary<string, string> { ["data.partition.alpha"] = $"{value}" }) };

        var table = new StudyTable(new([.. arms], new()));

        var rows = new SweepLayout(table.Comparison).Blocks[0].Rows.ToDictionary(row => row.Name, row => row.Cells[1]);
        Assert.Equal(("90.0 ± 0.0", "−40.0", "×4.0", "×4.0"), (rows["long"], rows["at equal grads"], rows["bytes"], rows["grads"]));
        Assert.Single(table.Notes, note => note.StartsWith("More than one setting", StringComparison.Ordinal));
    }

    // The axis has 16 rounds on 252 points, from x = 34.
    [Fact]
    public void TheFigure_MarksTheScoredPartOfEachArm()
    {
        Assert.Equal([(81.25, 97), (223, 286)], FindMarks(new()));
        Assert.Equal([(81.25, 97)], FindMarks(new() { At = Budget.Rounds }));
    }

    private (double, double)[] FindMarks(ComparisonOptions options) =>
    [
        .. from line in new StudyTable(new([CreateShort(), CreateLong()], options)).Figure().Shapes.OfType<Line>()
           where line.Pen.Thickness == 1.6 && line.Points[0].X < 300
           select (line.Points[0].X, line.Points[1].X),
    ];

    private Arm CreateShort(string keys = "") => CreateArm("short", [0.5, 0.6, 0.7, 0.8], keys);

    private Arm CreateLong() => CreateArm("long", [0.1, 0.2, 0.3, 0.4, .. Enumerable.Repeat(0.7, 8), 0.8, 0.9, 0.9, 1]);

    private Arm CreateArm(string name, double[] accuracies, string keys = "") =>
        new(name, [.. Enumerable.Range(1, 2).Select(seed => _folder.Run(name, (ulong)seed, accuracies, keys: $"rounds: {accuracies.Length}\n{keys}"))]);
}
