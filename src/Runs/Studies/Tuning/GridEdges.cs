using Starling.Experiments.Schema;

namespace Starling.Runs.Studies.Tuning;

/// <summary>Finds the tuned keys whose best value may lie outside of the values that were tried, and widens the grids of rates.</summary>
internal static class GridEdges
{
    private const int MaxAdded = 4;

    /// <summary>Returns the learning rates whose chosen value is at an edge.</summary>
    public static IEnumerable<string> ListRatesAtEdge(TuningResult tuning, IReadOnlyDictionary<string, string> keys) =>
        tuning.Chosen.Keys.Where(key => IsLearningRate(key) && FindEdge(tuning, key, keys) is not null);

    /// <summary>Returns the candidates that continue the grid of a learning rate by the ratio of its two outer values, or none.</summary>
    public static Candidate[] Widen(PlannedArm arm, TuningResult tuning, IReadOnlyDictionary<string, string> keys)
    {
        foreach (var key in tuning.Chosen.Keys.Where(IsLearningRate))
        {
            if (FindEdge(tuning, key, keys, countsTies: !arm.HasEarlierTuning) is not var (outer, inner))
                continue;
            var text = (outer * outer / inner).ToString("g3", CultureInfo.InvariantCulture);
            var added = arm.Distinct.Where(one => one.WidenedKey == key).DistinctBy(one => one.Values[key]).Count();
            if (added == MaxAdded || Configuration.ParseNumber(text) is not { } next || next == 0 || (next - outer) * (outer - inner) <= 0)
                continue;
            return
            [
                .. from one in arm.Distinct
                   where Configuration.ParseNumber(one.Values[key]) == outer
                   let values = new Dictionary<string, string>(one.Values) { [key] = text }
                   select new Candidate(values, one.Experiment.With(key, next)) { WidenedKey = key },
            ];
        }

        return [];
    }

    private static bool IsLearningRate(string key) =>
        key.EndsWith("learning_rate", StringComparison.Ordinal) && key.Split('.') is ["local" or "algorithm", _];

    /// <summary>Returns the outer value of a key and its neighbour, if that value is the best, and going further can help.</summary>
    /// <param name="keys">The keys of the arm's experiment, which select the kinds of its sections.</param>
    /// <param name="countsTies">Whether a value that scores as well as the chosen one counts too. The upper edge comes first.</param>
    public static (double Outer, double Inner)? FindEdge(
        TuningResult tuning, string key, IReadOnlyDictionary<string, string> keys, bool countsTies = false)
    {
        var values = tuning.Tried.Select(tried => Configuration.ParseNumber(tried.Values[key])).Distinct().Order().ToArray();
        if (values.Length < 2 || values.Contains(null) || Configuration.ParseNumber(tuning.Chosen[key]) is not { } chosen)
            return null;
        if (tuning.ListTwinsOfChosen().Any(twin => Configuration.ParseNumber(twin.Values[key]) != chosen))
            return null;
        var result = tuning.Tried.FirstOrDefault(tuning.IsChosen)?.Result;
        var tied = tuning.Tried.Where(trial => countsTies && trial.Result == result);
        double?[] best = [chosen, .. tied.Select(trial => Configuration.ParseNumber(trial.Values[key]))];

        // The range of a plug-in's option is not known here, but few can be negative.
        var option = SchemaLookup.FindOption(key, keys);
        if (best.Contains(values[^1]) && values[^1] < (option?.Max ?? double.PositiveInfinity))
            return (values[^1]!.Value, values[^2]!.Value);
        return best.Contains(values[0]) && values[0] != (option?.Min ?? 0) ? (values[0]!.Value, values[1]!.Value) : null;
    }
}
