namespace Starling.Runs.Studies.Figures;

/// <summary>
/// The figure of a study, 178 mm wide for a two-column paper. The left panel shows the mean and 95 % interval of the curves over the
/// seeds. The right panel shows each arm's difference from the baseline with its confidence interval, and is the legend of both.
/// </summary>
internal static class StudyFigure
{
    private const double Width = 505, Left = 34, Top = 20, CurvesWidth = 252, LegendLeft = 304;
    private const double MinHeight = 140, RowHeight = 18, MaxNameWidth = 110, TickWidth = 20, RightMargin = 10;
    private const int MaxPoints = 300;

    // More bands hide the curves, as in the dashboard's chart.js. The interval of two seeds would fill the panel.
    private const int MaxBands = 4, MinSeedsOfBand = 3;

    // Titles are bold, and so about a tenth wider than they are measured.
    private const double MaxTitleWidth = 0.9 * (Width - LegendLeft);

    public static Drawing Draw(ArmComparison comparison)
    {
        var frame = new Box(Left, Top, CurvesWidth, Math.Max(MinHeight, RowHeight * comparison.Arms.Count));
        var (measure, seeds) = (comparison.Measure, comparison.Rows.Max(row => row.Seeds));
        var title = measure.Heading + (measure.IsShare ? ", %" : "");
        var mean = measure.IsGeometric ? "geometric mean" : "mean";
        if (!measure.UsesBudget)
            title += $": each seed and the {mean}";
        else if (seeds > 1)
            title += HasBands(comparison) ? $": {mean} and pointwise 95 % interval" : $": {mean} over seeds";
        var results = measure.UsesBudget ? DrawCurves(comparison, frame) : DrawSeeds(comparison, frame);
        return new(
            Width, frame.Bottom + Plot.BottomMargin,
            [new Label(0, 9, title) { IsTitle = true }, .. results, .. DrawRows(comparison, frame, seeds)]);
    }

    /// <summary>Returns the 95 % t interval for the mean of the seeds' values, within the range of the metric.</summary>
    public static (double Low, double High) ComputeInterval(Measure measure, double[] values)
    {
        var seeds = values.Length;
        var scaled = Array.ConvertAll(values, measure.ToScale);
        var halfWidth = seeds > 1 ? StudentT.Critical(0.05, seeds - 1) * PairedDifference.DeviationOf(scaled) / Math.Sqrt(seeds) : 0;
        var mean = scaled.Average();
        return measure.IsGeometric
            ? (measure.FromScale(mean - halfWidth), measure.FromScale(mean + halfWidth))
            : measure.ClipInterval(mean, halfWidth);
    }

    /// <summary>Returns an axis that is logarithmic for a geometric measure.</summary>
    public static Axis FitAxis(Measure measure, Quantity quantity, IEnumerable<double> values) =>
        measure.IsGeometric ? Axis.FitLog(quantity, values) : Axis.Fit(quantity, values);

    /// <summary>Returns an axis for differences that includes 0, or one for ratios that includes 1.</summary>
    public static Axis FitDifferences(Measure measure, IEnumerable<double> values) => measure.IsGeometric
        ? Axis.FitLog(new("Ratio", Unit.Number), values.Append(1))
        : Axis.Fit(new("", measure.Unit), values.Append(0));

    // A cost or a final value has no curve. Each arm has the row of its legend entry, in which equal seeds must not coincide.
    private static Shape[] DrawSeeds(ArmComparison comparison, Box frame)
    {
        var measure = comparison.Measure;
        var scores = (from arm in comparison.Arms.Index()
                      let runs = comparison.RunsOf(arm.Item)
                      from seed in Enumerable.Range(0, runs.Count)
                      let run = runs[seed]
                      let score = comparison.HasDiverged(run) ? null : comparison.ScoreOf(run, comparison.Options.Result)?.Value
                      where score is { } value && measure.IsOnScale(value)
                      select (Arm: arm.Index, Y: arm.Index + 0.35 + (0.3 * (seed + 0.5) / runs.Count), score!.Value)).ToArray();
        if (scores.Length == 0)
            return [];
        var x = FitAxis(measure, new(measure.Title, measure.Unit), scores.Select(score => score.Value));
        var plot = new Plot(frame, ThinLabels(x, kept: 0, frame.Width), new(comparison.Rows.Count, 0, []));
        var dots = scores.Select(score => new Dot(plot.At(score.Value, score.Y), 1.8, Palette.Colour(score.Arm)));
        var means = from row in comparison.Rows.Index()
                    where row.Item.Mean is not null
                    let at = plot.At(row.Item.Mean!.Value, row.Index + 0.5)
                    select new Line(new(Palette.Colour(row.Index), 1.2), at with { Y = at.Y - 7 }, at with { Y = at.Y + 7 });
        return [.. plot.DrawXAxis(grid: true), .. dots, .. means];
    }

