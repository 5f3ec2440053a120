namespace Starling.Runs.Studies.Tables;

/// <summary>The table of a study, for a terminal, Markdown and LaTeX.</summary>
internal sealed class StudyTable : IStudyTable
{
    // A long name of the baseline does not fit a page twice.
    private const int MaxLatexHeading = 30;

    private readonly StudyNumbers _numbers;
    private readonly string[] _remarks;

    /// <summary>Makes the table of a comparison.</summary>
    /// <param name="comparison">The arms.</param>
    /// <param name="remarks">Further notes, one sentence each.</param>
    public StudyTable(ArmComparison comparison, params IReadOnlyList<string> remarks)
    {
        (Comparison, _numbers, Differences) = (comparison, new(comparison), ArmDifferences.FindForTable(comparison));
        _remarks = [.. remarks];
        Caption = Captions.DescribeStudy(comparison, _numbers);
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
    public IEnumerable<string> Headings => Columns.Select(column => column.Heading);

    /// <summary>The cells of a row.</summary>
    public IEnumerable<string> Cells(ArmRow row) => Columns.Select(column => column.Cell(row));

    /// <summary>Returns the cells for a terminal or a page, with <see cref="ArmRow.BoundSign"/>.</summary>
    public string[] ListShownCells(ArmRow row) => [.. Columns.Select(one => (one.MayBeBound ? row.BoundSign : "") + one.Cell(row))];

    /// <summary>Returns the columns with their cells. Only the names and the verdicts have no heading, and are left-aligned.</summary>
    /// <param name="marksBounds">Whether the cells are those of <see cref="ListShownCells"/>.</param>
    public TableColumn[] FillColumns(bool marksBounds = false)
    {
        var rows = Comparison.Rows.Select(row => marksBounds ? ListShownCells(row) : [.. Cells(row)]).ToArray();
        var columns = Headings.Select((heading, i) => new TableColumn(heading, Array.ConvertAll(rows, row => row[i])));
        return [.. columns.Select(column => column with { AlignsRight = column.Heading != "" })];
    }

    public IReadOnlyList<string> Notes => field ??= [.. CollectNotes()];

    /// <summary>Whether the table includes the results of the study's hyperparameter search.</summary>
    public bool DescribesTuning { get; init; }

    /// <summary>Explains the numbers.</summary>
    public string Caption { get; }

    private Column[] Columns => field ??= [.. ListColumns()];

    /// <summary>The table, its notes and its caption, for a terminal.</summary>
    public override string ToString()
    {
        TableColumn[] keys =
        [
            new("differences", [.. Comparison.Rows.Select(Columns[0].Cell)]),
            .. Differences.Select(key => new TableColumn(key.Name, key.Values)),
        ];
        IEnumerable<string>[] parts =
        [
            .. TableText.SplitToFit(FillColumns(), TableText.TableWidth),
            .. new OtherMetrics(Results).ListTables(),
            .. TableText.SplitToFit(keys, TableText.TableWidth),
        ];
        return TableText.AppendNotes(parts, this);
    }

    public Drawing Figure() => StudyFigure.Draw(Comparison);

    public string Markdown()
    {
        var tables = TableText.WriteMarkdown(FillColumns()) + new OtherMetrics(Results).WriteMarkdown();
        return $"{tables}{string.Join(" \n", Notes.Append(Caption).Select(Escapes.Markdown))}\n";
    }

    /// <summary>The table for a paper, with booktabs rules. The best arm is bold if it is better than the baseline.</summary>
    public string Latex()
    {
        var best = Comparison.Rows.Where(row => row is { Mean: not null, Obstacle: null })
            .MaxBy(row => row.Measure.IsMaximised ? row.Mean : -row.Mean);
        Column[] columns = [Columns[0], .. Columns.Where(column => column.Heading is not ("" or "bytes" or "bytes up" or "grads"))];
        var rows = Comparison.Rows.Select(row => string.Join(" & ", columns.Select((column, i) => LatexCell(row, column, i, row == best))));
        if (Comparison.Rows.Count > 1 && columns[2].Heading.Length > MaxLatexHeading)
            columns[2] = columns[2] with { Heading = "vs baseline" };
        var head = string.Join(" & ", columns.Select(column => Escapes.Latex(column.Heading)));
        var main = SweepLatex.WriteTabular(columns.Length - 1, [$@"{head} \\", @"\midrule", .. rows.Select(row => $@"{row} \\")]);
        var comments = string.Concat(Notes.Append(Caption).Select(note => $"% {Escapes.OneLine(note)}\n"));
        return $"{new OtherMetrics(Results).StackLatex(main)}\n{comments}";
    }

    private IEnumerable<string> CollectNotes()
    {
        var notes = new StudyNotes([Comparison], Results, Comparison.Arms[0].Name);
        return
        [
            .. notes.ListFaults(),
            .. _remarks,
            .. StudyNotes.DescribeExcluded(Comparison.Arms.Sum(arm => arm.Runs.Count - Comparison.RunsOf(arm).Count)),
            .. DescribesTuning ? notes.DescribeTuning() : [],
            .. notes.DescribeLength(),
            .. StudyNotes.AdviseSeeds(Comparison),
        ];
    }

    private IEnumerable<Column> ListColumns()
    {
        var (baseline, several) = (Results[0], Results.Count > 1);
        var costs = CostCells.List(Comparison.Options);
        Column?[] columns =
        [
            new("", row => Escapes.OneLine(row.Name)),
            new(Comparison.Measure.Title, Result),
            several ? new($"vs {Escapes.OneLine(baseline.Row.Name)}", Difference) : null,
            several ? new("", row => row.Wording) : null,
            .. costs.Select(cost => CreateColumn($"at equal {cost.Title}", one => CostCells.FormatAtEqualCost(one, cost.Budget, _numbers))),
            CreateColumn(StudyNumbers.NameOtherModels(Comparison.Measure), result =>
                Comparison.ScoreOtherModels(result.Arm) is { } others ? _numbers.Summary(others) : null),
            .. DerivedColumns.ListKeys(Results).Select(key =>
                CreateColumn(DerivedColumns.GetTitle(key), result => DerivedColumns.FormatCell(result.Arm, key))),
            .. DerivedColumns.ListTunedKeys(DescribesTuning ? Results : []).Select(key =>
                CreateColumn(key, result => DerivedColumns.FormatChoice(result.Arm, key))),
        ];
        Column?[] ofWholeRuns =
        [
            Comparison.Target is null ? null : new($"to {_numbers.Target}", FormatTarget) { MayBeBound = true },
            .. from cost in costs
               where several && Comparison.Spent(baseline.Arm, cost.Budget) is not null
               select CreateColumn(cost.Title, result => CostCells.FormatRatio(CostCells.FindRatio(result, baseline, cost.Budget))),
        ];

        // The costs of whole runs would be mistaken for those until the target.
        return columns.Concat(Comparison.Measure.Goal is null ? ofWholeRuns : []).OfType<Column>();
    }

    // Returns null if no arm has a cell.
    private Column? CreateColumn(string heading, Func<ArmResult, string?> format)
    {
        var cells = Results.ToDictionary(result => (object)result.Row, format, ReferenceEqualityComparer.Instance);
        return cells.Values.Any(cell => cell is not null) ? new(heading, row => cells[row] ?? NumberFormat.Missing) : null;
    }

    // There is no column of verdicts, so what replaces a verdict goes into that of the differences.
    private static string LatexCell(ArmRow row, Column column, int place, bool isBest) => (place, Escapes.Latex(column.Cell(row))) switch
    {
        (1, var result) when isBest && row.Verdict == "better" => $"\\textbf{{{result}}}",
        (2, "") when row.Obstacle is { } obstacle => obstacle.Reason,
        (2, var difference) when row.HasTooFewSeeds => $"{difference} ({row.Wording})",
        (2, var difference) when row is { Obstacle: not null, Difference: not null } => $"{difference} ({row.Wording})",
        (_, var cell) => cell,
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
        { Difference: { } difference } => _numbers.Signed(difference, withInterval: !row.HasTooFewSeeds),
        _ => "",
    };

    // Under a time limit, the rounds of different schedules say nothing about speed.
    private string FormatTarget(ArmRow row) => Comparison.HasTimeLimit
        ? (double.IsFinite(row.SecondsToTarget) ? NumberFormat.Duration(row.SecondsToTarget, 3) : "–") + CountReached(row)
        : Reached(row);

    private static string CountReached(ArmRow row) => row.Reached == row.Seeds ? "" : $" ({row.Reached}/{row.Seeds})";

    /// <summary>The median rounds to the target, and how many runs reached it unless all did.</summary>
    public static string Reached(ArmRow row) =>
        (double.IsFinite(row.RoundsToTarget) ? NumberFormat.Count(row.RoundsToTarget) : "–") + CountReached(row);

    private sealed record Column(string Heading, Func<ArmRow, string> Cell)
    {
        public bool MayBeBound { get; init; }
    }
}
