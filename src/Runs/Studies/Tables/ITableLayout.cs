namespace Starling.Runs.Studies.Tables;

/// <summary>A part of a table for a terminal.</summary>
/// <param name="Title">A line above it, or empty.</param>
internal sealed record ShownTable(string Title, IReadOnlyList<TableColumn> Columns);

/// <summary>How the results of a comparison are arranged: with a row for each arm, or in a sweep, with a column for each setting.</summary>
internal interface ITableLayout
{
    /// <summary>Explains the numbers.</summary>
    string Caption { get; }

    /// <summary>The same for the table in LaTeX, which may show less.</summary>
    string LatexCaption { get; }

    /// <summary>Names the measure if no heading does; otherwise null.</summary>
    string? MeasureLine { get; }

    /// <summary>Says what numbered arms stand for, in a terminal.</summary>
    IEnumerable<string> Legend { get; }

    /// <summary>Returns the lines of each table in table.txt.</summary>
    IEnumerable<IEnumerable<string>> ListText(OtherMetrics others);

    /// <param name="isBrief">Whether to leave out secondary rows and columns, so that it takes fewer lines.</param>
    IEnumerable<ShownTable> ListShown(bool isBrief);

    /// <summary>Returns the main table, followed by a blank line.</summary>
    string WriteMarkdown();

    /// <summary>Returns the tables for a paper. They need only the package booktabs.</summary>
    string WriteLatex(OtherMetrics others);

    /// <summary>Draws the figure, 178 mm wide.</summary>
    Drawing DrawFigure();

    /// <summary>Draws the learning curves, or returns null if the figure has them.</summary>
    Drawing? DrawCurves();
}
