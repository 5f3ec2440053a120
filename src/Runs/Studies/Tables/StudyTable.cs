namespace Starling.Runs.Studies.Tables;

/// <summary>A comparison with its notes, in every format that is shown or saved.</summary>
/// <param name="remarks">Further notes, one sentence each.</param>
internal sealed class StudyTable(ArmComparison comparison, params IReadOnlyList<string> remarks)
{
    public ArmComparison Comparison => comparison;

    /// <summary>The rows of table.csv, in order.</summary>
    public IReadOnlyList<ArmResult> Results => comparison.Results;

    /// <summary>Whether the table includes the results of a hyperparameter search.</summary>
    public bool DescribesTuning { get; init; } = comparison.IsSweep;

    public ITableLayout Layout => field ??= comparison.IsSweep ? new SweepLayout(comparison) : new ArmLayout(comparison, DescribesTuning);

    /// <summary>The doubts about the results, the most serious first.</summary>
    public IReadOnlyList<string> Notes => field ??= [.. new StudyNotes(comparison).Collect(remarks, DescribesTuning)];

    /// <summary>Explains the numbers.</summary>
    public string Caption => field ??= Layout.Caption;

    public OtherMetrics OtherMetrics => field ??= new(Results);

    /// <summary>Groups runs into arms and compares them; null if no run has ended.</summary>
    /// <exception cref="InputException">They have no metric in common, or an option does not fit them.</exception>
    public static StudyTable? FromRuns(IReadOnlyList<ScoredRun> runs, ComparisonOptions options) =>
        Arm.GroupRuns(runs, out var notes) is { Count: > 0 } arms ? new(new(arms, options), notes) : null;

    /// <summary>The table, its notes and its caption, as in table.txt.</summary>
    public override string ToString() => TableText.AppendNotes(Layout.ListText(OtherMetrics), this);

    public string Markdown() =>
        $"{Layout.WriteMarkdown()}{OtherMetrics.WriteMarkdown()}{string.Join(" \n", Notes.Append(Caption).Select(Escapes.Markdown))}\n";

    public string Latex()
    {
        var comments = Notes.Append(Layout.LatexCaption).Select(note => $"% {Escapes.OneLine(note)}\n");
        return $"{Layout.WriteLatex(OtherMetrics)}\n{string.Concat(comments)}";
    }

    public Drawing Figure() => Layout.DrawFigure();

    /// <summary>Returns the arm and setting of each run, by its directory.</summary>
    public Dictionary<string, string> NameRuns()
    {
        var names = from arm in comparison.Arms
                    from run in arm.Runs
                    select (run.Folder, Name: arm.Setting.Without(arm.UnusedKeys).Qualify(arm.Name));
        return names.DistinctBy(run => run.Folder).ToDictionary();
    }
}
