namespace Starling.Reports.Studies;

/// <summary>
/// The figure of a study, for a paper with two columns: on the left the curves, mean and standard deviation over the seeds; on the right
/// how much more each arm reached than the baseline, with its interval. The rows on the right are the legend of both.
/// </summary>
internal sealed class StudyFigure
{
    // 178 mm.
    private const double Width = 505, Left = 34, Top = 20, Bottom = 30, Split = 300, Sample = 20;
    private const double LeastHeight = 140, RowHeight = 18, MostOfName = 110, RoomOfTick = 20;
    private const int MostPoints = 300;
    private const string Ink = "#1e293b", Faint = "#64748b", Grid = "#e2e8f0";

    private static readonly double[][] _dashes = [[], [5, 2], [1.5, 1.5], [6, 1.5, 1.5, 1.5]];

    private readonly ArmComparison _comparison;
    private readonly List<Shape> _shapes = [];
    private readonly double _bottom;
    private readonly double _unit;

    private StudyFigure(ArmComparison comparison)
    {
        _comparison = comparison;
        _bottom = Top + Math.Max(LeastHeight, RowHeight * comparison.Arms.Count);
        _unit = comparison.Measure.IsShare ? 100 : 1;
    }

    private string Measured => RunCharts.TitleOf(_comparison.Measure.Column) + (_comparison.Measure.IsShare ? ", %" : "");

    /// <summary>Draws the figure.</summary>
    public static Drawing Draw(ArmComparison comparison)
    {
        var figure = new StudyFigure(comparison);
        figure.DrawCurves();
        figure.DrawDifferences();
        return new(Width, figure._bottom + Bottom, figure._shapes);
    }

    private static double[] DashesOf(int arm) => _dashes[arm % _dashes.Length];

    private void DrawCurves()
    {
        var curves = _comparison.Arms.Select(CurveOf).ToArray();
        var seeds = _comparison.Rows.Max(row => row.Seeds);
        Say(0, 9, Measured + (seeds > 1 ? ": mean and standard deviation over seeds" : ""), isBold: true);
        if (curves.All(curve => curve.Length == 0))
            return;
        var last = curves.SelectMany(curve => curve).Max(point => point.X);

        // The steep beginning is cut, so that late differences can be seen.
        var late = curves.SelectMany(curve => curve).Where(point => point.X > StudyRun.Late * last).ToArray();
        var (low, high) = (late.Min(point => point.Mean - point.Deviation), late.Max(point => point.Mean + point.Deviation));
        var y = new Scale(Ticks.Linear(low, high, whole: false), _bottom, Top);
        var (size, unit) = _comparison.Options.At switch
        {
            Budget.Bytes => (UnitScale.For(Unit.Bytes, last).Size, $"all messages, {UnitScale.For(Unit.Bytes, last).Name}"),
            Budget.Seconds => (UnitScale.For(Unit.Seconds, last).Size, $"simulated time, {UnitScale.For(Unit.Seconds, last).Name}"),
            Budget.Gradients => (1, "per-sample gradients"),
            _ => (1, "round"),
        };
        var x = new Scale([0, last / size], Left, Split - 14);
        foreach (var tick in y.Ticks)
        {
            Rule(new(Left, y.At(tick)), new(Split - 14, y.At(tick)), Grid, 0.6);
            Say(Left - 4, y.At(tick) + 2.8, Ticks.Text(tick), Anchor.End);
        }

        foreach (var tick in Ticks.Linear(0, last / size, whole: false).Where(tick => tick <= last / size * (1 + 1e-9)))
            Say(x.At(tick), _bottom + 11, Ticks.Text(tick), Anchor.Middle);
        Say((Left + Split - 14) / 2, _bottom + 22, unit, Anchor.Middle);
        if (_comparison.Options.Result == RunResultKind.Quarter)
        {
            var from = x.At((1 - StudyRun.Late) * _comparison.Most / size);
            _shapes.Add(new Line([new(from, _bottom), new(from, Top)], "#94a3b8", 0.6, [2, 2]));
            Say(from + 3, _bottom - 4, "scored", colour: Faint);
        }

        var areas = curves.Select((curve, i) => (Shape)new Area(
            [.. curve.Select(p => At(p, p.Mean + p.Deviation)), .. Enumerable.Reverse(curve).Select(p => At(p, p.Mean - p.Deviation))],
            ChartStyle.Colour(i), 0.13)).Where((_, i) => seeds > 1 && curves[i].Length > 1);
        var lines = curves
            .Select((curve, i) => (Shape)new Line([.. curve.Select(p => At(p, p.Mean))], ChartStyle.Colour(i), 1.3, DashesOf(i)))
            .Where((_, i) => curves[i].Length > 1);
        _shapes.Add(new Clipped(new(Left, Top), Split - 14 - Left, _bottom - Top, [.. areas, .. lines]));

        Point At((double X, double Mean, double Deviation) point, double value) => new(x.At(point.X / size), y.At(value));
    }

