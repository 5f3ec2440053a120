namespace Starling.Runs.Studies.Records;

/// <summary>Finds the shortest labels that distinguish experiments, such as "fedprox mu 0.1".</summary>
internal static class ExperimentLabels
{
    // A label with more keys is too long to read.
    private const int MaxKeys = 3;
    private const string Name = "name", Algorithm = "algorithm.name", Seed = "seed";

    // The keys that select the type of a section, and with it the other keys that the section has.
    public static IReadOnlyList<string> Selectors { get; } = ["kind", "name", "source"];

    /// <summary>The section whose type a key selects, such as topology for topology.kind, or else the key.</summary>
    public static string WithoutSelector(string key) =>
        key.LastIndexOf('.') is > 0 and var dot && Selectors.Contains(key[(dot + 1)..]) ? key[..dot] : key;

    /// <summary>Labels arms by name, algorithm or differing keys, and numbers them if none of these distinguishes them.</summary>
    /// <param name="arms">The keys of each arm.</param>
    public static string[] ForArms(IReadOnlyList<IReadOnlyDictionary<string, string>> arms) =>
        LabelByKeys(arms) ?? [.. arms.Select((arm, i) => $"{Label(arm, [Name])} {i + 1}")];

    /// <summary>Like <see cref="ForArms"/>, but with <see cref="AddChanges"/> in place of numbers, which depend on the order.</summary>
    public static string[] ForRows(IReadOnlyList<IReadOnlyDictionary<string, string>> arms) => LabelByKeys(arms) ?? AddChanges(arms);

    /// <summary>Labels arms by name, and says what each has changed if others have the same name.</summary>
    public static string[] AddChanges(IReadOnlyList<IReadOnlyDictionary<string, string>> arms) =>
    [
        .. arms.Zip(Namesakes.DescribeChanges(arms), (arm, changes) => Label(arm, [Name]) + (changes is null ? "" : $" ({changes})")),
    ];

    /// <summary>Whether <see cref="ForArms"/> has to number these arms.</summary>
    public static bool AreNumbered(IReadOnlyList<IReadOnlyDictionary<string, string>> arms) => LabelByKeys(arms) is null;

    /// <summary>Labels runs by name. Runs that share a name also get their algorithm, differing keys and seed, or else their id.</summary>
    public static string[] ForRuns(IReadOnlyList<ScoredRun> runs)
    {
        var labels = runs.GroupBy(run => run.Manifest.Name).SelectMany(group => group.Zip(ForNamesakes([.. group]))).ToDictionary();
        return [.. runs.Select(run => labels[run])];
    }

    /// <summary>Returns "alpha" for data.partition.alpha, and "topology" for topology.kind.</summary>
    public static string ShortenKey(string key) => key.Contains(' ') ? key : WithoutSelector(key).Split('.')[^1];

    private static string[]? LabelByKeys(IReadOnlyList<IReadOnlyDictionary<string, string>> arms) => FirstDistinct(
        arms, [Name], [Algorithm], [Name, Algorithm],
        [Algorithm, .. Settings(Configuration.Contrasting(arms))], [Algorithm, .. Settings(Configuration.Differing(arms))]);

    private static IEnumerable<string> ForNamesakes(ScoredRun[] runs)
    {
        var (name, keys) = (runs[0].Manifest.Name, Array.ConvertAll(runs, run => run.Keys));
        if (runs.Length == 1)
            return [name];
        string[] differing = [.. Configuration.Contrasting(keys)];
        string[] all = [.. differing.Intersect([Algorithm]), .. Settings(differing), .. differing.Intersect([Seed])];
        var suffixes = FirstDistinct(keys, [Algorithm], [Seed], [Algorithm, Seed], all)
            ?? Array.ConvertAll(runs, run => Path.GetFileName(run.Folder));
        return AreDistinct(suffixes) ? suffixes.Select(suffix => $"{name} {suffix}") : runs.Select(run => run.Folder);
    }

    private static string[] Settings(IEnumerable<string> keys) =>
        keys.Where(key => key is not (Name or Algorithm) && !Configuration.IsIdle(key)).ToArray() is { Length: <= MaxKeys } few ? few : [];

    private static string[]? FirstDistinct(IReadOnlyList<IReadOnlyDictionary<string, string>> experiments, params string[][] choices) =>
        choices.Select(keys => experiments.Select(experiment => Label(experiment, keys)).ToArray()).FirstOrDefault(AreDistinct);

    private static bool AreDistinct(string[] labels) => labels.Distinct().Count() == labels.Length && !labels.Contains("");

    private static string Label(IReadOnlyDictionary<string, string> experiment, string[] keys) => string.Join(' ', keys
        .Where(experiment.ContainsKey)
        .Select(key => key is Name or Algorithm ? experiment[key] : $"{ShortenKey(key)} {experiment[key]}"));
}