    private static bool HasBands(ArmComparison comparison) =>
        comparison.Arms.Count <= MaxBands && comparison.Rows.Any(row => row.Seeds >= MinSeedsOfBand);

    private static Shape[] DrawCurves(ArmComparison comparison, Box frame)
    {
        var curves = comparison.Arms.Select(arm => MeanCurve(comparison, arm)).ToArray();
        if (curves.All(curve => curve.Length == 0))
            return [];

        // The steep start is cut off unless it is scored, so that late differences are visible.
        var last = curves.SelectMany(curve => curve).Max(point => point.X);
        var start = Math.Min(StudyRun.Late * last, (1 - StudyRun.Late) * comparison.Most);
        var late = curves.SelectMany(curve => curve).Where(point => point.X > start);
        var y = FitValues(comparison, late.SelectMany(point => new[] { point.Low, point.High }));
        var budget = comparison.Options.At.ToQuantity(Quantity.NameTime(comparison.HasRealTime));

        // On a logarithmic axis, a curve ends where it reaches 0.
        var end = comparison.Measure.IsGeometric ? Math.Max(last, comparison.Most) : last;
        var plot = new Plot(frame, Axis.Fit(budget, [end], tight: true), y);
        var drawn = curves.Index().Where(curve => curve.Item.Length > 1);
        var bands = drawn.Where(_ => HasBands(comparison)).Select(curve => new Area(
            [.. Points(curve.Item, point => point.High), .. Points(curve.Item, point => point.Low).Reverse()],
            Palette.Colour(curve.Index), 0.13));
        var lines = drawn.Select(curve => new Line(Palette.Curve(curve.Index, curve.Index), [.. Points(curve.Item, point => point.Mean)]));
        var scored = MarkScoredPart(comparison, plot);
        return [.. plot.DrawYAxis(), .. plot.DrawXAxis(), .. scored, new Group([.. bands, .. lines]) { Clip = frame }];

        IEnumerable<Point> Points(MeanPoint[] curve, Func<MeanPoint, double> value) =>
            curve.Select(point => plot.At(point.X, value(point)));
    }

    private static List<Shape> MarkScoredPart(ArmComparison comparison, Plot plot)
    {
        const string Scored = "scored", End = "end of scoring";
        const double Gap = 3;
        var pen = new Pen(Palette.Axis, 0.6, 2, 2);
        var start = (1 - StudyRun.Late) * comparison.Most;
        var left = plot.XAt(start);
        var right = plot.XAt(comparison.Most);
        var y = plot.Frame.Bottom - 4;
        var hasStart = comparison.Options.Result == RunResultKind.Quarter;
        var hasEnd = comparison.Arms.Any(comparison.OutlastsBudget);
        List<Shape> shapes = [];
        if (hasStart)
            shapes.Add(plot.VerticalLine(start, pen));
        if (hasEnd)
            shapes.Add(plot.VerticalLine(comparison.Most, pen));

        if (hasStart && (!hasEnd || right - left >= FigureFont.WidthOf(Scored) + (2 * Gap)))
            shapes.Add(new Label(left + Gap, y, Scored, Colour: Palette.Faint));
        else if (hasEnd && plot.Frame.Right - right >= FigureFont.WidthOf(End) + Gap)
            shapes.Add(new Label(right + Gap, y, End, Colour: Palette.Faint));
        else if (hasEnd)
            shapes.Add(new Label(right - Gap, y, End, Anchor.End, Palette.Faint));
        return shapes;
    }

    // Uses the rounds that were evaluated with every seed.
    private static MeanPoint[] MeanCurve(ArmComparison comparison, Arm arm)
    {
        var runs = comparison.RunsOf(arm).Where(run => !comparison.HasDiverged(run))
            .Select(run => run.Curve(comparison.Measure, comparison.Options.At).ToDictionary(point => point.Round)).ToArray();
        int[] rounds = runs.Length == 0 ? [] : [.. runs[0].Keys.Where(round => runs.All(run => run.ContainsKey(round))).Order()];
        var step = (rounds.Length + MaxPoints - 1) / MaxPoints;
        var hasBand = HasBands(comparison) && runs.Length >= MinSeedsOfBand;
        return
        [
            .. from round in rounds.Where((_, i) => i % step == 0 || i == rounds.Length - 1)
               let values = Array.ConvertAll(runs, run => run[round].Value)
               where values.All(comparison.Measure.IsOnScale)
               let mean = comparison.Measure.Average(values)
               let band = hasBand ? ComputeInterval(comparison.Measure, values) : (Low: mean, High: mean)
               select new MeanPoint(runs.Average(run => run[round].Spent), mean, band.Low, band.High),
        ];
    }

