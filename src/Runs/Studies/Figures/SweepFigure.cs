namespace Starling.Runs.Studies.Figures;

/// <summary>
/// The figure of a sweep, 178 mm wide for a two-column paper. The left panel shows each arm's mean against the varied key, and the right
/// panel its difference from the baseline. Each value of a second key has its own row of panels, with the same vertical scales.
/// If the labels need the whole width, the panels are stacked.
/// </summary>
internal sealed class SweepFigure(SweepComparison sweep)
{
    private const double Width = 505, Left = 50, ColumnStep = 254, HalfWidth = 196, FullWidth = HalfWidth + ColumnStep, PanelHeight = 140;
    private const double MaxNameWidth = 200, MaxOffset = 3, Cap = 2;

    public Drawing Draw()
    {
        var (shapes, top) = DrawLegend();
        var title = sweep.Measure.Heading;
        var (width, isEven) = ChooseLayout();
        Panel[][] rows = [.. ListPanels(title).Chunk(width == FullWidth ? 1 : 2)];
        foreach (var (block, settings) in sweep.Blocks)
        {
            if (block != "")
                shapes.Add(new Label(Width / 2, top += 14, Shorten(block, Width), Anchor.Middle) { IsTitle = true });
            var x = SweepAxis.For(sweep, settings, isEven);
            foreach (var row in rows)
                top = DrawRow(shapes, row, new(Left, top, width, PanelHeight), x, settings);
        }

        return new(Width, top + 4, shapes) { Title = $"{title} against {string.Join(" and ", sweep.Settings[0].Values.Keys)}" };
    }

    private (double Width, bool IsEven) ChooseLayout()
    {
        (double Width, bool IsEven)[] preferred = [(HalfWidth, false), (HalfWidth, true), (FullWidth, false)];
        return preferred.FirstOrDefault(layout => Fits(layout.Width, layout.IsEven), (Width: FullWidth, IsEven: true));

        bool Fits(double width, bool isEven) =>
            sweep.Blocks.All(block => TickLabels.FitSideBySide(SweepAxis.For(sweep, block.Settings, isEven).Axis, width));
    }

    private IEnumerable<Panel> ListPanels(string title)
    {
        var measure = sweep.Measure;
        var means = StudyFigure.FitAxis(measure, new(title, measure.Unit), EndsOf(Mean).Concat(EndsOf(OtherAccuracy)));
        yield return new(DescribeMeans(), EndsOf(Mean).Any() ? means : means with { Ticks = [] }, Mean) { Dotted = OtherAccuracy };
        if (EndsOf(Difference).Any())
        {
            var axis = StudyFigure.FitDifferences(measure, EndsOf(Difference));
            if (!measure.IsGeometric)
                axis = axis with { Caption = measure.IsShare ? "Percentage points" : title };
            yield return new(DifferenceHeading(), axis, Difference) { IsDifference = true };
        }

        if (sweep.ShowsTime)
        {
            var time = new Quantity(sweep.HasRealTime ? "Real time" : "Simulated time", Unit.Seconds);
            double[] seconds = [.. EndsOf(Duration)];
            var isLog = seconds.Min() > 0 && seconds.Max() >= 100 * seconds.Min();
            yield return new("Mean duration of a run", isLog ? Axis.FitLog(time, seconds) : Axis.Fit(time, seconds), Duration);
        }
    }

    // Returns the lower edge of the row. The frame is that of the first panel, before the headings move it down.
    private double DrawRow(List<Shape> shapes, Panel[] panels, Box frame, SweepAxis x, Setting[] settings)
    {
        // Headings start at the vertical axis's caption, but are bold.
        var headingWidth = (frame.Width + Left) * 0.88;
        var headings = Array.ConvertAll(panels, panel => TickLabels.Wrap(panel.Heading, headingWidth));
        var top = frame.Y + 14 + (TickLabels.LineHeight * headings.Max(lines => lines.Count));
        var unlabelled = x.Axis with { Ticks = [.. x.Axis.Ticks.Select(tick => tick with { Text = "" })], Caption = "" };
        var bottom = top;
        foreach (var (column, panel) in panels.Index())
        {
            var plot = new Plot(frame with { X = Left + (column * ColumnStep), Y = top }, x.Axis, panel.Axis);
            shapes.AddRange(headings[column].Select((line, i) => new Label(
                plot.Frame.X - Left + 4, frame.Y + 14 + (i * TickLabels.LineHeight), Shorten(line, headingWidth))
            { IsTitle = true }));
            shapes.AddRange([.. plot.DrawYAxis(), .. (plot with { X = unlabelled }).DrawXAxis()]);
            bottom = TickLabels.Draw(shapes, plot);
            if (panel.IsDifference)
                shapes.Add(DrawLevel(plot, sweep.Measure.FromScale(0), new(Palette.Faint, 1)));
            if (panel.Dotted is { } dotted)
                DrawArms(shapes, plot, x.IsOrdered, settings, dotted, isDotted: true);
            DrawArms(shapes, plot, x.IsOrdered, settings, panel.Estimate);
        }

        return bottom;
    }

