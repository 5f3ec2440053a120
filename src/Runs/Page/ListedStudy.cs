namespace Starling.Runs.Page;

/// <summary>A study as the dashboard lists it.</summary>
/// <param name="Id">Its directory, relative to that of the dashboard.</param>
/// <param name="Name">Its name in the menu.</param>
internal sealed record ListedStudy(string Id, string Name)
{
    /// <summary>The names of its arms, the baseline first.</summary>
    public IReadOnlyList<string> Arms { get; init; } = [];

    /// <summary>The keys that it varies.</summary>
    public IReadOnlyList<string> Varied { get; init; } = [];

    /// <summary>The metric that <c>--measure</c> selected, or null.</summary>
    public ListedMeasure? Measure { get; init; }

    /// <summary>The ids of the runs in its table, in the table's order. Empty until the study is complete.</summary>
    public IReadOnlyList<string> Runs { get; init; } = [];

    /// <summary>Why its study.json cannot be read, or empty.</summary>
    public string Message { get; init; } = "";
}

/// <summary>The metric of a study.</summary>
/// <param name="Name">The value of <c>--measure</c>.</param>
/// <param name="Column">Its column in metrics.csv.</param>
/// <param name="IsShare">Whether it is shown in per cent.</param>
internal sealed record ListedMeasure(string Name, string Column, bool IsShare)
{
    /// <summary>Whether the column is averaged geometrically over rounds and seeds, as in the study's table.</summary>
    public bool IsGeometric => Metric.IsGeometric;

    private Measure Metric => Measure.Parse(Name).Metric;

    /// <inheritdoc cref="ListedRun.AverageLastQuarter"/>
    public double? Score(RunCurves curves) => ListedRun.AverageLastQuarter(curves, Metric);
}
