namespace Starling.Runs.Drawings;

/// <summary>Draws the names of series, each after a sample of its line.</summary>
internal static class Legend
{
    /// <summary>The distance from the middle of a line of text to its baseline.</summary>
    public const double Baseline = 0.35 * Drawing.FontSize;

    /// <summary>The distance from the start of an entry to its name.</summary>
    public const double Indent = 20;

    // Every run draws a legend, and measuring its text would load the PDF library, so widths are estimated.
    private const double CharacterWidth = 0.55 * Drawing.FontSize, RowHeight = 12, Gap = 12;

    /// <summary>Draws one entry, centred on the height <paramref name="y"/>.</summary>
    public static Shape[] Entry(double x, double y, string name, Pen pen) =>
        [new Line(pen, new(x, y), new(x + Indent - 4, y)), new Label(x + Indent, y + Baseline, name)];

    /// <summary>Lays entries out in rows. Even an empty legend takes one row, so that neighbouring charts line up.</summary>
    public static (IReadOnlyList<Shape> Shapes, double Bottom) Rows(
        IEnumerable<(string Name, Pen Pen)> entries, double left, double top, double width)
    {
        var (shapes, x) = (new List<Shape>(), 0.0);
        foreach (var (name, pen) in entries)
        {
            var needed = Indent + (CharacterWidth * name.Length);
            if (x > 0 && x + needed > width)
                (x, top) = (0, top + RowHeight);
            shapes.AddRange(Entry(left + x, top + (RowHeight / 2), name, pen));
            x += needed + Gap;
        }

        return (shapes, top + RowHeight);
    }
}
