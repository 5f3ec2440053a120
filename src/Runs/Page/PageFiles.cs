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
        "link.js", "requests.js", .. _drawing, "filter.js", "studies.js", "columns.js", "rows.js", "list.js", "comparison.js", "sites.js",
        "control.js", "editor.js", "details.js", "runs.js",
    ]);

    /// <summary>The scripts of report.html, each on a new line, in UTF-8: as text, their copies take a megabyte of every run.</summary>
    public static ReadOnlySpan<byte> ReportScript => Read(["link.js", .. _drawing, "report.js"]);

    /// <summary>The styles of both.</summary>
    public static string Style => Join("uPlot.min.css", "page.css");

    /// <summary>The styles of the dashboard, which adds its layout to <see cref="Style"/>.</summary>
    public static string DashboardStyle => $"{Style}\n{Join("dashboard.css")}";

    /// <summary>The licence of uPlot.</summary>
    public static string Licence => Join("uPlot.LICENSE.txt");

    private static string Join(params string[] names) => Encoding.UTF8.GetString(Read(names)[1..]);

    // One style of line ends: browsers hash a script after they have replaced the others.
    private static ReadOnlySpan<byte> Read(string[] names)
    {
        var files = Array.ConvertAll(names, name => _assembly.GetManifestResourceStream(Prefix + name)!);
        var all = new MemoryStream(files.Sum(file => 1 + (int)file.Length));
        foreach (var file in files)
        {
            all.WriteByte((byte)'\n');
            file.CopyTo(all);
            file.Dispose();
        }

        var bytes = all.GetBuffer().AsSpan(0, (int)all.Length);
        return bytes.Contains((byte)'\r') ? Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(bytes).ReplaceLineEndings("\n")) : bytes;
    }
}
