using Starling.Algorithms.Distributed;
using Starling.Algorithms.Federated;
using Starling.Experiments.Setup.Data;

namespace Starling.Runs.Keys;

/// <summary>The keys of a resolved file that <see cref="DerivedDefaults"/> may have set. No file of the user's may show them.</summary>
internal static class DerivedValues
{
    /// <summary>EControl derives it from the compressor.</summary>
    public const string Eta = "algorithm.eta";

    private const string Factor = $"{DerivedDefaults.Staleness}.factor";

    /// <summary>Returns those that change the steps of training.</summary>
    public static IEnumerable<string> ListForSteps(IReadOnlyDictionary<string, string> keys)
    {
        var algorithm = AlgorithmCatalogue.All.FirstOrDefault(entry => entry.Name == keys.GetValueOrDefault("algorithm.name"));
        var correctsParticipation = algorithm == FedAu.Entry || keys.GetValueOrDefault(DerivedDefaults.Weighting) == "inverse_probability";
        if (correctsParticipation && keys.GetValueOrDefault(DerivedDefaults.ServerRate) != "1")
            yield return DerivedDefaults.ServerRate;
        if (keys.ContainsKey(Factor))
            yield return Factor;
        if (keys.ContainsKey(Factor) && algorithm is not null && DerivedDefaults.HasRateForStaleness(algorithm))
            yield return DerivedDefaults.ServerRate;
        if (keys.ContainsKey(Factor) && algorithm == FedSpeed.Entry)
            yield return DerivedDefaults.Lambda;
        if (algorithm == EControl.Entry)
            yield return Eta;
        if (keys.GetValueOrDefault(DerivedDefaults.Unbiased) == "true")
            yield return DerivedDefaults.Unbiased;
        if (algorithm is { IsAsynchronous: true } && keys.ContainsKey(DerivedDefaults.Total))
            yield return DerivedDefaults.Total;
    }

    /// <summary>Returns all of them with their values, in the order of the file.</summary>
    public static OrderedDictionary<string, string> ListAll(string text)
    {
        var keys = Configuration.ReadKeys(text);
        string?[] others =
        [
            DerivedDefaults.Order,
            ScaleDefaults.Features,
            ScaleDefaults.Targets,
            PersonalDefaults.Key,
            HeldOutSamples.ShareKey,
            keys.ContainsKey("aggregation.kind") ? DerivedDefaults.Weighting : null,
            keys.GetValueOrDefault(DerivedDefaults.Objective) == GlobalObjectives.Samples ? DerivedDefaults.Objective : null,
        ];
        return new(keys.IntersectBy([.. others, .. ListForSteps(keys)], key => key.Key));
    }

    /// <summary>Returns a value with at most three significant digits.</summary>
    public static string Shorten(string value) =>
        double.TryParse(value, CultureInfo.InvariantCulture, out var number) && !double.IsInteger(number)
            ? number.ToString("G3", CultureInfo.InvariantCulture).Replace("E-0", "e-", StringComparison.Ordinal)
            : value;
}
