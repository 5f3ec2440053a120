namespace Starling.Runs.Drawings;

/// <summary>Maps values to positions in a frame, and draws the axes around it.</summary>
internal sealed record Plot(Box Frame, Axis X, Axis Y)
{
    /// <summary>The space that the horizontal axis needs below the frame.</summary>
    public const double BottomMargin = 30;

    private static readonly Pen _axis = new(Palette.Axis, 0.6), _grid = new(Palette.Grid, 0.6);

    public double XAt(double value) => Frame.X + (Frame.Width * X.Position(value));

    public double YAt(double value) => Frame.Bottom - (Frame.Height * Y.Position(value));

    public Point At(double x, double y) => new(XAt(x), YAt(y));

    /// <summary>A line across the frame at a value of the horizontal axis.</summary>
    public Line VerticalLine(double value, Pen pen) => new(pen, new(XAt(value), Frame.Bottom), new(XAt(value), Frame.Y));

    public IEnumerable<Shape> DrawXAxis(bool grid = false)
    {
        foreach (var (value, text) in X.Ticks)
        {
            if (grid)
                yield return VerticalLine(value, _grid);
            yield return new Line(_axis, new(XAt(value), Frame.Bottom), new(XAt(value), Frame.Bottom + 3));
            yield return new Label(XAt(value), Frame.Bottom + 12, text, Anchor.Middle);
        }

        yield return new Line(_axis, new(Frame.X, Frame.Bottom), new(Frame.Right, Frame.Bottom));
        yield return new Label(Frame.X + (Frame.Width / 2), Frame.Bottom + 24, X.Caption, Anchor.Middle);
    }

    /// <summary>Draws the vertical axis. Its caption needs 48 points to the left of the frame, unless it is empty.</summary>
    public IEnumerable<Shape> DrawYAxis(bool grid = true)
    {
        foreach (var (value, text) in Y.Ticks)
        {
            if (grid)
                yield return new Line(_grid, new(Frame.X, YAt(value)), new(Frame.Right, YAt(value)));
            yield return new Label(Frame.X - 4, YAt(value) + Legend.Baseline, text, Anchor.End);
        }

        yield return new Label(Frame.X - 40, Frame.Y + (Frame.Height / 2), Y.Caption, Anchor.Middle) { IsVertical = true };
    }
}
