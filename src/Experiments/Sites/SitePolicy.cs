namespace Starling.Experiments.Sites;

/// <summary>The file of <c>join --allow</c>: the values that a site accepts for some keys of an experiment.</summary>
internal sealed class SitePolicy
{
    private const string Columns = "data.columns";
    private const string Label = "data.label";
    private const int MaxDepth = 5;

    private readonly Dictionary<string, Rule> _rules = [];
    private readonly ErrorList _errors = new();
    private readonly HashSet<string> _keys;
    private readonly string _folder;

    private SitePolicy(string path, Catalogue catalogue)
    {
        _keys = [.. ListKeys(ExperimentSchema.Root(catalogue), 1), OfferedExperiment.StatisticsKey];
        _folder = Path.GetDirectoryName(Path.GetFullPath(path))!;
    }

    /// <summary>The budget that the site enforces, or null.</summary>
    public PrivacyRule? Privacy { get; private set; }

    /// <summary>With <see cref="Privacy"/>, a column of the site's file that needs normalisation, or null.</summary>
    public string? ExtremeColumn { get; set; }

    /// <summary>Whether a rule names columns, so that files must be read by name.</summary>
    public bool LimitsColumns => _rules.ContainsKey(Columns) || _rules.ContainsKey(Label);

    /// <exception cref="InputException">The file is missing or empty, or has an unknown key or an invalid rule.</exception>
    public static SitePolicy Read(string path, Catalogue catalogue)
    {
        var text = InputFile.Read(path, file => file.Length <= ExperimentFile.MaxBytes
            ? TextFile.Read(path, file, TextRules.Utf8, reader => reader.ReadToEnd())
            : throw new InputException($"--allow: {path} has more than {ExperimentFile.MaxBytes} bytes; name a file of rules."));
        var policy = new SitePolicy(path, catalogue);
        if (YamlReader.Read(text, line => new(path, (int)line), policy._errors) is MapNode rules)
            policy.AddRules("", rules);
        if (!policy._errors.IsEmpty)
            throw policy._errors.ToException();
        if (policy._rules.Count == 0 && policy.Privacy is null)
            throw new InputException($"--allow: {path} has no rules; write one per line, as in `rounds: {{ max: 200 }}`.");
        return policy;
    }

    /// <summary>Returns each key whose value is not allowed, with a message for the site's user.</summary>
    public IEnumerable<(string Key, string Message)> ListViolations(OfferedExperiment offer)
    {
        var hasHeader = offer.Experiment.Data.Options["header"] is not false;
        foreach (var (key, (place, allows)) in _rules)
        {
            if (key is Columns or Label && !hasHeader)
                yield return (key, $"{place}: this rule needs column names, but data.header is false; add headers, or remove the rule.");
            else if (offer.FindValues(key) is not { } values)
                yield return (key, $"{place}: the experiment does not tell sites its {key}; have it set, or remove the rule.");
            else if (Array.FindAll(values, value => !allows(value)) is [_, ..] forbidden)
                yield return (key, $"{place}: {key} does not allow {Names.List(forbidden, "values")}; change the rule or the experiment.");
        }

        if (hasHeader && !_rules.ContainsKey(Label) && _rules.TryGetValue(Columns, out var columns) && !columns.Allows(offer.Label))
            yield return (Label, $"{columns.Place}: the label column '{offer.Label}' is not allowed; to allow it, add it to {Columns}.");
    }

    // Some sections can contain themselves.
    private static IEnumerable<string> ListKeys(SectionSpec section, int depth)
    {
        if (section.Selector is { } selector)
            yield return selector;
        foreach (var option in section.Keys.Concat(section.Kinds.SelectMany(kind => kind.Options)).Distinct())
        {
            if (option.Section is null)
                yield return option.Name;
            foreach (var key in option.Section is { } inner && depth < MaxDepth ? ListKeys(inner, depth + 1) : [])
                yield return $"{option.Name}.{key}";
        }
    }

