namespace Starling.Runs.Studies.Tables;

/// <summary>The table of a study, for a terminal, Markdown and LaTeX.</summary>
internal sealed class StudyTable : IStudyTable
{
    private const int Width = 79;

    // A table that is wider than this loses its last columns, down to LeastColumns.
    private const int TableWidth = 88;
    private const int LeastColumns = 5;

    // A long name of the baseline does not fit a page twice.
    private const int MaxLatexHeading = 30;

    private readonly StudyNumbers _numbers;
    private readonly StudyNote[] _notes;
    private readonly Column[] _columns;

    /// <summary>Makes the table of a comparison.</summary>
    /// <param name="comparison">The arms.</param>
    /// <param name="remarks">Further notes, one sentence each.</param>
    public StudyTable(ArmComparison comparison, params IReadOnlyList<string> remarks)
    {
        (Comparison, _numbers, Differences) = (comparison, new(comparison), ArmDifferences.FindForTable(comparison));
        var notes = new StudyNotes(comparison, _numbers);
        _notes = [.. notes.All(), .. StudyNote.RankAll(NoteRank.Invalid, remarks)];
        Caption = notes.Caption();
        var (baseline, several) = (comparison.Rows[0], comparison.Rows.Count > 1);
        Column bytes = comparison.Options.At == Budget.BytesUp
            ? new("bytes up", IsText: false, row => Times(row.BytesUp, baseline.BytesUp))
            : new("bytes", IsText: false, row => Times(row.Bytes, baseline.Bytes));
        Column?[] columns =
        [
            new("", IsText: true, row => Escapes.OneLine(row.Name)),
            new(comparison.Measure.Title, IsText: false, Result),
            several ? new($"vs {Escapes.OneLine(baseline.Name)}", IsText: false, Difference) : null,
            several ? new("", IsText: true, row => row.Wording) : null,
            .. DerivedColumns.ListKeys(comparison.Results).Select(CreateDerivedColumn),
        ];
        Column?[] costs =
        [
            comparison.Target is null ? null : new($"to {_numbers.Target}", IsText: false, Reached) { MayBeBound = true },
            baseline.Bytes is null || !several ? null : bytes,
            baseline.Gradients is null || !several ? null : new("grads", IsText: false, row => Times(row.Gradients, baseline.Gradients)),
        ];

        // The costs of whole runs would be mistaken for those until the target.
        _columns = [.. columns.Concat(comparison.Measure.Goal is null ? costs : []).OfType<Column>()];
    }

    /// <summary>Groups runs into arms and compares them; null if no run has ended.</summary>
    /// <exception cref="InputException">They have no metric in common, or an option does not fit them.</exception>
    public static StudyTable? FromRuns(IReadOnlyList<StudyRun> runs, ComparisonOptions options) =>
        Arm.GroupRuns(runs, out var notes) is { Count: > 0 } arms ? new(new(arms, options), notes) : null;

    /// <summary>The arms.</summary>
    public ArmComparison Comparison { get; }

    public IReadOnlyList<ArmResult> Results => Comparison.Results;

    /// <summary>Everything in which the arms differ.</summary>
    public IReadOnlyList<ArmDifference> Differences { get; }

    /// <summary>Names of the columns.</summary>
    public IEnumerable<string> Headings => _columns.Select(column => column.Heading);

    /// <summary>The cells of a row.</summary>
    public IEnumerable<string> Cells(ArmRow row) => _columns.Select(column => column.Cell(row));

    /// <summary>Returns the cells for a terminal or a page, with <see cref="ArmRow.BoundSign"/>.</summary>
    public string[] ListShownCells(ArmRow row) => [.. _columns.Select(one => (one.MayBeBound ? row.BoundSign : "") + one.Cell(row))];

    /// <summary>The differences and all other notes, one sentence each.</summary>
    public IReadOnlyList<string> Notes => [.. RankedNotes.Select(note => note.Text)];