    private static Estimate? Mean(ArmResult result) => result.Row.Results is { } results
        ? new(result.Row.Measure.Average(results), StudyFigure.ComputeInterval(result.Row.Measure, results))
        : null;

    private static Estimate? Difference(ArmResult result) => result.Row is { Obstacle: null, Difference: { } difference } row
        ? new(row.Measure.FromScale(difference.Mean), row.DrawnInterval, row.HasTooFewSeeds(difference))
        : null;

    private static Estimate? OtherAccuracy(ArmResult result) =>
        result.Comparison.OtherAccuracies(result.Arm) is { } others ? new(others.Average()) : null;

    private static Estimate? Duration(ArmResult result) => result.Row.Seconds is { } seconds ? new(seconds) : null;

    private IEnumerable<double> EndsOf(Func<ArmResult, Estimate?> estimate) =>
        sweep.Results.Select(estimate).OfType<Estimate>().SelectMany(one => new[] { one.Low, one.High });

    private string DescribeMeans()
    {
        var mean = sweep.Measure.IsGeometric ? "Geometric mean" : "Mean";
        var heading = sweep.Seeds == 1 ? "One seed" : $"{mean} of {sweep.Seeds} seeds, pointwise 95 % interval";
        return sweep.HasUnequalRounds ? $"{heading}\nUnequal budgets: {sweep.BudgetRange} rounds" : heading;
    }

    private string DifferenceHeading()
    {
        var interval = sweep.Results.All(result => result.Row.ShownInterval is null) ? ""
            : $", {(sweep.Family > 1 ? "Holm-adjusted " : "")}{NumberFormat.Level(1 - sweep.Level)} interval";
        return $"{(sweep.Measure.IsGeometric ? "Ratio to" : "Difference vs")} {sweep.BaselineTitle}{interval}";
    }

    private (List<Shape> Shapes, double Bottom) DrawLegend()
    {
        var entries = sweep.Names.Select((name, i) => (Name: Shorten(name, MaxNameWidth), Pen: Palette.Curve(i, 0), Arm: (int?)i));
        if (EndsOf(OtherAccuracy).Any())
            entries = entries.Append((sweep.OtherAccuracyTitle, Dotted(Palette.Faint), null));
        if (sweep.Results.Any(result => result.Row.HasTooFewSeeds(result.Row.Difference)))
            entries = entries.Append(("too few seeds for an interval", TooFewSeeds(Palette.Faint), null));
        if (sweep.Results.Select(result => result.Row.Unusable?.Cause).OfType<string>().Distinct().ToArray() is [_, ..] causes)
            entries = entries.Append(($"× {string.Join(" or ", causes)}", new(Palette.Background, 1), null));
        var (shapes, x, y) = (new List<Shape>(), Left, 7.0);
        foreach (var (name, pen, arm) in entries)
        {
            var width = Legend.Indent + FigureFont.WidthOf(name);
            if (x + width > Width)
                (x, y) = (Left, y + 12);
            shapes.AddRange(Legend.Entry(x, y, name, pen));
            if (arm is { } index && !sweep.IsConstant(sweep.Names[index]))
                shapes.Add(Marker(index, new(x + 8, y)));
            x += width + 14;
        }

        return (shapes, y + 4);
    }

    private static Line DrawLevel(Plot plot, double value, Pen pen) =>
        new(pen, new(plot.Frame.X, plot.YAt(value)), new(plot.Frame.Right, plot.YAt(value)));

    private static Shape[] DrawConstant(Plot plot, Estimate estimate, Pen pen)
    {
        var band = plot.Frame with { Y = plot.YAt(estimate.High), Height = plot.YAt(estimate.Low) - plot.YAt(estimate.High) };
        return [new Boxes([band], pen.Colour, 0.13), DrawLevel(plot, estimate.Value, pen)];
    }

