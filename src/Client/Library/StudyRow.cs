namespace Starling;

/// <summary>The result of one arm of a study in one setting, as in a row of <c>table.csv</c>. Accuracies are fractions.</summary>
/// <param name="Arm">The name of the arm's file, or of its algorithm if that is varied.</param>
/// <param name="Setting">The value of each varied key except the algorithm, by its dotted name.</param>
/// <param name="Result">The measure, averaged over the seeds. It is NaN if a run has diverged or missed the target.</param>
/// <param name="Low">The lower end of the confidence interval of <see cref="Difference"/>, or null if there is none.</param>
/// <param name="High">Its upper end.</param>
/// <param name="Verdict">
/// <c>baseline</c>, <c>better</c>, <c>worse</c>, <c>open</c> (not significant), <c>same</c> or <c>incomparable</c>. It is empty if there is
/// no test, as with one seed.
/// </param>
/// <example>
/// <code>
/// foreach (var row in rows)
///     Console.WriteLine($"{row.Arm} {row.Setting["topology.kind"]} {row.Result:P1} {row.Verdict}");
/// </code>
/// </example>
public sealed record StudyRow(
    string Arm, IReadOnlyDictionary<string, string> Setting, double Result, double? Low, double? High, string Verdict)
{
    /// <summary>The directories of its runs, by ascending seed. Open one with <see cref="Run(string)"/>, unless it has diverged.</summary>
    public IReadOnlyList<string> RunFolders { get; init; } = [];

    /// <summary>The mean difference from the baseline. Null for the baseline, and for a measure that is compared by ratios.</summary>
    public double? Difference { get; init; }

    /// <summary>The result divided by the baseline's, for measures such as <c>gradient_norm</c> and costs. Otherwise null.</summary>
    public double? Ratio { get; init; }

    /// <summary>The lower end of the confidence interval of <see cref="Ratio"/>, or null if there is none.</summary>
    public double? RatioLow { get; init; }

    /// <summary>The upper end of that interval, or null.</summary>
    public double? RatioHigh { get; init; }
}