    // NaN fails every comparison.
    private static double ParseNumber(string? text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number : double.NaN;

    private static Dictionary<string, double> ParseNumbers(Node node) => ((node as MapNode)?.Entries ?? []).DistinctBy(one => one.Key)
        .ToDictionary(one => one.Key, one => ParseNumber((one.Value as ScalarNode)?.Text));

    private static Predicate<string>? ParseRule(string key, Node node)
    {
        if (node is MapNode range)
            return ParseRange(range);
        var items = (node as ListNode)?.Items ?? [node];
        if (!items.All(item => item is ScalarNode { Text: not "" }))
            return null;
        var allowed = items.Cast<ScalarNode>().Select(item => item.Text).ToHashSet();
        if (key == OfferedExperiment.StatisticsKey && !allowed.IsSubsetOf(OfferedExperiment.StatisticKinds))
            return null;
        if (key is not (Columns or Label))
            return value => allowed.Contains(value) || allowed.Any(one => ParseNumber(one) == ParseNumber(value));
        var names = allowed.Select(Names.KeyOf).ToHashSet();
        return value => names.Contains(Names.KeyOf(value));
    }

    private static Predicate<string>? ParseRange(MapNode range)
    {
        var limits = ParseNumbers(range);
        var min = limits.GetValueOrDefault("min", double.NegativeInfinity);
        var max = limits.GetValueOrDefault("max", double.PositiveInfinity);
        var isValid = limits.Count > 0 && limits.Keys.All(name => name is "min" or "max") && min <= max;
        return isValid ? IsInRange : null;

        bool IsInRange(string value)
        {
            var number = value == "full" ? double.PositiveInfinity : ParseNumber(value);
            return number >= min && number <= max;
        }
    }

    private void AddRules(string prefix, MapNode rules)
    {
        foreach (var (name, place, value) in rules.Entries)
        {
            var key = prefix + name;
            if (key == PrivacyRule.Key)
                AddPrivacyRule(place, value);
            else if (_keys.Contains(key))
                AddRule(key, place, value);
            else if (_keys.FirstOrDefault(known => known.StartsWith($"{key}.", StringComparison.Ordinal)) is not { } inner)
                _errors.Add(place, key, $"not a key of experiment files{Spelling.Suggest(key, [.. _keys, PrivacyRule.Key])}");
            else if (value is MapNode section)
                AddRules($"{key}.", section);
            else
                _errors.Add(place, key, $"this is a section; name one of its keys, such as {inner}");
        }
    }

    private void AddPrivacyRule(Place place, Node value)
    {
        Privacy = PrivacyRule.Parse(ParseNumbers(value), _folder, place, _errors);
        if (Privacy is null)
            return;
        foreach (var entry in ((MapNode)value).Entries.Where(entry => entry.Key == PrivacyRule.LedgerKey))
        {
            if (entry.Value is ScalarNode { IsNull: false, Text: not ("" or ['~', ..]) } file && !file.Text.Contains('\0'))
                Privacy = Privacy with { Ledger = RealPath.Resolve(Path.Combine(_folder, file.Text)) };
            else
                _errors.Add(place, $"{PrivacyRule.Key}.{entry.Key}", "expected a file's path without ~, such as privacy-ledger");
        }
    }

    private void AddRule(string key, Place place, Node value)
    {
        var expected = key == OfferedExperiment.StatisticsKey
            ? $"some of [{string.Join(", ", OfferedExperiment.StatisticKinds)}]"
            : "a list of allowed values, or a range such as { min: 1, max: 200 }";
        if (ParseRule(key, value) is not { } allows)
            _errors.Add(place, key, $"expected {expected}");
        else if (key is FittedKeys.Missing or FittedKeys.Weights && (allows(TableRules.Mean) || allows(ModelSchema.Balanced)))
            _errors.Add(place, key, "the server replaces this word with numbers; limit what is sent instead, as in `statistics: [means]`");
        else if (!_rules.TryAdd(key, new(place, allows)))
            _errors.Add(place, key, "this key has two rules; remove one");
    }

    private sealed record Rule(Place Place, Predicate<string> Allows);
}
