using Starling.Experiments.Schema;

namespace Starling.Runs.Studies.Tuning;

/// <summary>Finds the tuned keys whose best value may lie outside of the values that were tried.</summary>
internal static class GridEdges
{
    /// <summary>Returns advice if the chosen value of a key is the largest or the smallest, and going further can help.</summary>
    /// <param name="keys">The keys of the arm's experiment, which select the kinds of its sections.</param>
    public static string? Describe(TuningResult tuning, string key, IReadOnlyDictionary<string, string> keys)
    {
        var values = tuning.Tried.Select(tried => Setting.NumberOf(tried.Values[key])).Distinct().ToArray();
        if (values.Length < 2 || values.Contains(null) || Setting.NumberOf(tuning.Chosen[key]) is not { } chosen)
            return null;
        if (tuning.ListTwinsOfChosen().Any(twin => Setting.NumberOf(twin.Values[key]) != chosen))
            return null;

        // The range of a plug-in's option is not known here, but few can be negative.
        var option = SchemaLookup.FindOption(key, keys);
        var best = $"the best {key}, {tuning.Chosen[key]}, is the";
        if (chosen == values.Max() && chosen < (option?.Max ?? double.PositiveInfinity))
            return $"{best} largest value tried; try larger values.";
        if (chosen == values.Min() && chosen != (option?.Min ?? 0))
            return $"{best} smallest value tried; try smaller values.";
        return null;
    }
}
