namespace Starling.Runs.Studies.Tables;

/// <summary>Arranges the results of a sweep. Its rows are the arms, and its columns are the values of the first varied key.</summary>
internal sealed class SweepLayout(ArmComparison sweep) : ITableLayout
{
    private const string Uploads = "uploads";

    // A longer name of a row would push the columns into separate tables.
    private const int MaxBaselineTitle = 24;

    private readonly TableFields _fields = new(sweep);

    /// <summary>The cells.</summary>
    public IReadOnlyList<SweepBlock> Blocks => field ??= CreateBlocks(marksBounds: false);

    /// <summary>The same for a terminal or a page, with <see cref="ArmRow.BoundSign"/>.</summary>
    public IReadOnlyList<SweepBlock> ShownBlocks => CreateBlocks(marksBounds: true);

    public string Caption => Captions.DescribeSweep(sweep, hasDifferences: true);

    public string LatexCaption => Captions.DescribeSweep(sweep, hasDifferences: false) + (sweep.Names.Count > 1 ? Captions.BoldBest : "");

    public string? MeasureLine => sweep.Measure.Title + (sweep.Measure.IsShare ? " in %" : "");

    public IEnumerable<string> Legend => [];

    // Only a time that differs between arms or settings is worth a row.
    private bool ShowsTime => sweep.Measure.Goal is null && sweep.Rows.Select(row => row.Seconds).OfType<double>().Distinct().Count() > 1;

    public IEnumerable<IEnumerable<string>> ListText(OtherMetrics others) =>
        [.. Blocks.SelectMany(block => TextOf(block.GroupByKind())), .. others.ListTables()];

    public IEnumerable<ShownTable> ListShown(bool isBrief) =>
        from block in (isBrief ? ListBriefBlocks() : ShownBlocks).Select(block => block.GroupByKind())
        let names = CreateColumn(block, row => row.IsDetail ? $"  {row.Name}" : row.Name)
        let values = block.Head[0].Cells.Select((_, i) => CreateColumn(block, row => row.Cells[i]) with { AlignsRight = true })
        select new ShownTable(block.Title, [names, .. values]);

    public string WriteMarkdown() => $"{string.Join("\n\n", Blocks.Select(MarkdownOf))}\n\n";

    /// <summary>It has one row for each arm and block.</summary>
    public string WriteLatex(OtherMetrics others)
    {
        var blocks = Blocks.Zip(sweep.Blocks, (block, values) => block with
        {
            Head = [block.Head[0]],
            Rows = [.. sweep.Names.Select(name => CreateLatexRow(name, values.Settings))],
        });
        return $"{SweepLatex.Preamble}\n{SweepLatex.Write(SweepLatex.FitToPage([.. blocks]))}";
    }

    public Drawing DrawFigure() => new SweepFigure(sweep).Draw();

    public Drawing? DrawCurves() => new SweepCurves(sweep).Draw();

    private static TableColumn CreateColumn(SweepBlock block, Func<SweepRow, string> selectCell) =>
        new(string.Join('\n', block.Head.Select(selectCell)), [.. block.Rows.Select(selectCell)]);

    // The cells without secondary rows, such as the recorded and the tuned values.
    private IEnumerable<SweepBlock> ListBriefBlocks()
    {
        var secondary = _fields.TunedKeys.Append(_fields.OtherModels).Concat(_fields.Costs.Select(_fields.CompareCost));
        HashSet<string> omitted = [.. secondary.Select(shown => shown.Title)];
        if (!sweep.Settings[0].Values.Keys.Any(key => Configuration.IsIn(key, "compression")))
            omitted.Add(Uploads);
        return ShownBlocks.Select(block => block with
        {
            Head = [block.Head[0]],
            Rows = [.. block.Rows.Where(row => !row.IsDetail || !omitted.Contains(row.Name))],
        });
    }

    // The cell of that setting says "baseline".
    private string DifferenceTitle =>
        sweep.Names.Count == 1 && sweep.Blocks.Count() > 1 && sweep.Baseline.Title.Length > MaxBaselineTitle
            ? "vs baseline"
            : $"vs {sweep.Baseline.Title}";

    private bool ShowsUploads(string name)
    {
        var bytes = sweep.Results.Where(result => result.Arm.Name == name).Select(result => result.Row.BytesUp).ToArray();
        return sweep.Measure.Goal is null && sweep.Results.All(result => result.Arm.Origin is not null)
            && ScoredSetting.AreUnequal(bytes.Max(), bytes.Min());
    }