    public IReadOnlyList<StudyNote> RankedNotes =>
    [
        .. UnscoredRounds.Collect([Comparison], _numbers),
        .. from difference in Differences
           select new StudyNote(NoteRank.Detail, difference.Describe(Comparison.Arms)) { Difference = difference.Name },
        .. _notes,
        .. StudyNote.RankAll(NoteRank.Result, DescribesTuning ? Search.Choices(Comparison.Arms) : []),
        .. DescribesTuning ? IdenticalTraining.CompareCandidates(Comparison.Arms) : [],
        .. StudyNote.RankAll(NoteRank.Confounded, DescribesTuning ? Search.Caveats(Comparison.Arms) : []),
        .. StudyNote.RankAll(NoteRank.Provisional, DescribesTuning ? TuningTies.Describe(Comparison.Arms) : []),
    ];

    /// <summary>Whether the notes include the results of the study's hyperparameter search.</summary>
    public bool DescribesTuning { get; init; }

    /// <summary>Explains the numbers.</summary>
    public string Caption { get; }

    /// <summary>The table, its notes and its caption, for a terminal. The differences of more than two arms are columns.</summary>
    public override string ToString()
    {
        var columns = _columns;
        while (columns.Length > LeastColumns && !columns[^1].IsRequired && WidthOf(columns) > TableWidth)
            columns = columns[..^1];
        var hasKeyTables = Comparison.Rows.Count > 2;
        var keys = hasKeyTables ? KeyTables() : [];
        var notes = RankedNotes.Where(note => !hasKeyTables || note.Difference is null).Select(note => note.Text);
        IEnumerable<string>[] paragraphs =
        [
            Lines(columns), .. new OtherMetrics(Results).ListTables(), .. keys.Select(Lines),
            notes.SelectMany(note => LineWrapping.WrapProse(note, Width, indent: 2)), LineWrapping.WrapProse(Caption, Width, indent: 0),
        ];
        return string.Join("\n\n", paragraphs.Where(lines => lines.Any()).Select(lines => string.Join('\n', lines))) + "\n";
    }

    public Drawing Figure() => StudyFigure.Draw(Comparison);

    public string Markdown()
    {
        var lines = Comparison.Rows.Select(Cells).Prepend(Headings)
            .Select(cells => $"| {string.Join(" | ", cells.Select(Escapes.Markdown))} |").ToList();
        lines.Insert(1, $"|{string.Concat(_columns.Select(column => column.IsText ? "---|" : "--:|"))}");
        var others = new OtherMetrics(Results).WriteMarkdown();
        return $"{string.Join('\n', lines)}\n\n{others}{string.Join(" \n", Notes.Append(Caption).Select(Escapes.Markdown))}\n";
    }

    /// <summary>The table for a paper, with booktabs rules. The best arm is bold if it is better than the baseline.</summary>
    public string Latex()
    {
        var best = Comparison.Rows.Where(row => row is { Mean: not null, Obstacle: null })
            .MaxBy(row => row.Measure.IsMaximised ? row.Mean : -row.Mean);
        Column[] columns = [_columns[0], .. _columns.Where(column => column.Heading is not ("" or "bytes" or "bytes up" or "grads"))];
        var rows = Comparison.Rows.Select(row => string.Join(" & ", columns.Select((column, i) => LatexCell(row, column, i, row == best))));
        if (Comparison.Rows.Count > 1 && columns[2].Heading.Length > MaxLatexHeading)
            columns[2] = columns[2] with { Heading = "vs baseline" };
        var main = $$"""
            \begin{tabular}{l{{new string('r', columns.Length - 1)}}}
            \toprule
            {{string.Join(" & ", columns.Select(column => Escapes.Latex(column.Heading)))}} \\
            \midrule
            {{string.Join(" \\\\\n", rows)}} \\
            \bottomrule
            \end{tabular}
            """;
        var comments = string.Concat(Notes.Append(Caption).Select(note => $"% {Escapes.OneLine(note)}\n"));
        return $"{new OtherMetrics(Results).StackLatex(main)}\n{comments}";
    }

