namespace Starling.Runs.Drawings;

/// <summary>Lays out long labels below a horizontal axis, so that each is centred on its tick and touches no other.</summary>
internal static class TickLabels
{
    public const double LineHeight = 10;

    private const double Gap = 4, Overhang = 4, MaxVerticalLength = 160;
    private const int MaxLines = 5;

    /// <summary>Whether all labels fit side by side on an axis of a width, once they are wrapped.</summary>
    public static bool FitSideBySide(Axis axis, double width) => Arrange(axis, width) is not null;

    /// <summary>Adds the labels and the caption of a plot's horizontal axis, and returns their lower edge.</summary>
    public static double Draw(List<Shape> shapes, Plot plot)
    {
        var frame = plot.Frame;
        var height = Arrange(plot.X, frame.Width) is { } labels ? DrawHorizontal(shapes, frame, labels) : DrawVertical(shapes, plot);
        var y = frame.Bottom + 4 + height;
        foreach (var line in Wrap(plot.X.Caption, frame.Width))
        {
            y += LineHeight;
            shapes.Add(new Label(frame.X + (frame.Width / 2), y, FigureFont.Shorten(line, frame.Width), Anchor.Middle));
        }

        return y + 2;
    }

    /// <summary>Breaks text at its line breaks, and after spaces and slashes where it exceeds a width. A long word stays whole.</summary>
    public static List<string> Wrap(string text, double width)
    {
        var lines = new List<string>();
        foreach (var paragraph in Names.Composed(text).Split('\n'))
        {
            lines.Add("");
            var words = paragraph.Replace(" ", " \n", StringComparison.Ordinal).Replace("/", "/\n", StringComparison.Ordinal).Split('\n');
            foreach (var word in words)
            {
                if (lines[^1] != "" && FigureFont.WidthOf((lines[^1] + word).TrimEnd()) > width)
                    lines.Add("");
                lines[^1] += word;
            }
        }

        return lines.ConvertAll(line => line.TrimEnd());
    }

    private static List<(double X, List<string> Lines)>? Arrange(Axis axis, double width)
    {
        Tick[] ticks = [.. axis.Ticks.OrderBy(tick => tick.Value)];

        // The mirror images of the outer ticks keep their labels within the frame.
        var inner = Array.ConvertAll(ticks, tick => width * axis.Position(tick.Value));
        double[] x = [-inner[0] - (3 * Overhang), .. inner, (2 * width) - inner[^1] + (3 * Overhang)];
        var labels = new List<(double, List<string>)>();
        for (var i = 1; i <= ticks.Length; i++)
        {
            var space = Math.Min(x[i] - x[i - 1], x[i + 1] - x[i]) - Gap;
            var lines = Wrap(ticks[i - 1].Text, space);
            if (lines.Count > MaxLines || lines.Max(FigureFont.WidthOf) > space)
                return null;
            labels.Add((x[i], lines));
        }

        return labels;
    }

    private static double DrawHorizontal(List<Shape> shapes, Box frame, List<(double X, List<string> Lines)> labels)
    {
        foreach (var (x, lines) in labels)
            shapes.AddRange(lines.Select((line, i) => new Label(frame.X + x, frame.Bottom + 12 + (i * LineHeight), line, Anchor.Middle)));
        return LineHeight * labels.Max(label => label.Lines.Count);
    }

    // Labels are thinned out only if the ticks are closer than the height of a letter.
    private static double DrawVertical(List<Shape> shapes, Plot plot)
    {
        var step = (int)Math.Ceiling(plot.X.Ticks.Count * Drawing.FontSize / plot.Frame.Width);
        var height = 0.0;
        foreach (var tick in plot.X.Ticks.OrderBy(tick => tick.Value).Where((_, i) => i % step == 0))
        {
            var text = FigureFont.Shorten(Names.Composed(tick.Text.Replace('\n', ' ')), MaxVerticalLength);
            shapes.Add(new Label(plot.XAt(tick.Value) + Legend.Baseline, plot.Frame.Bottom + 5, text, Anchor.End) { IsVertical = true });
            height = Math.Max(height, FigureFont.WidthOf(text) + 2);
        }

        return height;
    }
}