    private SweepBlock[] CreateBlocks(bool marksBounds) =>
    [
        .. from block in sweep.Blocks
           let rows = sweep.Names.SelectMany(name => RowsOf(name, block.Settings, marksBounds))
           select new SweepBlock(block.Title, [.. HeadOf(block.Settings)], [.. rows])
           {
               KindRows = GroupByKind(block.Settings),
           },
    ];

    private IEnumerable<SweepRow> HeadOf(Setting[] settings) =>
    [
        new(settings[0].Names[0], Array.ConvertAll(settings, setting => setting.Labels[0])),
        .. SweepAxis.RecordedIn(sweep, settings).Select(recorded => new SweepRow(recorded.Title, recorded.Texts)),
    ];

    private IEnumerable<SweepRow> RowsOf(string name, Setting[] settings, bool marksBounds)
    {
        var hasTarget = sweep.Options.Target is not null;
        var target = _fields.Numbers.Target;
        var own = sweep.Results.Where(result => result.Arm.Name == name);
        var costs = _fields.Costs.Where(cost => own.Any(result => ScoredSetting.AreUnequal(_fields.FindRatio(result, cost.Budget), 1)));
        TableField?[] details =
        [
            sweep.Family == 0 || (sweep.Baseline.IsArm && name == sweep.Baseline.Name) ? null : new(DifferenceTitle, Difference),
            .. _fields.AtEqualCosts,
            _fields.OtherModels,
            .. costs.Select(_fields.CompareCost),
            ShowsUploads(name) ? new(Uploads, result => NumberFormat.Bytes(result.Row.BytesUp)) : null,
            ShowsTime ? new(Quantity.NameTime(sweep.HasRealTime), result => FormatTime(result.Row.Seconds)) : null,
            hasTarget ? new($"rounds to {target}", result => MarkBound(result, TableFields.FormatRoundsToTarget(result.Row))) : null,
            hasTarget ? new($"time to {target}", result => MarkBound(result, FormatTime(result.Row.SecondsToTarget))) : null,
            .. _fields.DerivedKeys,
            .. _fields.TunedKeys,
        ];
        SweepRow?[] rows = [CreateRow(name, Escapes.OneLine(name), settings, Result), .. details.OfType<TableField>().Select(Detail)];
        return rows.OfType<SweepRow>();

        string? MarkBound(ArmResult result, string? cell) => marksBounds && cell is not null ? result.Row.BoundSign + cell : cell;

        SweepRow? Detail(TableField shown) =>
            CreateRow(name, shown.Title, settings, shown.Format) is { } row ? row with { IsDetail = true } : null;
    }

    // Returns null for a detail without any cell. An arm to which the first key does not apply has its values only once.
    private SweepRow? CreateRow(string name, string title, Setting[] settings, Func<ArmResult, string?> format)
    {
        var cells = Array.ConvertAll(settings, setting => sweep.ResultOf(name, setting) is { } result ? format(result) : null);
        if (title != Escapes.OneLine(name) && cells.All(cell => cell is null))
            return null;
        var isRepeated = sweep.IsConstant(name) && cells.Distinct().Count() == 1;
        return new(title, [.. cells.Select((cell, i) => isRepeated && i > 0 ? "" : cell ?? NumberFormat.Missing)]);
    }

    private SweepRow CreateLatexRow(string name, Setting[] settings)
    {
        var results = Array.ConvertAll(settings, setting => sweep.ResultOf(name, setting));
        return new(Escapes.OneLine(name), [.. results.Select(result => result is null ? NumberFormat.Missing : MarkResult(result))])
        {
            Bold = [.. settings.Index().Where(setting => IsBest(setting.Item)).Select(setting => setting.Index)],
        };

        bool IsBest(Setting setting) =>
            TableFields.SelectBest([.. sweep.Names.Select(arm => sweep.ResultOf(arm, setting)).OfType<ArmResult>()])
                .Any(result => result.Arm.Name == name);
    }

    private string MarkResult(ArmResult result) => $"{Result(result)} {(result.Row.Obstacle is null ? result.Row.Mark : "?")}".TrimEnd();

    private static string? FormatTime(double? seconds) => seconds < double.PositiveInfinity ? NumberFormat.Duration(seconds, 3) : null;

