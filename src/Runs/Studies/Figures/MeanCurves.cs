namespace Starling.Runs.Studies.Figures;

/// <summary>The learning curves of some arms, as means over the seeds. They share their axes, and can be drawn in several panels.</summary>
internal sealed class MeanCurves
{
    private const int MaxPoints = 300;

    // More bands hide the curves, as in the dashboard's chart.js. The interval of two seeds would fill the panel.
    private const int MaxBands = 4, MinSeedsOfBand = 3;

    private readonly Dictionary<ArmResult, MeanPoint[]> _curves;

    /// <param name="lines">The largest number of curves in a panel.</param>
    public MeanCurves(IReadOnlyList<ArmResult> results, int lines)
    {
        var first = results[0].Scores;
        Measure = first.Measure.IsFinalOnly ? Measure.TrainLoss : first.Measure.Metric;
        Budget = first.Measure.Goal?.Cost ?? first.Options.At;
        if (first.Measure.UsesBudget && results.All(result => result.Scores is { ScoresWholeRuns: true, HasTimeLimit: true }))
            Budget = Budget.Seconds;
        HasBands = lines <= MaxBands && results.Any(result => result.Row.Seeds >= MinSeedsOfBand);
        _curves = results.ToDictionary(result => result, Average);
    }

    public Measure Measure { get; }

    /// <summary>What the horizontal axis measures.</summary>
    public Budget Budget { get; }

    public bool HasBands { get; }

    /// <summary>Says what the curves and bands are.</summary>
    public string Title
    {
        get
        {
            var title = Measure.Heading + (Measure.IsShare ? ", %" : "");
            var mean = Measure.IsGeometric ? "geometric mean" : "mean";
            if (_curves.Keys.All(result => result.Row.Seeds == 1))
                return title;
            return HasBands ? $"{title}: {mean} and pointwise 95 % interval" : $"{title}: {mean} over seeds";
        }
    }

    /// <summary>Returns the axes in a frame, or null if there is no curve.</summary>
    public Plot? CreatePlot(Box frame)
    {
        if (_curves.Values.All(curve => curve.Length == 0))
            return null;

        // The steep start is cut off unless it is scored, so that late differences are visible.
        var late = from curve in _curves
                   from point in curve.Value
                   where point.X > Math.Min(ScoredRun.Late * curve.Value[^1].X, (1 - ScoredRun.Late) * FindScoredEnd(curve.Key))
                   select point;
        var values = late.DefaultIfEmpty().SelectMany(point => new[] { point.Low, point.High });

        // On a logarithmic axis, a curve ends where it reaches 0.
        var ends = _curves.Select(curve => Math.Max(curve.Value.LastOrDefault().X, Measure.IsGeometric ? FindScoredEnd(curve.Key) : 0));
        var budget = Budget.ToQuantity(Quantity.NameTime(_curves.Keys.First().Scores.HasRealTime));
        var y = StudyFigure.FitAxis(Measure, new("", Measure.Unit), values) with { Caption = "" };
        return new(frame, Axis.Fit(budget, [ends.Max()], tight: true), y);
    }

    /// <summary>Draws the curves of one panel, without its axes.</summary>
    /// <param name="results">The arm of each colour, or null where it is missing.</param>
    public Shape Draw(Plot plot, IEnumerable<ArmResult?> results)
    {
        var drawn = results.Select(result => result is null ? [] : _curves[result]).Index().Where(curve => curve.Item.Length > 1).ToArray();
        var bands = drawn.Where(_ => HasBands).Select(curve => new Area(
            [.. Locate(curve.Item, point => point.High), .. Locate(curve.Item, point => point.Low).Reverse()],
            Palette.Colour(curve.Index), 0.13));
        var lines = drawn.Select(curve => new Line(Palette.Curve(curve.Index, curve.Index), [.. Locate(curve.Item, point => point.Mean)]));
        return new Group([.. bands, .. lines]) { Clip = plot.Frame };

        IEnumerable<Point> Locate(MeanPoint[] curve, Func<MeanPoint, double> value) =>
            curve.Select(point => plot.At(point.X, value(point)));
    }

    /// <summary>Returns where the scoring of an arm ends on the horizontal axis.</summary>
    public double FindScoredEnd(ArmResult result) => result.Scores is { ScoresWholeRuns: false, Measure.UsesBudget: true }
        ? result.Scores.Most
        : result.Scores.Spent(result.Arm, Budget) ?? 0;

    private MeanPoint[] Average(ArmResult result)
    {
        var runs = result.Runs.Where(run => !result.Scores.HasDiverged(run)).ToArray();
        var hasBand = HasBands && runs.Length >= MinSeedsOfBand;
        return
        [
            .. from point in SeedMean.Compute(Measure, Array.ConvertAll(runs, run => run.ReadScores(Measure)), MaxPoints)
               where runs.All(run => run.Spent(Budget)[point.Index] is not null)
               let band = hasBand ? StudyFigure.ComputeInterval(Measure, point.Values) : (Low: point.Mean, High: point.Mean)
               select new MeanPoint(runs.Average(run => run.Spent(Budget)[point.Index]!.Value), point.Mean, band.Low, band.High),
        ];
    }

    private readonly record struct MeanPoint(double X, double Mean, double Low, double High);
}