    // Over the rounds that were evaluated with every seed.
    private (double X, double Mean, double Deviation)[] CurveOf(Arm arm)
    {
        var runs = _comparison.RunsOf(arm).Where(run => !_comparison.HasDiverged(run))
            .Select(run => run.Curve(_comparison.Measure, _comparison.Options.At)
                .ToDictionary(point => point.Round, point => (point.Spent, Value: _unit * point.Value))).ToArray();
        if (runs.Length == 0)
            return [];
        int[] rounds = [.. runs[0].Keys.Where(round => runs.All(run => run.ContainsKey(round))).Order()];
        var step = (rounds.Length + MostPoints - 1) / MostPoints;
        return
        [
            .. rounds.Where((_, i) => i % Math.Max(1, step) == 0 || i == rounds.Length - 1).Select(round =>
            {
                double[] values = [.. runs.Select(run => run[round].Value)];
                return (runs.Average(run => run[round].Spent), values.Average(), PairedDifference.DeviationOf(values));
            }),
        ];
    }

    private void DrawDifferences()
    {
        var rows = _comparison.Rows;
        var names = rows.Select(row => Shortened(Names.Composed(Escapes.OneLine(row.Name)))).ToArray();
        var left = Split + 24 + names.Max(FigureFont.WidthOf) + 12;
        var ends = rows.SelectMany(row => new[] { row.Difference?.Mean, row.ShownInterval?.Low, row.ShownInterval?.High })
            .OfType<double>().Prepend(0).ToArray();
        var isCompared = ends.Length > 1;
        var ticks = isCompared ? Ticks.Linear(_unit * ends.Min(), _unit * ends.Max(), whole: false) : [];
        if (isCompared)
        {
            Say(Split + 4, 9, $"Difference vs {names[0]}{(_comparison.Measure.IsShare ? ", percentage points" : "")}", isBold: true);
            var x = new Scale(ticks, left, Width - 10);
            var zero = Array.FindIndex(ticks, tick => Math.Abs(tick) < 1e-9);
            var step = (int)Math.Ceiling(ticks.Length * RoomOfTick / (Width - 10 - left));
            foreach (var (i, tick) in ticks.Index())
            {
                Rule(new(x.At(tick), _bottom), new(x.At(tick), Top), i == zero ? Faint : Grid, i == zero ? 1 : 0.6);
                if ((i - zero) % step == 0)
                    Say(x.At(tick), _bottom + 11, (tick > 0 ? "+" : "") + Ticks.Text(tick), Anchor.Middle);
            }

            var (seeds, level) = (rows.Max(row => row.Seeds), SignificantDigits.Of(100 * (1 - _comparison.Level)));
            var interval = rows.Any(row => row.ShownInterval is not null) ? $", {level} % interval" : "";
            var mean = seeds == 1 ? "one seed" : $"mean of {seeds} seeds{interval}";
            Say(Width - 4, _bottom + 22, mean, Anchor.End);
        }

        foreach (var (row, i) in rows.Select((row, i) => (row, i)))
        {
            var y = Top + ((i + 0.5) * (_bottom - Top) / rows.Count);
            _shapes.Add(new Line([new(Split + 4, y), new(Split + Sample, y)], ChartStyle.Colour(i), 1.6, DashesOf(i)));
            Say(Split + 24, y + 2.8, names[i]);
            if (row.Difference is not null)
                DrawInterval(row, new(ticks, left, Width - 10), y, ChartStyle.Colour(i));
            else if ((row.Diverged > 0 ? "diverged" : row.Obstacle?.Reason) is { } reason)
                Say(Width - 4, y + 2.8, reason, Anchor.End, Faint);
        }
    }

    private void DrawInterval(ArmRow row, Scale x, double y, string colour)
    {
        if (row.ShownInterval is var (low, high))
        {
            var (from, to) = (x.At(_unit * low), x.At(_unit * high));
            Rule(new(from, y), new(to, y), colour, 1.2);
            Rule(new(from, y - 3), new(from, y + 3), colour, 1.2);
            Rule(new(to, y - 3), new(to, y + 3), colour, 1.2);
        }

        _shapes.Add(new Dot(new(x.At(_unit * row.Difference!.Mean), y), 2.6, colour));
    }

    // Names often differ only at their end, so the middle is cut.
    private static string Shortened(string name)
    {
        var (letters, text) = (name.EnumerateRunes().ToArray(), name);
        for (var kept = letters.Length / 2; kept >= 0 && FigureFont.WidthOf(text) > MostOfName; kept--)
            text = $"{string.Concat(letters[..kept])}…{string.Concat(letters[^kept..])}";
        return text;
    }

    private void Say(double x, double y, string text, Anchor anchor = Anchor.Start, string colour = Ink, bool isBold = false) =>
        _shapes.Add(new Label(new(x, y), text, colour, anchor, isBold));

    private void Rule(Point from, Point to, string colour, double thickness) => _shapes.Add(new Line([from, to], colour, thickness, []));

    /// <summary>Where values lie between the first and the last tick.</summary>
    private sealed record Scale(double[] Ticks, double From, double To)
    {
        public double At(double value) => From + ((To - From) * (value - Ticks[0]) / (Ticks[^1] - Ticks[0]));
    }
}