    private string Result(ArmResult result) => result.Row switch
    {
        { Results: { } results } => _fields.Numbers.Summary(results),
        { Unusable: { } runs } => runs.ToString(),
        _ => NumberFormat.Missing,
    };

    private string? Difference(ArmResult result) => result.Row switch
    {
        { Obstacle: { } obstacle, Difference: { } untested } =>
            $"{_fields.Numbers.Signed(untested, withInterval: false)} ({obstacle.Reason})",
        { Verdict: "baseline" or "incomparable" or "same" } row => row.Wording,
        { Difference: { } difference } row =>
            $"{row.Mark} {FormatDifference(difference, withInterval: row.ShownInterval is not null)}".TrimStart(),
        _ => null,
    };

    private string FormatDifference(PairedDifference difference, bool withInterval) => withInterval && !sweep.Measure.IsGeometric
        ? $"{_fields.Numbers.Signed(difference.Mean)} [±{_fields.Numbers.Signed(difference.HalfWidth!.Value).TrimStart('+')}]"
        : _fields.Numbers.Signed(difference, withInterval);

    private static IEnumerable<IEnumerable<string>> TextOf(SweepBlock block)
    {
        SweepRow[] rows = [.. block.Head, .. block.Rows];
        var names = Array.ConvertAll(rows, row => row.IsDetail ? $"  {row.Name}" : row.Name);
        var (left, width) = (names.Max(name => name.Length), rows.Skip(1).Max(row => row.Cells.Max(cell => cell.Length)));
        int[] widths = [.. rows[0].MeasureCells().Select(length => Math.Max(width, length) + 2)];
        for (int start = 0, end = 1; start < widths.Length; start = end++)
        {
            while (end < widths.Length && left + widths[start..(end + 1)].Sum() <= TableText.TableWidth)
                end++;
            var part = block.SliceColumns(start, end - start);
            var cells = part.Head.Concat(part.Rows).Select(row => AlignCells(row, widths[start..end]));
            List<string> lines = [.. names.Zip(cells, (name, text) => (name.PadRight(left) + text).TrimEnd())];
            lines.Insert(block.Head.Count, new string('─', lines.Max(line => line.Length)));
            yield return block.Title == "" ? lines : lines.Prepend(block.Title);
        }
    }

    private static string AlignCells(SweepRow row, int[] widths) => string.Concat(row.ListSpans().Select(span =>
    {
        var width = widths.Skip(span.Start).Take(span.Count).Sum() - 2;
        if (span.Count == 1)
            return "  " + span.Text.PadLeft(width);
        return "  " + $" {span.Text} ".PadLeft(((width + span.Text.Length) / 2) + 1, '─').PadRight(width, '─');
    }));

    private static string MarkdownOf(SweepBlock block)
    {
        var lines = block.Head.Concat(block.Rows).Select(row =>
            $"| {(row.IsDetail ? "&emsp;" : "")}{string.Join(" | ", row.Cells.Prepend(row.Name).Select(Escapes.Markdown))} |").ToList();
        lines.Insert(1, $"|---|{string.Concat(block.Head[0].Cells.Select(_ => "--:|"))}");
        return (block.Title == "" ? "" : $"**{Escapes.Markdown(block.Title)}**\n\n") + string.Join('\n', lines);
    }

    // Narrow headings for a sweep over a section, such as the partition: a row of kinds, and a row of the options that differ within each
    // kind. A kind with one column keeps all its options. Returns null if no value has both a kind and options.
    private static SweepRow[]? GroupByKind(Setting[] settings)
    {
        var labels = Array.ConvertAll(settings, setting => SearchedKey.SplitLabel(setting.Values.Values.First()));
        if (labels.All(label => label.Options.Length == 0))
            return null;
        var byKind = labels.ToLookup(label => label.Kind, label => label.Options);
        var options = labels.Select(label => label.Options.Where(option => !IsShared(option, [.. byKind[label.Kind]])));
        return
        [
            new(settings[0].Names[0], [.. labels.Select(label => Escapes.OneLine(label.Kind))]) { IsSpanning = true },
            new("", [.. options.Select(own => Escapes.OneLine(string.Join(", ", own)))]),
        ];
    }

    private static bool IsShared(string option, string[][] columns) => columns.Length > 1 && columns.All(other => other.Contains(option));
}
