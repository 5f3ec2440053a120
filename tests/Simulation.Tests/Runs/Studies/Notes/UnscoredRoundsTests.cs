namespace Starling.Simulation.Tests.Runs.Studies.Notes;

public sealed class UnscoredRoundsTests : IDisposable
{
    private const string Note = "Scoring ends after 4 rounds, because short ends there; long reaches 90.0 ± 0.0 in the last quarter of its "
        + "16 rounds. Leave out the short runs, or use `compare --at gradients` or `--at bytes`.";

    private readonly StudyFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void TheFirstNote_GivesTheLongerArmsOwnResult_AndTheScoresStay()
    {
        var table = new StudyTable(new([CreateShort(), CreateLong()], new()), "Another note.");

        Assert.Equal(new StudyNote(NoteRank.Invalid, Note), table.RankedNotes[0]);
        Assert.Equal(0.4, table.Comparison.Rows[1].Mean);
        Assert.Equal(Note, ComparedArms.FromTable(table).Leading[0]);
        Assert.All([table.ToString(), table.Markdown(), table.Latex()], text => Assert.Contains("Scoring ends after 4 rounds", text));
        Assert.EndsWith("cover whole runs.", table.Caption);
    }

    [Theory]
    [InlineData(21, false)]
    [InlineData(22, true)]
    public void UpToFivePerCentMoreRounds_GetNoNote(int rounds, bool expected)
    {
        Arm[] arms = [CreateArm("a", new double[20]), CreateArm("b", new double[rounds])];

        Assert.Equal(expected, UnscoredRounds.Collect([new(arms, new())], new(new(arms, new()))).Any());
    }

    [Theory]
    [InlineData(Budget.Rounds, "4 rounds", NoteRank.Invalid)]
    [InlineData(Budget.Bytes, "400 B", NoteRank.Result)]
    [InlineData(Budget.Gradients, "200 gradients", NoteRank.Result)]
    internal void WithAnyBudget_ALongerArmIsNotStillImproving_AndRoundsAreNoCause(Budget budget, string limit, NoteRank rank)
    {
        var table = new StudyTable(new([CreateShort(), CreateLong()], new() { At = budget }));

        Assert.StartsWith($"Scoring ends after {limit}, because short ends there; long reaches 90.0", table.Notes[0]);
        Assert.Equal(rank, table.RankedNotes[0].Rank);
        Assert.Contains(table.Notes, note => note.StartsWith("short is still improving", StringComparison.Ordinal));
        Assert.DoesNotContain(table.Notes, note => note.Contains("may come from", StringComparison.Ordinal));
    }

    [Fact]
    public void ArmsThatStopAtAnAccuracy_GetNoNote_ButTheFigureMarksTheEnd()
    {
        var table = new StudyTable(new([CreateShort("evaluation:\n  stop_at_accuracy: 0.8\n"), CreateLong()], new()));

        Assert.DoesNotContain("Scoring ends", table.ToString());
        Assert.Equal(2, FindMarks(table).Length);
    }

    [Theory]
    [InlineData(2, "90.0 ± 0.0 (alpha 1) and 90.0 ± 0.0 (alpha 2)")]
    [InlineData(5, "90.0 to 90.0 (5 settings)")]
    public void ASweep_HasOneNoteForAllSettings(int settings, string results)
    {
        Arm[] pair = [CreateShort(), CreateLong()];
        var arms = from value in Enumerable.Range(1, settings)
                   from arm in pair
                   select arm with { Setting = new(new Dictionary<string, string> { ["data.partition.alpha"] = $"{value}" }) };

        var table = new SweepTable(new([.. arms], new()));

        Assert.Equal(new StudyNote(NoteRank.Invalid, Note.Replace("90.0 ± 0.0", results)), table.RankedNotes[0]);
        Assert.Contains(table.Notes, note => note.StartsWith("short is still improving", StringComparison.Ordinal));
    }

    [Fact]
    public void TheFigure_MarksBothEndsOfTheScoredRounds()
    {
        var marks = FindMarks(new(new([CreateShort(), CreateLong()], new())));

        // The axis has 16 rounds on 252 points, from x = 34. Rounds 3 to 4 are scored.
        Assert.Equal([81.25, 97], marks);
        Assert.Equal([97], FindMarks(new(new([CreateShort(), CreateLong()], new() { Result = RunResultKind.Last }))));
        Assert.Single(FindMarks(new(new([CreateShort()], new()))));
    }

    [Theory]
    [InlineData("rounds=22", null, true)]
    [InlineData("rounds=21", null, false)]
    [InlineData("rounds=22", "rounds_to:0.9", false)]
    [InlineData("evaluation.stop_at_accuracy=0.9", null, false)]
    public void AStudy_WarnsBeforeItTrains(string change, string? measure, bool expected)
    {
        PlannedArm[] arms = [Plan("fedavg", "rounds=20"), Plan("fedau", "rounds=40", change)];

        var study = new Study(_folder.Path, arms, 1, measure: measure is null ? null : Measure.Parse(measure));

        const string Warning = "Only 20 rounds will be scored, because fedavg ends there, but fedau trains for 22.";
        Assert.Equal(expected ? [Warning] : [], study.Warnings.Select(warning => warning[..Warning.Length]));

        PlannedArm Plan(string name, params string[] sets) =>
            new(name, $"{name}.yaml", [new(new Dictionary<string, string>(), Digits.In(_folder.Path, name, sets))]);
    }

    private static double[] FindMarks(StudyTable table) =>
    [
        .. from line in table.Figure().Shapes.OfType<Line>()
           where line.Pen.Thickness == 0.6 && line.Pen.Dashes.Length > 0
           select line.Points[0].X,
    ];

    private Arm CreateShort(string keys = "") => CreateArm("short", [0.5, 0.6, 0.7, 0.8], keys);

    private Arm CreateLong() => CreateArm("long", [0.1, 0.2, 0.3, 0.4, .. Enumerable.Repeat(0.7, 8), 0.8, 0.9, 0.9, 1]);

    private Arm CreateArm(string name, double[] accuracies, string keys = "") =>
        new(name, [.. Enumerable.Range(1, 2).Select(seed => _folder.Run(name, (ulong)seed, accuracies, keys: $"rounds: {accuracies.Length}\n{keys}"))]);
}