    // The arms are shifted against each other, so that their intervals do not hide each other.
    private void DrawArms(
        List<Shape> shapes, Plot plot, bool isOrdered, Setting[] settings, Func<ArmResult, Estimate?> estimate, bool isDotted = false)
    {
        var step = Math.Min(isOrdered ? MaxOffset : 2 * MaxOffset, plot.Frame.Width / 2 / settings.Length / sweep.Names.Count);
        var levels = sweep.Names.ToDictionary(name => name, name => FindLevel(name, settings, estimate));
        string[] shifted = [.. sweep.Names.Where(name => levels[name] is null)];
        foreach (var (arm, name) in sweep.Names.Index())
        {
            var (pen, previous) = (isDotted ? Dotted(Palette.Colour(arm)) : Palette.Curve(arm, 0), (Point?)null);
            if (levels[name] is { } level)
            {
                shapes.AddRange(DrawConstant(plot, level, pen));
                continue;
            }

            foreach (var (setting, tick) in settings.Zip(plot.X.Ticks).OrderBy(one => one.Second.Value))
            {
                var result = sweep.ResultOf(name, setting);
                var found = result is null ? null : estimate(result);
                var x = plot.XAt(tick.Value) + (step * (Array.IndexOf(shifted, name) - ((shifted.Length - 1) / 2.0)));
                Point? point = found is null ? null : new(x, plot.YAt(found.Value));
                if (isOrdered && (previous, point) is ({ } from, { } to))
                    shapes.Add(new Line(pen, from, to));
                if (point is { } at && isDotted && !isOrdered)
                    shapes.Add(new Line(pen, new(x - 6, at.Y), new(x + 6, at.Y)));
                else if (point is { } centre && !isDotted)
                    shapes.AddRange([.. ErrorBar(plot, x, found!, new(pen.Colour, 0.8)), Marker(arm, centre)]);
                else if (result?.Row.Unusable is not null && !isDotted)
                    shapes.Add(new Label(x, plot.Frame.Bottom - 2, "×", Anchor.Middle, pen.Colour));
                previous = point;
            }
        }
    }

    // Null unless the arm is a horizontal line. Its difference from a baseline that varies is not one.
    private Estimate? FindLevel(string name, Setting[] settings, Func<ArmResult, Estimate?> estimate)
    {
        var estimates = settings.Select(setting => sweep.ResultOf(name, setting) is { } result ? estimate(result) : null);
        return sweep.IsConstant(name) && estimates.Distinct().ToArray() is [{ HasTooFewSeeds: false } only] ? only : null;
    }

    private static Line[] ErrorBar(Plot plot, double x, Estimate estimate, Pen pen)
    {
        // Without a bar, the least certain point would look like the most certain one.
        if (estimate.HasTooFewSeeds)
            return [new(TooFewSeeds(pen.Colour), new(x, plot.Frame.Bottom), new(x, plot.Frame.Y))];
        var (low, high) = (plot.YAt(estimate.Low), plot.YAt(estimate.High));
        return low == high ? [] : [new(pen, new(x, low), new(x, high)), CapAt(low), CapAt(high)];

        Line CapAt(double y) => new(pen, new(x - Cap, y), new(x + Cap, y));
    }

    // The shapes tell the arms apart in black and white.
    private static Shape Marker(int arm, Point centre)
    {
        (double X, double Y)[] corners = (arm % 5) switch
        {
            0 => [],
            1 => [(-2.1, -2.1), (2.1, -2.1), (2.1, 2.1), (-2.1, 2.1)],
            2 => [(0, -3), (2.8, 2.1), (-2.8, 2.1)],
            3 => [(0, -3), (3, 0), (0, 3), (-3, 0)],
            _ => [(0, 3), (2.8, -2.1), (-2.8, -2.1)],
        };
        return corners.Length == 0 ? new Dot(centre, 2.4, Palette.Colour(arm))
            : new Area(Array.ConvertAll(corners, corner => new Point(centre.X + corner.X, centre.Y + corner.Y)), Palette.Colour(arm), 1);
    }

    private static Pen Dotted(string colour) => new(colour, 1, 1.2, 1.8);

    /// <summary>The pen of the line across a panel that replaces an interval.</summary>
    public static Pen TooFewSeeds(string colour) => new(colour, 0.5, 3, 3);

    private static string Shorten(string text, double width) => FigureFont.Shorten(Names.Composed(Escapes.OneLine(text)), width);

    private sealed record Estimate(double Value, (double Low, double High)? Interval = null, bool HasTooFewSeeds = false)
    {
        public double Low => Interval?.Low ?? Value;

        public double High => Interval?.High ?? Value;
    }

    private sealed record Panel(string Heading, Axis Axis, Func<ArmResult, Estimate?> Estimate)
    {
        /// <summary>A second value of each arm, or null.</summary>
        public Func<ArmResult, Estimate?>? Dotted { get; init; }

        public bool IsDifference { get; init; }
    }
}
