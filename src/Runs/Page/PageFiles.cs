using System.Reflection;

namespace Starling.Runs.Page;

/// <summary>
/// The scripts and styles that show runs in a browser, on the page and in report.html. They are part of this assembly, and read anew at
/// every call.
/// </summary>
internal static class PageFiles
{
    private const string Prefix = "page/";

    private static readonly Assembly _assembly = typeof(PageFiles).Assembly;

    private static readonly string[] _drawing =
    [
        "uPlot.iife.min.js", "text.js", "marks.js", "scales.js", "lines.js", "seeds.js", "experiments.js", "numbers.js", "chart.js",
        "drawing.js", "save.js", "legend.js", "curves.js", "sweep.js", "verdict.js", "heatmap.js", "clients.js", "client-table.js",
        "layout.js", "graph.js", "hierarchy.js", "timeline.js", "traffic.js", "views.js",
    ];

    /// <summary>The page.</summary>
    public static string Index => Join("index.html");

    /// <summary>Its scripts, one after another: a browser gets one file sooner than several.</summary>
    public static string Script => Join(
    [
        "link.js", "requests.js", .. _drawing, "filter.js", "studies.js", "columns.js", "rows.js", "results.js", "list.js",
        "comparison.js", "sites.js", "control.js", "editor.js", "details.js", "runs.js",
    ]);

    /// <summary>The scripts of report.html, each on a new line, in UTF-8.</summary>
    public static ReadOnlySpan<byte> ReportScript => Encoding.UTF8.GetBytes("\n" + Join(["link.js", .. _drawing, "report.js"]));

    /// <summary>The styles of both.</summary>
    public static string Style => Join("uPlot.min.css", "page.css");

    /// <summary>The styles of the dashboard, which adds its layout to <see cref="Style"/>.</summary>
    public static string DashboardStyle => $"{Style}\n{Join("dashboard.css")}";

    /// <summary>The licence of uPlot.</summary>
    public static string Licence => Join("uPlot.LICENSE.txt");

    // One style of line ends: browsers hash a script after they have replaced the others.
    private static string Join(params string[] names) =>
        string.Join('\n', names.Select(name => _assembly.ReadText(Prefix + name))).Replace("\r\n", "\n", StringComparison.Ordinal);
}