    private Column CreateDerivedColumn(string key) => new(DerivedColumns.GetTitle(key), IsText: false, row =>
        DerivedColumns.FormatCell(Results.First(result => ReferenceEquals(result.Row, row)).Arm, key) ?? NumberFormat.Missing)
    {
        IsRequired = true,
    };

    // There is no column of verdicts, so what replaces a verdict goes into that of the differences.
    private static string LatexCell(ArmRow row, Column column, int place, bool isBest) => (place, Escapes.Latex(column.Cell(row))) switch
    {
        (1, var result) when isBest && row.Verdict == "better" => $"\\textbf{{{result}}}",
        (2, "") when row.Obstacle is { } obstacle => obstacle.Reason,
        (2, var difference) when row.HasTooFewSeeds(row.Difference) => $"{difference} ({row.Wording})",
        (2, var difference) when row is { Obstacle: not null, Difference: not null } => $"{difference} ({row.Wording})",
        (_, var cell) => cell,
    };

    // As many tables as it takes to fit the width.
    private List<Column[]> KeyTables()
    {
        var (tables, names) = (new List<Column[]>(), _columns[0] with { Heading = "differences" });
        var places = Comparison.Rows.Index().ToDictionary(row => (object)row.Item, row => row.Index, ReferenceEqualityComparer.Instance);
        foreach (var column in Differences.Select(key => new Column(key.Name, IsText: true, row => key.Values[places[row]])))
        {
            if (tables.Count > 0 && WidthOf([.. tables[^1], column]) <= TableWidth)
                tables[^1] = [.. tables[^1], column];
            else
                tables.Add([names, column]);
        }

        return tables;
    }

    private IEnumerable<string> Lines(Column[] columns)
    {
        var cells = Comparison.Rows.Select(row => Array.ConvertAll(columns, column => column.Cell(row)));
        var lines = TextLayout.Align([Array.ConvertAll(columns, column => column.Heading), .. cells], i => !columns[i].IsText);
        return [lines[0], new string('─', lines.Max(line => line.Length)), .. lines[1..]];
    }

    private static string Times(double? spent, double? baseline) => (baseline is 0 ? null : spent / baseline) switch
    {
        null => "–",
        double ratio and > 0 and < 0.2 => $"×{NumberFormat.Number(ratio, 2)}",
        double ratio => $"×{NumberFormat.Fixed(ratio, 1)}",
    };

    private string Result(ArmRow row) => row switch
    {
        { Results: { } results } => _numbers.Summary(results),
        { Unusable: { } runs } when Comparison.Rows.Count == 1 => runs.ToString(),
        _ => NumberFormat.Missing,
    };

    private string Difference(ArmRow row) => row switch
    {
        { Unusable: { } runs } => runs.ToString(),
        { Difference: { } difference } => _numbers.Signed(difference, withInterval: !row.HasTooFewSeeds(difference)),
        _ => "",
    };

    /// <summary>The median rounds to the target, and how many runs reached it unless all did.</summary>
    public static string Reached(ArmRow row) =>
        (double.IsFinite(row.RoundsToTarget) ? NumberFormat.Count(row.RoundsToTarget) : "–")
        + (row.Reached == row.Seeds ? "" : $" ({row.Reached}/{row.Seeds})");

    private int WidthOf(Column[] columns) =>
        columns.Sum(column => Comparison.Rows.Select(column.Cell).Append(column.Heading).Max(cell => cell.Length) + 2) - 2;

    private sealed record Column(string Heading, bool IsText, Func<ArmRow, string> Cell)
    {
        public bool MayBeBound { get; init; }

        public bool IsRequired { get; init; }
    }
}
