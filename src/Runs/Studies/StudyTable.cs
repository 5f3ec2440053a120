namespace Starling.Reports.Studies;

/// <summary>The table of a study: for a terminal, for Markdown, for LaTeX and for a spreadsheet.</summary>
internal sealed class StudyTable
{
    private const int Width = 80;

    // A table that is wider than this loses its last columns, down to LeastColumns.
    private const int TableWidth = 88;
    private const int LeastColumns = 5;

    private readonly StudyNumbers _numbers;
    private readonly string[] _notes;
    private readonly string _caption;
    private readonly Column[] _columns;

    /// <summary>Makes the table of a comparison.</summary>
    /// <param name="comparison">The arms.</param>
    /// <param name="remarks">What else to know of them, a sentence each.</param>
    public StudyTable(ArmComparison comparison, params IReadOnlyList<string> remarks)
    {
        (Comparison, _numbers) = (comparison, new(comparison));
        var notes = new StudyNotes(comparison, _numbers);
        (_notes, _caption) = ([.. notes.All(), .. remarks], notes.Caption());
        var (baseline, several) = (comparison.Rows[0], comparison.Rows.Count > 1);
        Column?[] columns =
        [
            new("", IsText: true, row => row.Name),
            new(comparison.Measure.Title, IsText: false, Result),
            several ? new($"vs {baseline.Name}", IsText: false, Difference) : null,
            several ? new("", IsText: true, row => Wording(row.Verdict)) : null,
            comparison.Target is null ? null : new($"to {_numbers.Target}", IsText: false, Reached),
            baseline.Bytes is null || !several ? null : new("bytes", IsText: false, row => Times(row.Bytes, baseline.Bytes)),
            baseline.Gradients is null || !several ? null : new("grads", IsText: false, row => Times(row.Gradients, baseline.Gradients)),
        ];
        _columns = [.. columns.OfType<Column>()];
    }

    /// <summary>The arms.</summary>
    public ArmComparison Comparison { get; }

    /// <summary>Names of the columns.</summary>
    public IEnumerable<string> Headings => _columns.Select(column => column.Heading);

    /// <summary>The cells of a row.</summary>
    public IEnumerable<string> Cells(ArmRow row) => _columns.Select(column => column.Cell(row));

    /// <summary>What to know of the arms, a sentence each.</summary>
    public IReadOnlyList<string> Notes => _notes;

    /// <summary>What the numbers are.</summary>
    public string Caption => _caption;

    /// <summary>The table, its notes and its caption, as text for a terminal.</summary>
    public override string ToString()
    {
        var columns = _columns;
        while (columns.Length > LeastColumns && WidthsOf(columns).Sum(width => width + 2) - 2 > TableWidth)
            columns = columns[..^1];
        var widths = WidthsOf(columns);
        var head = Line(columns.Select(column => column.Heading));
        string[] rows = [.. Comparison.Rows.Select(row => Line(columns.Select(column => column.Cell(row))))];
        return string.Join('\n',
        [
            head, new string('─', rows.Append(head).Max(line => line.Length)), .. rows, "",
            .. _notes.SelectMany(note => Wrapped(note, "  ")), .. _notes.Length > 0 ? [""] : (string[])[], .. Wrapped(_caption, ""),
        ]) + "\n";

        string Line(IEnumerable<string> cells) => string.Join("  ", cells.Select((cell, i) =>
            columns[i].IsText ? cell.PadRight(widths[i]) : cell.PadLeft(widths[i]))).TrimEnd();
    }

    /// <summary>The same as a table of Markdown.</summary>
    public string Markdown()
    {
        var rows = Comparison.Rows.Select(row => _columns.Select(column => column.Cell(row)));
        var lines = rows.Prepend(_columns.Select(column => column.Heading))
            .Select(cells => $"| {string.Join(" | ", cells.Select(Escaped))} |").ToList();
        lines.Insert(1, $"|{string.Concat(_columns.Select(column => column.IsText ? "---|" : "--:|"))}");
        return $"{string.Join('\n', lines)}\n\n{string.Join(" \n", _notes.Append(_caption).Select(Escaped))}\n";
    }

    /// <summary>The same for a paper, with lines of booktabs; the best arm is bold where it is better than the baseline.</summary>
    public string Latex()
    {
        var best = Comparison.Rows.Where(row => row.Mean is not null).OrderBy(row => row.IsLoss ? row.Mean : -row.Mean).FirstOrDefault();
        Column[] columns = [.. _columns.Where(column => column.Heading is not ("" or "bytes" or "grads")).Prepend(_columns[0])];
        var rows = Comparison.Rows.Select(row => string.Join(" & ", columns.Select((column, i) =>
            i == 1 && row == best && row.Verdict == "better" ? $"\\textbf{{{Tex(column.Cell(row))}}}" : Tex(column.Cell(row)))));
        return $$"""
            % \usepackage{booktabs}
            \begin{tabular}{l{{new string('r', columns.Length - 1)}}}
            \toprule
            {{string.Join(" & ", columns.Select(column => Tex(column.Heading)))}} \\
            \midrule
            {{string.Join(" \\\\\n", rows)}} \\
            \bottomrule
            \end{tabular}
            {{string.Join('\n', _notes.Append(_caption).Select(note => $"% {note}"))}}

            """;
    }

