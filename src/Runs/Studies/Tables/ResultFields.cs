namespace Starling.Runs.Studies.Tables;

/// <summary>A value of each arm as programs read it.</summary>
/// <param name="Name">Its name in table.csv and in JSON.</param>
/// <param name="Read">Returns a string, an int, a double or null. Accuracies are fractions.</param>
internal sealed record ResultField(string Name, Func<ArmResult, object?> Read);

/// <summary>Declares the values of an arm's result, and lists those of table.csv and of <c>--json</c>.</summary>
internal static class ResultFields
{
    private static readonly ResultField[] _result =
    [
        new("seeds", result => result.Row.Seeds),
        new("diverged", result => result.Row.Diverged),
        new("measure", result => result.Row.Measure.OutputName),
        new("result", result => result.Row.Mean),
        new("deviation", result => result.Row.Results is null ? null : result.Row.Deviation),
        new("difference", result => result.Row.LinearDifference?.Mean),
        new("low", result => result.Row.LinearDifference?.Low),
        new("high", result => result.Row.LinearDifference?.High),
    ];

    private static readonly ResultField _level =
        new("level", result => result.Row.Difference is { HalfWidth: not null } test ? 1 - test.Alpha : null);

    private static readonly ResultField[] _verdict =
        [new("verdict", result => result.Row.Verdict), new("target", result => result.Scores.Target)];

    private static readonly ResultField _reached = new("reached", result => result.Row.Reached);

    private static readonly ResultField[] _costs =
    [
        new("rounds_to_target", result => KeepFinite(result.Row.RoundsToTarget)),
        new("bytes", result => result.Row.Bytes),
        new("gradients", result => result.Row.Gradients),
    ];

    private static readonly ResultField[] _recorded =
        [new(Setting.LabelDistance, result => result.Arm.LabelDistance), new(Setting.SpectralGap, result => result.Arm.SpectralGap)];

    private static readonly ResultField _neighbourhood = new(Setting.NeighbourhoodDistance, result => result.Arm.NeighbourhoodDistance);

    private static readonly ResultField[] _times =
    [
        new("simulated_seconds", result => result.Row.Seconds),
        new("seconds_to_target", result => KeepFinite(result.Row.SecondsToTarget)),
    ];

    private static readonly ResultField[] _ratio =
    [
        new("ratio", result => result.Row.Ratio?.Mean),
        new("ratio_low", result => result.Row.Ratio?.Low),
        new("ratio_high", result => result.Row.Ratio?.High),
    ];

    /// <summary>Returns the columns of table.csv between the varied and the tuned keys.</summary>
    public static ResultField[] ListForCsv(ArmComparison comparison) =>
    [
        .. _result, _level, .. _verdict, _reached, .. _costs,
        .. comparison.IsSweep ? _recorded : [],
        .. comparison.IsSweep && comparison.Rows.Any(row => row.Seconds is not null) ? _times : [],
        .. comparison.Measure.IsGeometric ? _ratio : [],
        .. comparison.Arms.Any(arm => arm.NeighbourhoodDistance is not null) ? [_neighbourhood] : (ResultField[])[],
    ];

    /// <summary>Returns the lines of <c>--json</c>, one for each arm and setting.</summary>
    public static IEnumerable<Dictionary<string, object?>> ListLines(ArmComparison comparison)
    {
        foreach (var setting in comparison.Results.GroupBy(result => result.Scores))
        {
            var differences = ArmDifferences.Find(setting.Key.Arms);
            foreach (var (place, result) in setting.Index())
            {
                string[] differsIn = [.. differences.Where(key => key.Values[place] != key.Values[0]).Select(key => key.Name)];
                yield return ListForJson(comparison, differsIn).ToDictionary(field => field.Name, field => field.Read(result));
            }
        }
    }

    private static ResultField[] ListForJson(ArmComparison comparison, string[] differsIn) =>
    [
        new("event", _ => "compared"), new("arm", result => result.Row.Name), .. _result, .. _verdict, .. _costs,
        new("reason", result => result.Row.Obstacle?.Explanation), new("differs_in", _ => differsIn), .. _recorded, _neighbourhood,
        .. comparison.IsSweep ? [new("setting", result => result.Arm.Setting.ListTypedValues())] : (ResultField[])[],
        .. comparison.Measure.IsGeometric ? [.. _ratio, _reached] : (ResultField[])[],
    ];

    private static double? KeepFinite(double value) => double.IsFinite(value) ? value : null;
}
