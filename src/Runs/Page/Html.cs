using System.Net;

namespace Starling.Runs.Page;

/// <summary>Pieces of HTML from texts, which are escaped here and nowhere else.</summary>
internal static class Html
{
    /// <summary>Text with &lt;, &gt;, &amp; and quotes escaped.</summary>
    public static string Escape(string text) => WebUtility.HtmlEncode(text);

    public static string Section(string heading, string body) => $"<section>\n<h2>{Escape(heading)}</h2>\n{body}</section>\n";

    public static string Paragraph(string text) => $"<p>{Escape(text)}</p>\n";

    public static string ListFindings(IEnumerable<RunFinding> findings)
    {
        var items = findings.Select(finding => finding.Severity == Severities.Advice
            ? $"<li>{MarkCode(finding.Text)}</li>\n"
            : $"<li data-severity=\"{Escape(finding.Severity)}\">{MarkCode(finding.Text)}</li>\n");
        return $"<ul class=\"observations\">\n{string.Concat(items)}</ul>\n";
    }

    /// <summary>Large numbers side by side, each above its name.</summary>
    public static string Tiles(IEnumerable<(string Value, string Name)> tiles)
    {
        var inner = tiles.Select(tile => $"<div><b>{Escape(tile.Value)}</b><span>{Escape(tile.Name)}</span></div>\n");
        return $"<div class=\"tiles\">\n{string.Concat(inner)}</div>\n";
    }

    public static string Charts(IEnumerable<Chart> charts) =>
        $"<div class=\"charts\">\n{string.Concat(charts.Select(chart => Figure(ChartFigure.Draw(chart))))}</div>\n";

    public static string Facts(IEnumerable<(string Name, string Value)> facts)
    {
        var rows = facts.Select(fact => $"<tr><th scope=\"row\">{Escape(fact.Name)}</th><td>{Escape(fact.Value)}</td></tr>\n");
        return $"<table class=\"facts\">\n{string.Concat(rows)}</table>\n";
    }

    /// <summary>What is seen once somebody opens it.</summary>
    public static string Folded(string summary, string body) => $"<details><summary>{Escape(summary)}</summary>\n{body}</details>\n";

    /// <summary>A table of numbers, its first column a name.</summary>
    public static string Table(IEnumerable<string> head, IEnumerable<IEnumerable<string>> rows)
    {
        var html = new StringBuilder("<div class=\"wide\" tabindex=\"0\"><table class=\"numbers\">\n<thead><tr>");
        html.Append(string.Concat(head.Select(cell => $"<th scope=\"col\">{Escape(cell)}</th>"))).Append("</tr></thead>\n<tbody>\n");
        foreach (var row in rows)
            html.Append("<tr>").Append(string.Concat(row.Select(cell => $"<td>{Escape(cell)}</td>"))).Append("</tr>\n");
        return html.Append("</tbody></table></div>\n").ToString();
    }

    private static string Figure(Drawing drawing) => $"<figure>{SvgDrawing.Inline(drawing)}</figure>\n";

    // Messages put commands between backticks.
    private static string MarkCode(string text) =>
        string.Concat(text.Split('`').Select((part, i) => i % 2 == 0 ? Escape(part) : $"<code>{Escape(part)}</code>"));
}
