namespace Starling.Runs.Charts;

/// <summary>Draws charts, each with its title, legend, axes and curves.</summary>
internal static class ChartFigure
{
    private const double Width = 374, Left = 40, PlotWidth = 322, PlotHeight = 146;

    // The points of all curves are limited too, so that a figure of fifty runs stays small.
    private const int MaxCurvePoints = 1000, MaxChartPoints = 4000, MaxMarkers = 25;

    /// <summary>Writes an SVG file with two charts in each row.</summary>
    public static void WriteSvg(string path, IEnumerable<Chart> charts) =>
        AtomicFile.Write(path, SvgDrawing.ForScreen(Drawing.Grid(charts.Select(Draw), columns: 2)));

    public static Drawing Draw(Chart chart)
    {
        var points = chart.Curves.SelectMany(curve => curve.Points);
        var (x, y) = (Axis.Fit(chart.X, points.Select(p => p.X), tight: true), Axis.Fit(chart.Y, points.Select(p => p.Y)));
        int[] drawn = [.. Enumerable.Range(0, chart.Curves.Count).Where(i => chart.Curves[i].Points.Count > 0)];
        var named = chart.Curves.Count > 1 ? drawn : [];
        var (legend, top) = Legend.Rows(named.Select(i => (chart.Curves[i].Name, PenFor(chart, i))), Left, 20, PlotWidth);
        var plot = new Plot(new(Left, top + 6, PlotWidth, PlotHeight), x, y with { Caption = "" });
        return new(Width, plot.Frame.Bottom + Plot.BottomMargin,
        [
            new Label(Left, 13, y.Caption == "" ? chart.Title : $"{chart.Title} ({y.Caption})") { IsTitle = true },
            .. legend, .. plot.DrawYAxis(), .. plot.DrawXAxis(), .. drawn.Select(i => DrawCurve(chart, i, plot)),
        ]);
    }

    private static Group DrawCurve(Chart chart, int index, Plot plot)
    {
        var (curve, pen) = (chart.Curves[index], PenFor(chart, index));
        var limit = Math.Clamp(MaxChartPoints / chart.Curves.Count, 50, MaxCurvePoints);
        Point[] points = [.. curve.Downsample(limit).Select(p => plot.At(p.X, p.Y))];
        var markers = (points.Length <= MaxMarkers ? points : []).Select(point => new Dot(point, 1.6, pen.Colour));
        return new([.. points.Length > 1 ? [new Line(pen, points)] : (Shape[])[], .. markers]) { Title = curve.Name };
    }

    // When the colours repeat, the dash pattern changes.
    private static Pen PenFor(Chart chart, int index) =>
        Palette.Curve(index, Math.Max(index / Palette.Colours, chart.Curves[index].Dashed ? 1 : 0));
}
