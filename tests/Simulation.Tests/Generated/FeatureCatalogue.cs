using System.Globalization;

namespace Starling.Simulation.Tests.Generated;

/// <summary>Derives features from the schema of the experiment file, so that new keys, kinds and algorithms are included.</summary>
internal static class FeatureCatalogue
{
    private const string LeftOut = "-";

    private static readonly Dictionary<string, string[]> _values =
        Workbench.ReadTable("values.txt", " = ").ToDictionary(row => row.Name, row => row.Text.Split(" | "));

    // The generated problem fixes the kinds of these sections, and only their keys vary.
    private static readonly Dictionary<string, string> _fixedKinds = new() { ["data"] = "csv", ["model"] = "mlp" };

    /// <summary>The features of all sections except <c>algorithm</c>.</summary>
    public static Feature[] Common { get; } =
        [.. ExperimentSchema.Root(Catalogue.BuiltIn).Keys.Where(key => key.Name != "algorithm").SelectMany(key => Derive(new("", "", []), key))];

    public static IEnumerable<Feature> DeriveOptions(AlgorithmEntry entry) =>
        entry.Options.SelectMany(key => Derive(new("algorithm", entry.Name, []), key));

    /// <summary>Returns the <c>algorithm</c> section with values for the required options.</summary>
    public static string WriteAlgorithm(AlgorithmEntry entry) => WriteSection("algorithm", new([]) { Selector = "name" }, entry)!;

    private static IEnumerable<Feature> Derive(Scope scope, Option key)
    {
        var path = scope.PathOf(key);
        if (key is { Kind: OptionKind.Section, Section: { } section } && LookUp(scope, key) is null)
            return DeriveSection(path, key, section, scope.Context);
        var isQuantity = key.Kind is not (OptionKind.Word or OptionKind.Boolean or OptionKind.Section);
        var isTuning = isQuantity && scope.Kind != "" && key.Default is not (null or 0 or 0.0);
        return ChooseValues(scope, key).Select(value => new Feature(path, value, scope.Context) { IsTuning = isTuning })
            .Where(feature => scope.Context.LastOrDefault()?.Contains($" {key.Name}: {feature.Value}", StringComparison.Ordinal) != true);
    }

    private static IEnumerable<Feature> DeriveSection(string path, Option key, SectionSpec section, string[] context)
    {
        if (_fixedKinds.TryGetValue(path, out var name))
            return DeriveKeys(path, section, section.Kinds.Named(name), context);
        if (section.Selector is null && !key.Nullable)
            return DeriveKeys(path, section, null, context);

        List<Feature> features = [];
        foreach (var kind in section.Kinds.DefaultIfEmpty())
        {
            if (WriteSection(path, section, kind) is not { } value)
                continue;
            var feature = new Feature(path, value, context);
            if (kind is null || kind.Name != section.DefaultKind)
                features.Add(feature);
            features.AddRange(DeriveKeys(path, section, kind, [.. context, feature.Set]));
        }

        return features;
    }

    private static IEnumerable<Feature> DeriveKeys(string path, SectionSpec section, Kind? kind, string[] context) =>
        section.Keys.Concat(kind?.Options ?? []).SelectMany(key => Derive(new(path, kind?.Name ?? "", context), key));

    // Returns null if the kind is left out, or if one of its required keys is.
    private static string? WriteSection(string path, SectionSpec section, Kind? kind)
    {
        var extras = _values.GetValueOrDefault($"{path}[{kind?.Name}]") ?? [];
        if (extras is [LeftOut])
            return null;
        var alternatives = section.ExactlyOne.Concat(kind?.ExactlyOne ?? [])
            .FirstOrDefault(names => _values.GetValueOrDefault($"{path}.{names[0]}") is not [LeftOut]) ?? [];
        List<string> entries = kind is null ? [] : [$"{section.Selector}: {kind.Name}"];
        foreach (var key in section.Keys.Concat(kind?.Options ?? []))
        {
            var isNeeded = key.Required || alternatives.Contains(key.Name) || (kind is AlgorithmEntry && key.Example is not null);
            if (!isNeeded)
                continue;
            if (ChooseValues(new(path, kind?.Name ?? "", []), key).FirstOrDefault() is not { } value)
                return null;
            entries.Add($"{key.Name}: {value}");
        }

        return $"{{ {string.Join(", ", entries.Concat(extras))} }}";
    }

    private static string[]? LookUp(Scope scope, Option key)
    {
        string[] prefixes = [$"{scope.Path}[{scope.Kind}].", $"{scope.Path}.", $"[{scope.Kind}].", ""];
        return prefixes.Select(prefix => _values.GetValueOrDefault(prefix + key.Name)).FirstOrDefault(values => values is not null);
    }

    private static IEnumerable<string> ChooseValues(Scope scope, Option key) => LookUp(scope, key)?.Except([LeftOut]) ?? key switch
    {
        { Kind: OptionKind.Word or OptionKind.WordOrFile } => key.Words.Where(word => word != key.Default?.ToString()),
        { Kind: OptionKind.Boolean } => [key.Default is true ? "false" : "true"],
        { Kind: OptionKind.Duration } => ["3ms"],
        { Sample: { } sample } => [sample],
        { Kind: OptionKind.Integer } => [ChooseNumber(key, 2, 3, 1)],
        { Kind: OptionKind.Number } => [ChooseNumber(key, Convert.ToDouble(key.Default, CultureInfo.InvariantCulture) / 2, 0.3, 2)],
        _ => throw new InvalidOperationException($"Add a value for {scope.PathOf(key)} to values.txt."),
    };

    private static string ChooseNumber(Option key, params double[] candidates)
    {
        var usual = Convert.ToDouble(key.Default, CultureInfo.InvariantCulture);
        return candidates.Append(usual * 2).First(number => number != usual && key.Allows(number)).ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>A section with its selected kind, and the overrides that create it.</summary>
    private sealed record Scope(string Path, string Kind, string[] Context)
    {
        public string PathOf(Option key) => Path == "" ? key.Name : $"{Path}.{key.Name}";
    }
}
