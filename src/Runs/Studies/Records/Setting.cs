using System.Collections.ObjectModel;

namespace Starling.Runs.Studies.Records;

/// <summary>One combination of the values that a sweep varies. Two settings are equal if they have the same values.</summary>
/// <param name="Values">The value of each varied key, as YAML, in the order of the <c>--vary</c> options.</param>
internal sealed record Setting(IReadOnlyDictionary<string, string> Values)
{
    /// <summary>The names of the values that runs record about their problem.</summary>
    public const string LabelDistance = "label_distance", SpectralGap = "spectral_gap", NeighbourhoodDistance = "neighbourhood_distance";

    private readonly string[] _labels = [.. Values.Values.Select(value => Escapes.OneLine(SearchedKey.LabelOf(value)))];

    /// <summary>The setting of every arm in a study that is not a sweep.</summary>
    public static Setting None { get; } = new(new Dictionary<string, string>());

    /// <summary>The user's names for keys and values.</summary>
    public IReadOnlyDictionary<string, string> Aliases { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>The values as tables show them, such as "0.1" or "ring".</summary>
    public IReadOnlyList<string> Labels => Array.ConvertAll(_labels, label => Aliases.GetValueOrDefault(label, label));

    /// <summary>The keys as tables show them, such as "alpha" for data.partition.alpha.</summary>
    public IReadOnlyList<string> Names
    {
        get
        {
            string[] names = [.. Values.Keys.Select(ExperimentLabels.ShortenKey)];
            var areDistinct = names.Distinct().Count() == names.Length;
            return [.. Values.Keys.Zip(names, (key, name) => Aliases.GetValueOrDefault(key, areDistinct ? name : key))];
        }
    }

    /// <summary>Returns the label of each key, as a number if it is one, for JSON.</summary>
    public Dictionary<string, object> ListTypedValues() =>
        Values.Keys.Zip(Labels, (key, label) => (key, (object?)Configuration.ParseNumber(label) ?? label)).ToDictionary();

    /// <summary>The name of an arm in this setting, such as "fedavg (alpha 0.1)".</summary>
    public string Qualify(string arm) => Values.Count == 0 ? arm : $"{arm} ({this})";

    /// <summary>Returns the setting without some of its keys.</summary>
    public Setting Without(IReadOnlyList<string> keys) =>
        new(Values.Where(value => !keys.Contains(value.Key)).ToDictionary()) { Aliases = Aliases };

    public bool Equals(Setting? other) =>
        other?.Values.Count == Values.Count && Values.All(value => other.Values.GetValueOrDefault(value.Key) == value.Value);

    public override int GetHashCode() => Values.Values.Aggregate(0, (hash, value) => hash ^ value.GetHashCode(StringComparison.Ordinal));

    /// <summary>The keys and values, such as "alpha 0.1, count 5".</summary>
    public override string ToString() => string.Join(", ", Names.Zip(Labels, (name, label) => $"{name} {label}"));
}
