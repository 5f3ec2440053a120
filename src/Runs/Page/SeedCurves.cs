namespace Starling.Runs.Page;

/// <summary>The curves of several seeds as one: their mean, or their mean difference from the same seeds of another experiment.</summary>
/// <param name="Seeds">How many seeds were averaged.</param>
/// <param name="Axes">The mean of each horizontal axis at each point, by its name in <see cref="RunCurves"/>.</param>
/// <param name="Metrics">A curve for each metric.</param>
internal sealed record SeedCurves(int Seeds, IReadOnlyDictionary<string, double?[]> Axes, IReadOnlyList<SeedCurve> Metrics)
{
    /// <summary>Whether evaluated rounds may have been left out.</summary>
    public bool IsThin { get; private init; }

    /// <summary>Averages runs. A metric's mean leaves out those that lack it, as the AUC of a test set with one class.</summary>
    /// <param name="runs">The curves by seed, with all their rounds.</param>
    /// <param name="subtracted">Those of the other experiment, or null.</param>
    /// <param name="curves">How many such curves the page has. The more there are, the fewer points each keeps.</param>
    public static SeedCurves From(Dictionary<string, RunCurves> runs, Dictionary<string, RunCurves>? subtracted, int curves)
    {
        var maxPoints = Math.Clamp(2000 / curves, 40, 500);
        var seeds = runs.Where(run => subtracted?.ContainsKey(run.Key) != false).ToArray();
        var names = seeds.SelectMany(run => run.Value.Measured).Select(curve => curve.Name).Distinct();
        var means = names.ToDictionary(name => name, Average);
        int[] indices = [.. means.Values.SelectMany(points => points.Keys).Distinct().Order()];
        var axes = new Dictionary<string, double?[]>
        {
            ["round"] = AverageAxis(run => run.Round),
            ["bytes"] = AverageAxis(run => run.Bytes),
            ["bytes_up"] = AverageAxis(run => run.BytesUp),
            ["gradients"] = AverageAxis(run => run.Gradients),
            ["simulated_seconds"] = AverageAxis(run => run.SimulatedSeconds),
            ["wall_seconds"] = AverageAxis(run => run.WallSeconds),
        };
        var metrics = means.Where(mean => mean.Value.Count > 0)
            .Select(mean => SeedCurve.From(FindMeasure(mean.Key), [.. indices.Select(mean.Value.GetValueOrDefault)]));
        return new(seeds.Length, axes, [.. metrics]) { IsThin = seeds.Any(run => run.Value.Round.Length > maxPoints) };

        Dictionary<int, SeedMean> Average(string name)
        {
            var values = seeds.Select(run => Subtract(run.Value.ValuesOf(name), subtracted?[run.Key].ValuesOf(name)))
                .Where(curve => Array.Exists(curve, value => value is not null));
            return SeedMean.Compute(FindMeasure(name), [.. values], maxPoints).ToDictionary(point => point.Index);
        }

        Measure FindMeasure(string name) => Measure.BuiltIn.FirstOrDefault(measure => subtracted is null && measure.Column == name)
            ?? new(name, name, IsShare: subtracted is null && MetricCurve.IsShareOf(name));

        double?[] AverageAxis(Func<RunCurves, double?[]> read) =>
            Array.ConvertAll(indices, index => seeds.Average(run => read(run.Value).ElementAtOrDefault(index)));
    }

    private static double?[] Subtract(double?[] values, double?[]? others) =>
        others is null ? values : [.. values.Zip(others, (value, other) => value - other)];
}

/// <summary>One metric of <see cref="SeedCurves"/>. Each array has a value for each point, or null.</summary>
/// <param name="Name">Its column in metrics.csv.</param>
/// <param name="Mean">The mean over the seeds.</param>
/// <param name="Low">The lower end of the 95 % interval of the mean.</param>
/// <param name="High">Its upper end.</param>
/// <param name="Min">The lowest value of a seed.</param>
/// <param name="Max">The highest one.</param>
internal sealed record SeedCurve(string Name, double?[] Mean, double?[] Low, double?[] High, double?[] Min, double?[] Max)
{
    public static SeedCurve From(Measure measure, SeedMean?[] points)
    {
        var intervals = Array.ConvertAll(points, point => point is null
            ? ((double Low, double High)?)null
            : StudyFigure.ComputeInterval(measure, point.Values));
        return new(
            measure.Column,
            [.. points.Select(point => point?.Mean)],
            [.. intervals.Select(interval => KeepFinite(interval?.Low))],
            [.. intervals.Select(interval => KeepFinite(interval?.High))],
            [.. points.Select(point => point?.Values.Min())],
            [.. points.Select(point => point?.Values.Max())]);

        static double? KeepFinite(double? value) => double.IsFinite(value ?? 0) ? value : null;
    }
}
