namespace Starling.Runs.Drawings;

/// <summary>
/// A static figure, which <see cref="SvgDrawing"/> or <see cref="PdfDrawing"/> writes to a file. Lengths are in points from the upper left
/// corner, colours come from <see cref="Palette"/>, and later shapes cover earlier ones.
/// </summary>
internal sealed record Drawing(double Width, double Height, IReadOnlyList<Shape> Shapes)
{
    public const double FontSize = 8;

    /// <summary>The length of a screen pixel. Text is 12 pixels high on a screen.</summary>
    public const double Pixel = FontSize / 12;

    /// <summary>A description for screen readers, or null.</summary>
    public string? Title { get; init; }

    /// <summary>Arranges panels of equal width in rows.</summary>
    public static Drawing Grid(IEnumerable<Drawing> panels, int columns)
    {
        const double margin = 8;
        var (groups, width, y) = (new List<Shape>(), 2 * margin, margin);
        foreach (var row in panels.Chunk(columns))
        {
            var step = row[0].Width + margin;
            for (var i = 0; i < row.Length; i++)
                groups.Add(new Group(row[i].Shapes) { Offset = new(margin + (i * step), y) });
            (width, y) = (Math.Max(width, margin + (row.Length * step)), y + row.Max(panel => panel.Height) + margin);
        }

        return new(width, y, groups);
    }
}

internal readonly record struct Point(double X, double Y);

/// <summary>A rectangle, given by its upper left corner and its size.</summary>
internal readonly record struct Box(double X, double Y, double Width, double Height)
{
    public double Right => X + Width;

    public double Bottom => Y + Height;
}

/// <summary>The style of a line. <paramref name="Dashes"/> alternates the lengths of dashes and gaps, and is empty if solid.</summary>
internal sealed record Pen(string Colour, double Thickness, params double[] Dashes);

internal abstract record Shape;

/// <summary>A line through at least two points.</summary>
internal sealed record Line(Pen Pen, params Point[] Points) : Shape;

/// <summary>A filled polygon.</summary>
internal sealed record Area(Point[] Points, string Colour, double Opacity) : Shape;

/// <summary>Filled rectangles of one colour, such as the bars of a histogram.</summary>
internal sealed record Boxes(Box[] Items, string Colour, double Opacity = 1) : Shape;

/// <summary>A filled circle.</summary>
internal sealed record Dot(Point Centre, double Radius, string Colour) : Shape;

/// <summary>One line of literal text. <paramref name="Anchor"/> says which point of its baseline is at the position.</summary>
internal sealed record Label(double X, double Y, string Text, Anchor Anchor = Anchor.Start, string Colour = Palette.Ink) : Shape
{
    public bool IsTitle { get; init; }

    /// <summary>Whether the text reads upwards.</summary>
    public bool IsVertical { get; init; }
}

/// <summary>Shapes that are moved, clipped or named together.</summary>
internal sealed record Group(IReadOnlyList<Shape> Shapes) : Shape
{
    public Point Offset { get; init; }

    /// <summary>The visible region, in the coordinates of the shapes; null shows everything.</summary>
    public Box? Clip { get; init; }

    /// <summary>The tooltip in a browser, or null.</summary>
    public string? Title { get; init; }
}

internal enum Anchor { Start, Middle, End }
