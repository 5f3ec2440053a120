namespace Starling.Runs.Studies.Tables;

/// <summary>The tables below a study's comparison: the requested test metrics, and each site's result. They get no verdicts.</summary>
internal sealed class OtherMetrics
{
    private const int Width = 79;
    private const int MaxSites = 30;

    private readonly List<List<string[]>> _tables = [];

    public OtherMetrics(IReadOnlyList<ArmResult> results)
    {
        if (results.Count == 0)
            return;
        var runs = results.SelectMany(result => result.Arm.Runs).ToArray();
        var compared = results[0].Row.Measure.Metric;
        var others = Measure.SelectRequested(runs.SelectMany(run => run.Evaluated).Distinct())
            .Where(one => one.Column != compared.Column && one.OfNodes != compared);
        AddTable("other metrics", others.Select(measure =>
            CreateColumn(measure.Title, result => FormatCell(result.Comparison.ScoreOther(result.Arm, measure), measure))));

        var sites = runs.SelectMany(run => run.Manifest.Sites ?? []).Where(site => site.Metrics.Count > 0).DistinctBy(site => site.Client);
        if (SiteScores.IsFromSites(compared, runs[0]) && sites.Count() <= MaxSites)
        {
            AddTable($"final {compared.Title} by site", sites.OrderBy(site => site.Client).Select(site => CreateColumn(
                site.Data[^1].Name ?? $"client {site.Client}", result => FormatCell(SiteScores.ListFinal(result, site.Client), compared))));
        }

        string[] CreateColumn(string title, Func<ArmResult, string> cell) =>
            [.. results.Select(cell).Prepend(title).Select(Escapes.OneLine)];

        void AddTable(string title, IEnumerable<string[]> columns) =>
            _tables.Add([CreateColumn(title, result => result.Arm.Setting.Qualify(result.Arm.Name)), .. columns]);
    }

    /// <summary>Each table as a list of columns with their headings. The first column names the arms.</summary>
    public IEnumerable<List<string[]>> Tables => _tables.Where(columns => columns.Count > 1);

    /// <summary>The table of the sites' results, if there is one.</summary>
    public IEnumerable<List<string[]>> SiteTables => Tables.Where(columns => columns != _tables[0]);

    /// <summary>Returns the lines of as many tables as it takes to fit a terminal. There may be none.</summary>
    public IEnumerable<IEnumerable<string>> ListTables()
    {
        foreach (var table in _tables.SelectMany(SplitToFit))
        {
            var lines = TextLayout.Align([.. Transpose(table)], column => column > 0);
            yield return [lines[0], new string('─', lines.Max(line => line.Length)), .. lines[1..]];
        }
    }

    /// <summary>Returns the tables, each followed by a blank line.</summary>
    public string WriteMarkdown() => string.Concat(Tables.Select(WriteMarkdown));

    /// <summary>Puts the tables below the main one. Together they are one box, so that a paper can scale them with \resizebox.</summary>
    public string StackLatex(string main)
    {
        if (!Tables.Any())
            return $"{SweepLatex.Preamble}\n{main}";
        var tables = string.Join(" \\\\ \\addlinespace[1em]\n", Tables.Select(WriteLatex).Prepend(main));
        return string.Join('\n', SweepLatex.Preamble, @"\begin{tabular}{@{}c@{}}", tables, @"\end{tabular}");
    }

    private static string WriteLatex(List<string[]> columns)
    {
        SweepRow[] rows = [.. Transpose(columns).Select(cells => new SweepRow(cells[0], cells[1..]))];
        var blocks = SweepLatex.FitToPage([new("", rows[..1], rows[1..])]);
        return SweepLatex.Write(blocks);
    }

    private static string WriteMarkdown(List<string[]> columns)
    {
        var lines = Transpose(columns).Select(cells => $"| {string.Join(" | ", cells.Select(Escapes.Markdown))} |").ToList();
        lines.Insert(1, $"|---|{string.Concat(Enumerable.Repeat("--:|", columns.Count - 1))}");
        return $"{string.Join('\n', lines)}\n\n";
    }

    private static List<List<string[]>> SplitToFit(List<string[]> columns)
    {
        var tables = new List<List<string[]>>();
        foreach (var column in columns.Skip(1))
        {
            if (tables.Count == 0 || tables[^1].Append(column).Sum(cells => cells.Max(cell => cell.Length) + 2) - 2 > Width)
                tables.Add([columns[0]]);
            tables[^1].Add(column);
        }

        return tables;
    }

    private static IEnumerable<string[]> Transpose(List<string[]> columns) =>
        Enumerable.Range(0, columns[0].Length).Select(row => columns.Select(cells => cells[row]).ToArray());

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
