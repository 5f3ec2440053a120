namespace Starling.Runs.Studies.Tables;

/// <summary>The tables below a study's comparison: the requested test metrics, and each site's result. They get no verdicts.</summary>
internal sealed class OtherMetrics
{
    private const int MaxSites = 30;

    private readonly List<List<TableColumn>> _tables = [];

    public OtherMetrics(IReadOnlyList<ArmResult> results)
    {
        var runs = results.SelectMany(result => result.Arm.Runs).ToArray();
        var compared = results[0].Row.Measure.Metric;
        var others = Measure.SelectRequested([.. runs.SelectMany(run => run.Evaluated).Distinct()])
            .Where(one => one.OfNodes != compared).Select(one => ScoredMeasure.Choose(runs, one)!).Distinct()
            .Where(one => one.Column != compared.Column);
        AddTable("other metrics", others.Select(measure =>
            CreateColumn(measure.Title, result => FormatCell(result.Scores.ScoreOther(result.Arm, measure), measure))));

        var sites = runs.SelectMany(run => run.Manifest.Sites ?? []).Where(site => site.Metrics.Count > 0).DistinctBy(site => site.Client);
        if (SiteScores.IsFromSites(compared, runs[0]) && sites.Count() <= MaxSites)
        {
            AddTable($"final {compared.Title} by site", sites.OrderBy(site => site.Client).Select(site => CreateColumn(
                site.Data[^1].Name ?? $"client {site.Client}", result => FormatCell(SiteScores.ListFinal(result, site.Client), compared))));
        }

        TableColumn CreateColumn(string title, Func<ArmResult, string> cell, bool alignsRight = true) =>
            new(Escapes.OneLine(title), [.. results.Select(cell).Select(Escapes.OneLine)]) { AlignsRight = alignsRight };

        void AddTable(string title, IEnumerable<TableColumn> columns) =>
            _tables.Add([CreateColumn(title, result => result.Arm.Setting.Qualify(result.Arm.Name), alignsRight: false), .. columns]);
    }

    /// <summary>Each table as a list of columns. The first column names the arms.</summary>
    public IEnumerable<List<TableColumn>> Tables => _tables.Where(columns => columns.Count > 1);

    /// <summary>The table of the sites' results, if there is one.</summary>
    public IEnumerable<List<TableColumn>> SiteTables => Tables.Where(columns => columns != _tables[0]);

    /// <summary>Returns the lines of as many tables as it takes to fit a terminal. There may be none.</summary>
    public IEnumerable<IEnumerable<string>> ListTables() => _tables.SelectMany(table => TableText.SplitToFit(table, TableText.ProseWidth));

    /// <summary>Returns the tables, each followed by a blank line.</summary>
    public string WriteMarkdown() => string.Concat(Tables.Select(TableText.WriteMarkdown));

    /// <summary>Puts the tables below the main one. Together they are one box, so that a paper can scale them with \resizebox.</summary>
    public string StackLatex(string main)
    {
        if (!Tables.Any())
            return $"{SweepLatex.Preamble}\n{main}";
        var tables = string.Join(" \\\\ \\addlinespace[1em]\n", Tables.Select(WriteLatex).Prepend(main));
        return string.Join('\n', SweepLatex.Preamble, @"\begin{tabular}{@{}c@{}}", tables, @"\end{tabular}");
    }

    private static string WriteLatex(List<TableColumn> columns)
    {
        SweepRow[] rows = [.. TableText.ListRows(columns).Select(cells => new SweepRow(cells[0], cells[1..]))];
        var blocks = SweepLatex.FitToPage([new("", rows[..1], rows[1..])]);
        return SweepLatex.Write(blocks);
    }

    private static string FormatCell(double[]? values, Measure measure)
    {
        if (values is null)
            return NumberFormat.Missing;
        if (measure.IsGeometric)
            return StudyNumbers.SummariseGeometric(measure, values);
        return Format(values.Average(), 4) + (values.Length > 1 ? $" ± {Format(PairedDifference.DeviationOf(values), 2)}" : "");

        string Format(double value, int digits) =>
            measure.IsShare ? NumberFormat.Fixed(100 * value, 1) : NumberFormat.Number(value, digits);
    }
}