    private static List<Shape> DrawRows(ArmComparison comparison, Box frame, int seeds)
    {
        var (rows, shapes) = (comparison.Rows, new List<Shape>());
        var names = rows.Select(row => FigureFont.Shorten(Names.Composed(Escapes.OneLine(row.Name)), MaxNameWidth)).ToArray();
        var left = LegendLeft + Legend.Indent + names.Max(FigureFont.WidthOf) + 12;
        var axis = DifferenceAxis(comparison, Width - RightMargin - left);
        var margin = Math.Max(RightMargin, (FigureFont.WidthOf(axis.Ticks[^1].Text) / 2) + 1);
        frame = frame with { X = left, Width = Width - margin - left };
        var plot = new Plot(frame, axis, new(rows.Count, 0, []));
        if (rows.Any(row => row.Difference is not null))
        {
            shapes.AddRange(DrawDifferenceTitle(names[0], comparison.Measure));
            shapes.AddRange([.. plot.DrawXAxis(grid: true), plot.VerticalLine(comparison.Measure.FromScale(0), new(Palette.Faint, 1))]);
            shapes.Add(new Label(Width - 4, frame.Bottom + 24, DescribeIntervals(comparison, seeds), Anchor.End));
        }

        foreach (var (i, row) in rows.Index())
        {
            var (y, pen) = (plot.YAt(i + 0.5), Palette.Curve(i, i));
            shapes.AddRange(Legend.Entry(LegendLeft, y, names[i], pen with { Thickness = 1.6 }));
            if (row.DrawnInterval is var (low, high))
                shapes.AddRange(ErrorBar(plot.XAt(low), plot.XAt(high), y, new(pen.Colour, 1.2)));
            else if (row.HasTooFewSeeds(row.Difference))
                shapes.Add(new Line(SweepFigure.TooFewSeeds(pen.Colour), new(frame.X, y), new(frame.Right, y)));
            if (row is { Obstacle: null, DrawnDifference: { } mean })
                shapes.Add(new Dot(new(plot.XAt(mean), y), 2.6, pen.Colour));
            else if ((row.Diverged > 0 ? "diverged" : row.Unusable?.ToString() ?? row.Obstacle?.Reason) is { } reason)
                shapes.Add(new Label(Width - 4, y + Legend.Baseline, reason, Anchor.End, Palette.Faint));
        }

        return shapes;
    }

    private static IEnumerable<Label> DrawDifferenceTitle(string baseline, Measure measure)
    {
        string[] parts = measure.IsShare ? [$"Difference vs {baseline},", "percentage points"] : [$"Difference vs {baseline}"];
        if (measure.IsGeometric)
            parts = [$"Ratio to {baseline},", "log scale"];
        var whole = string.Join(' ', parts);
        var lines = FigureFont.WidthOf(whole) <= MaxTitleWidth ? [whole] : parts;
        return lines.Select((line, i) => new Label(LegendLeft, 9 * (i + 1), line) { IsTitle = true });
    }

    private static string DescribeIntervals(ArmComparison comparison, int seeds)
    {
        var text = seeds == 1 ? "one seed" : $"mean of {seeds} seeds";
        if (comparison.Rows.Any(row => row.ShownInterval is not null))
            text += $", {NumberFormat.Level(1 - comparison.Level)} interval";
        if (comparison.Rows.Any(row => row.HasTooFewSeeds(row.Difference)))
            text += "; dashed: too few seeds";
        return text;
    }

    private static Axis DifferenceAxis(ArmComparison comparison, double width)
    {
        var measure = comparison.Measure;
        var ends = comparison.Rows.SelectMany(row => new[] { row.DrawnDifference, row.DrawnInterval?.Low, row.DrawnInterval?.High });
        var axis = FitDifferences(measure, ends.OfType<double>());
        var neutral = axis.Ticks.Index().MinBy(tick => Math.Abs(measure.ToScale(tick.Item.Value))).Index;
        var ticks = axis.Ticks.Select((tick, i) => i > neutral && !measure.IsGeometric ? tick with { Text = $"+{tick.Text}" } : tick);
        return ThinLabels(axis with { Ticks = [.. ticks], Caption = "" }, neutral, width);
    }

    // In a narrow panel, only every second or third tick from the kept one has a label.
    private static Axis ThinLabels(Axis axis, int kept, double width)
    {
        var labelWidth = Math.Max(TickWidth, axis.Ticks.Max(tick => FigureFont.WidthOf(tick.Text)));
        var step = (int)Math.Ceiling(axis.Ticks.Count * labelWidth / width);
        return axis with { Ticks = [.. axis.Ticks.Select((tick, i) => (i - kept) % step == 0 ? tick : tick with { Text = "" })] };
    }

    // The title has the unit.
    private static Axis FitValues(ArmComparison comparison, IEnumerable<double> values) =>
        FitAxis(comparison.Measure, new("", comparison.Measure.Unit), values) with { Caption = "" };

    private static Line[] ErrorBar(double from, double to, double y, Pen pen) =>
        [new(pen, new(from, y), new(to, y)), new(pen, new(from, y - 3), new(from, y + 3)), new(pen, new(to, y - 3), new(to, y + 3))];

    private readonly record struct MeanPoint(double X, double Mean, double Low, double High);
}
