namespace Starling.Runs.Studies.Tables;

/// <summary>Arranges the results of one setting, with a row for each arm.</summary>
/// <param name="showsTuning">Whether the tuned keys have columns.</param>
internal sealed class ArmLayout(ArmComparison comparison, bool showsTuning = false) : ITableLayout
{
    // A long name of the baseline does not fit a page twice.
    private const int MaxLatexHeading = 30;
    private const int VerdictColumn = 3;

    private readonly TableFields _fields = new(comparison);

    public string Caption => Captions.DescribeStudy(comparison, _fields.Numbers);

    public string LatexCaption => Caption + (comparison.Names.Count > 1 ? Captions.BoldBest : "");

    public string? MeasureLine => null;

    public IEnumerable<string> Legend
    {
        get
        {
            IReadOnlyDictionary<string, string>[] keys = [.. comparison.Arms.Select(arm => arm.Keys)];
            return from pair in comparison.Arms.Zip(ExperimentLabels.AreNumbered(keys) ? Namesakes.DescribeChanges(keys) : [])
                   where pair.Second is not null
                   select $"{Escapes.OneLine(pair.First.Name)}: {pair.Second}";
        }
    }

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
        var rows = comparison.Rows.Select(row => marksBounds ? ListShownCells(row) : [.. Cells(row)]).ToArray();
        var columns = Headings.Select((heading, i) => new TableColumn(heading, Array.ConvertAll(rows, row => row[i])));
        return [.. columns.Select(column => column with { AlignsRight = column.Heading != "" })];
    }

    private Column[] Columns => field ??= [.. ListColumns()];

    public IEnumerable<IEnumerable<string>> ListText(OtherMetrics others)
    {
        TableColumn[] keys =
        [
            new("differences", [.. comparison.Rows.Select(Columns[0].Cell)]),
            .. ArmDifferences.FindForTable(comparison).Select(key => new TableColumn(key.Name, key.Values)),
        ];
        return
        [
            .. TableText.SplitToFit(FillColumns(), TableText.TableWidth),
            .. others.ListTables(),
            .. TableText.SplitToFit(keys, TableText.TableWidth),
        ];
    }

    public IEnumerable<ShownTable> ListShown(bool isBrief)
    {
        var columns = FillColumns(marksBounds: true)
            .Select((column, i) => isBrief && i > VerdictColumn ? column with { Overflow = Overflow.Drop } : column);
        return [new("", [.. columns])];
    }

    public Drawing DrawFigure() => StudyFigure.Draw(comparison);

    public Drawing? DrawCurves() => null;

    public string WriteMarkdown() => TableText.WriteMarkdown(FillColumns());

    /// <summary>The best mean of the arms that can be compared is bold.</summary>
    public string WriteLatex(OtherMetrics others)
    {
        var best = TableFields.SelectBest(comparison.Results).Select(result => result.Row.Name).ToHashSet();
        Column[] columns = [Columns[0], .. Columns.Where(column => column.Heading is not ("" or "bytes" or "bytes up" or "grads"))];
        var rows = from row in comparison.Rows
                   select string.Join(" & ", columns.Select((column, i) => LatexCell(row, column, i, best.Contains(row.Name))));
        if (comparison.Rows.Count > 1 && columns[2].Heading.Length > MaxLatexHeading)
            columns[2] = columns[2] with { Heading = "vs baseline" };
        var head = string.Join(" & ", columns.Select(column => Escapes.Latex(column.Heading)));
        var main = SweepLatex.WriteTabular(columns.Length - 1, [$@"{head} \\", @"\midrule", .. rows.Select(row => $@"{row} \\")]);
        return others.StackLatex(main);
    }

    private IEnumerable<Column> ListColumns()
    {
        var baseline = comparison.Results[0];
        var several = comparison.Results.Count > 1;
        var hasTarget = baseline.Scores is { Target: not null, Measure.Goal: null };
        var costs = _fields.Costs.Where(cost => several && baseline.Scores.Spent(baseline.Arm, cost.Budget) is not null);
        TableField[] details =
            [.. _fields.AtEqualCosts, _fields.OtherModels, .. _fields.DerivedKeys, .. showsTuning ? _fields.TunedKeys : []];
        Column?[] columns =
        [
            new("", row => Escapes.OneLine(row.Name)),
            new(comparison.Measure.Title, Result),
            several ? new($"vs {comparison.Baseline.Title}", Difference) : null,
            several ? new("", row => row.Wording) : null,
            .. details.Select(CreateColumn),
            hasTarget ? new($"to {_fields.Numbers.Target}", FormatTarget) { MayBeBound = true } : null,
            .. costs.Select(_fields.CompareCost).Select(CreateColumn),
        ];
        return columns.OfType<Column>();
    }

    // Returns null if no arm has a cell.
    private Column? CreateColumn(TableField shown)
    {
        var cells = comparison.Results.ToDictionary(result => (object)result.Row, shown.Format, ReferenceEqualityComparer.Instance);
        return cells.Values.Any(cell => cell is not null) ? new(shown.Title, row => cells[row] ?? NumberFormat.Missing) : null;
    }

    // There is no column of verdicts, so what replaces a verdict goes into that of the differences.
    private static string LatexCell(ArmRow row, Column column, int place, bool isBest) => (place, Escapes.Latex(column.Cell(row))) switch
    {
        (1, var result) when isBest => $"\\textbf{{{result}}}",
        (2, "") when row.Obstacle is { } obstacle => obstacle.Reason,
        (2, var difference) when row.HasTooFewSeeds => $"{difference} ({row.Wording})",
        (2, var difference) when row is { Obstacle: not null, Difference: not null } => $"{difference} ({row.Wording})",
        (_, var cell) => cell,
    };

    private string Result(ArmRow row) => row switch
    {
        { Results: { } results } => _fields.Numbers.Summary(results),
        { Unusable: { } runs } when comparison.Rows.Count == 1 => runs.ToString(),
        _ => NumberFormat.Missing,
    };

    private string Difference(ArmRow row) => row switch
    {
        { Unusable: { } runs } => runs.ToString(),
        { Difference: { } difference } => _fields.Numbers.Signed(difference, withInterval: !row.HasTooFewSeeds),
        _ => "",
    };

    // Under a time limit, the rounds of different schedules say nothing about speed.
    private string FormatTarget(ArmRow row) => comparison.Scores[0].HasTimeLimit
        ? (double.IsFinite(row.SecondsToTarget) ? NumberFormat.Duration(row.SecondsToTarget, 3) : "–") + TableFields.CountReached(row)
        : TableFields.FormatRoundsToTarget(row);

    private sealed record Column(string Heading, Func<ArmRow, string> Cell)
    {
        public bool MayBeBound { get; init; }
    }
}