    /// <summary>The same as numbers for a spreadsheet: results as shares, and no roundings.</summary>
    public string Csv()
    {
        var lines = Comparison.Rows.Select(row => string.Join(',',
        [
            Quoted(row.Name), $"{row.Seeds}", $"{row.Diverged}", Comparison.Measure.Column,
            Number(row.Mean), Number(row.Results is null ? null : row.Deviation),
            Number(row.Difference?.Mean), Number(row.Difference?.Low), Number(row.Difference?.High),
            Number(row.Difference?.HalfWidth is null ? null : 1 - row.Difference.Alpha), row.Verdict, Number(Comparison.Target),
            $"{row.Reached}", Number(double.IsFinite(row.RoundsToTarget) ? row.RoundsToTarget : null),
            Number(row.Bytes), Number(row.Gradients),
        ]));
        return string.Join('\n',
        [
            "arm,seeds,diverged,measure,result,deviation,difference,low,high,level,verdict,target,reached,rounds_to_target,bytes,gradients",
            .. lines,
        ]) + "\n";
    }

    /// <summary>A row for each run, with its result by each of three definitions.</summary>
    public string RunsCsv()
    {
        var lines =
            from arm in Comparison.Arms
            from run in Comparison.RunsOf(arm)
            select string.Join(',',
            [
                Quoted(arm.Name), $"{run.Seed}", run.Manifest.Status, Comparison.Measure.Column,
                .. Enum.GetValues<RunResultKind>().Select(kind => Number(Comparison.ResultOf(run, kind))),
            ]);
        return string.Join('\n', ["arm,seed,status,measure,last_quarter,last,best", .. lines]) + "\n";
    }

    /// <summary>A verdict as people read it. CSV and JSON keep the value <c>open</c>.</summary>
    public static string Wording(string verdict) => verdict == "open" ? "not significant" : verdict;

    private static string Number(double? number) => number?.ToString("0.##########", CultureInfo.InvariantCulture) ?? "";

    private static string Quoted(string text) =>
        text.IndexOfAny([',', '"', '\n', '\r']) < 0 ? text : $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    /// <summary>Escapes text for Markdown.</summary>
    public static string Escaped(string text) =>
        text.Replace("|", "\\|", StringComparison.Ordinal).Replace("<", "&lt;", StringComparison.Ordinal);

    /// <summary>Escapes text for LaTeX.</summary>
    public static string Tex(string text)
    {
        var tex = new StringBuilder();
        foreach (var letter in text)
        {
            tex.Append(letter switch
            {
                '\\' => "\\textbackslash{}",
                '~' => "\\textasciitilde{}",
                '^' => "\\textasciicircum{}",
                '&' or '%' or '$' or '#' or '_' or '{' or '}' => $"\\{letter}",
                '±' => "$\\pm$",
                '−' => "$-$",
                '×' => "$\\times$",
                '–' => "--",
                _ => $"{letter}",
            });
        }

        return tex.ToString();
    }

    private static string Times(double? spent, double? baseline) => spent is null || baseline is null or 0
        ? "–" : $"×{(spent.Value / baseline.Value).ToString("0.0", CultureInfo.InvariantCulture)}";

    private string Result(ArmRow row) => row.Mean is not { } mean ? "–"
        : row.Seeds == 1 ? _numbers.Text(mean)
        : $"{_numbers.Text(mean)} ± {_numbers.Text(row.Deviation)}";

    private string Difference(ArmRow row) => row.Diverged > 0 ? $"{row.Diverged} of {row.Seeds} diverged"
        : row.IsSame || row.Difference is null ? "" : _numbers.Signed(row.Difference);

    private static string Reached(ArmRow row) =>
        (double.IsFinite(row.RoundsToTarget) ? PageNumbers.Count(row.RoundsToTarget) : "–")
        + (row.Reached == row.Seeds ? "" : $" ({row.Reached}/{row.Seeds})");

    private int[] WidthsOf(Column[] columns) =>
        [.. columns.Select(column => Comparison.Rows.Select(column.Cell).Append(column.Heading).Max(cell => cell.Length))];

    private static IEnumerable<string> Wrapped(string text, string indent)
    {
        var line = "";
        foreach (var word in text.Split(' '))
        {
            if (line.Length > indent.Length && line.Length + 1 + word.Length > Width - 1)
            {
                yield return line;
                line = indent + word;
            }
            else
            {
                line = line == "" ? word : $"{line} {word}";
            }
        }

        yield return line;
    }

    private sealed record Column(string Heading, bool IsText, Func<ArmRow, string> Cell);
}
