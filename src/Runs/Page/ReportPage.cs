namespace Starling.Runs.Page;

/// <summary>
/// A page in one file that needs nothing else: report.html and comparison.html. Its script draws the same curves and views as
/// <c>starling page</c>, of data that the file holds; without scripts there are pictures. Only this script and this style are allowed, each
/// by its hash.
/// </summary>
/// <param name="Title">Heading and title.</param>
/// <param name="Subtitle">Text below it.</param>
/// <param name="Runs">What the script draws.</param>
internal sealed record ReportPage(string Title, string Subtitle, IReadOnlyList<ReportedRun> Runs)
{
    private const string Details = """<section class="one-run"><h2>Clients, links and times</h2><div id="run"></div></section>""";

    /// <summary>Which of several experiments is better; null where nobody can say.</summary>
    public ComparedArms? Comparison { get; init; }

    /// <summary>HTML above the curves.</summary>
    public string Above { get; init; } = "";

    /// <summary>HTML in place of the curves and views where no script runs.</summary>
    public string Static { get; init; } = "";

    /// <summary>HTML below the curves.</summary>
    public string Below { get; init; } = "";

    /// <summary>Writes the file, whole or not at all.</summary>
    public void Write(string path)
    {
        var isOne = Runs.Count == 1;
        var script = PageFiles.ReportScript;
        var style = $"\n{PageFiles.Style}\n{SvgDrawing.Css}\n";
        var images = Comparison?.Sweep is null ? "" : "; img-src data:";
        using var file = new AtomicFile(path);
        using (var html = new StreamWriter(file.Stream, leaveOpen: true))
        {
            html.Write(
                $"""
                <!doctype html>
                <html lang="en">
                <head>
                <meta charset="utf-8"/>
                <meta name="viewport" content="width=device-width, initial-scale=1"/>
                <meta name="color-scheme" content="light dark"/>
                <meta http-equiv="Content-Security-Policy"
                content="default-src 'none'; script-src {Hash(script)}; style-src {Hash(Encoding.UTF8.GetBytes(style))}{images}"/>
                <title>{Html.Escape(Title)}</title>
                <style>
                """);
            html.Write(style);
            html.Write(
                $"""
                </style>
                </head>
                <body>
                <main>
                <header><h1>{Html.Escape(Title)}</h1><p>{Html.Escape(Subtitle)}</p></header>
                {Above}<div id="drawn" hidden="">
                {(isOne ? "" : "<div id=\"compared\" hidden=\"\"></div>")}
                <section><h2>Curves</h2><div id="curves"></div></section>
                {(isOne ? Details : "")}
                </div>
                <div id="static">
                {Static}</div>
                {Below}</main>
                <script type="application/json" id="data">
                """);
            html.Flush();
            file.Stream.Write(ViewsJson.BytesOf(CreateData()));
            file.Stream.Write("</script>\n<script>"u8);
            file.Stream.Write(script);
            html.Write("</script>\n</body>\n</html>\n");
        }

        file.Commit();
    }

    private ReportData CreateData()
    {
        var keys = ComparedKeys.From(Runs.Select(one => one.Run));
        var rows = ListedRow.Create(Runs.Select(one => one.Run), keys);
        var complete = rows.ToDictionary(row => row.Key, row => Runs
            .Where(one => one.Run.State == "complete" && row.Value.Counted.Contains(one.Run.Id))
            .ToDictionary(one => one.Run.Seed, one => one.Curves));

        // The more runs there are, the fewer points each keeps, so that the file stays small.
        var means = complete.Where(row => row.Value.Count > 1)
            .ToDictionary(row => row.Key, row => SeedCurves.From(row.Value, null, Runs.Count));
        if (complete.Values.ToArray() is [var first, var second])
            means["difference"] = SeedCurves.From(second, first, Runs.Count);
        var thinned = Runs.Select(one => one with { Curves = one.Curves.Thin(Math.Clamp(600 / Runs.Count, 30, RunCurves.Stretches)) });
        return new([.. thinned], keys, rows, means, Comparison);
    }

    private static string Hash(ReadOnlySpan<byte> text) => $"'sha256-{Convert.ToBase64String(SHA256.HashData(text))}'";
}

/// <summary>What the script of a report reads.</summary>
/// <param name="Runs">The runs.</param>
/// <param name="Keys">Their experiments.</param>
/// <param name="Rows">The name and the counted runs of each group.</param>
/// <param name="Means">The mean curves of each group with several seeds, and of two groups, the second minus the first.</param>
/// <param name="Comparison">Which of them is better, or null.</param>
internal sealed record ReportData(
    IReadOnlyList<ReportedRun> Runs, ComparedKeys Keys, Dictionary<string, ListedRow> Rows, Dictionary<string, SeedCurves> Means,
    ComparedArms? Comparison);

/// <summary>A run in a report.</summary>
/// <param name="Run">Its names and state.</param>
/// <param name="Curves">Its rounds.</param>
/// <param name="Views">Its clients, links and times; null where it is one of several.</param>
internal sealed record ReportedRun(ListedRun Run, RunCurves Curves, RunViews? Views);
