using System.Collections.Concurrent;
using System.IO.Compression;

namespace Starling.Simulation.Tests.Generated;

/// <summary>Checks that an accepted key changes a result or gets a finding, and that such a finding is true. Thread-safe.</summary>
internal sealed class KeyEffects(Workbench bench)
{
    // Rounding errors grow in the longer runs.
    private const double LaterRounding = 1e-5;

    // A short run may show no effect by chance.
    private static readonly string[][] _retries = [["seed=1", "rounds=30"], ["seed=2", "rounds=30"], ["seed=3", "rounds=60"]];

    private readonly ConcurrentDictionary<string, Lazy<LoadedRun?>> _bySets = [];
    private readonly ConcurrentDictionary<string, Lazy<RunResults>> _byHash = [];
    private readonly ConcurrentDictionary<Exemption, bool> _used = [];

    /// <summary>The exemptions that a check has needed.</summary>
    public ICollection<Exemption> UsedExemptions => _used.Keys;

    /// <summary>Adds a feature with its prerequisites. Returns null if it is rejected.</summary>
    public Combination? TryAdd(Combination plain, Feature feature)
    {
        var combination = plain with { Features = [.. plain.Features, feature] };
        return Load(combination) is null ? bench.TryAdd(plain, feature, _ => true) : combination;
    }

    public bool Accepts(Combination combination) => Load(combination) is not null;

    /// <summary>Checks one feature of an accepted combination.</summary>
    public IEnumerable<string> Check(Combination combination, Feature feature)
    {
        var with = Load(combination)!;
        if (Load(combination.Without(feature)) is not { } without || without.Hash == with.Hash)
            return [];
        var description = $"{feature.Set} in {combination.Description}";
        if (Differ(with, without, feature))
            return ClaimsNoEffect(with, without, feature) ? [$"false finding: {description}"] : [];
        if (IsReported(with, feature.Key) || IsExempt(description, with, "idle", "effect"))
            return [];
        return _retries.Any(sets => HasEffect(combination.With(sets), feature)) ? [] : [$"effect: {description}"];
    }

    /// <summary>Checks that algorithms which train the same model say so.</summary>
    public IEnumerable<string> CheckDistinct(IEnumerable<Combination> combinations, string regime)
    {
        var runs = (from combination in combinations
                    let run = Load(combination)
                    where run is not null && !IsReported(run, "algorithm")
                    select (combination.Algorithm.Name, Run: run)).ToArray();
        return from first in runs.Index()
               from second in runs.Skip(first.Index + 1)
               where !first.Item.Run.Results.Value.TrainsOtherModel(second.Run.Results.Value)
               let description = $"{first.Item.Name} = {second.Name} in {regime}"
               where !IsExempt(description, second.Run, "same")
               select $"same: {description}";
    }

    private static bool IsInside(string key, string section) => $"{key}.".StartsWith($"{section}.", StringComparison.Ordinal);

    // A text begins with a key. It covers that key, the section around it, and the keys inside it. The algorithm stands for its options.
    private static bool IsReported(LoadedRun run, string key)
    {
        var texts = key.Split('.')[0] is "evaluation" or "output" or "federation" ? run.Notes : run.Findings;
        return texts.Value.Select(text => text.Split(':')[0].Replace("algorithm.name", "algorithm"))
            .Any(named => IsInside(key, named) || IsInside(named, key));
    }

    // If the section's own value for the key has an effect, replacing it by an idle one changes the result.
    private static bool ClaimsNoEffect(LoadedRun with, LoadedRun without, Feature feature)
    {
        var replacesValue = feature.Context.LastOrDefault()?.Contains($" {feature.Key.Split('.')[^1]}: ", StringComparison.Ordinal) == true;
        var replacesSection = feature.Value.StartsWith('{') && without.Sets.Any(set => Combination.KeyOf(set) == feature.Key);
        return with.Idle.Value.Any(key => IsInside(feature.Key, key)
            && (without.Idle.Value.Contains(key) || (key == feature.Key && !replacesValue && !replacesSection)));
    }

    private bool IsExempt(string description, LoadedRun run, params string[] properties)
    {
        var exemptions = Array.FindAll(Exemption.All, one => properties.Contains(one.Property) && one.Covers(description, () => run.Notes.Value));
        foreach (var exemption in exemptions)
            _used[exemption] = true;
        return exemptions.Length > 0;
    }

    private bool HasEffect(Combination combination, Feature feature) =>
        Load(combination) is { } with && Load(combination.Without(feature)) is { } without && Differ(with, without, feature, LaterRounding);

    private static bool Differ(LoadedRun with, LoadedRun without, Feature feature, double rounding = RunResults.Rounding)
    {
        var section = feature.Key.Split('.')[0];
        if (section == "output")
            return CountOutputs(with.Experiment) > CountOutputs(without.Experiment);
        var (one, other) = (with.Results.Value, without.Results.Value);
        return one.TrainsOtherModel(other, rounding) || section switch
        {
            "compression" => one.Bytes != other.Bytes,
            "devices" or "network" or "availability" or "schedule" => one.Times != other.Times,
            "evaluation" => one.Columns != other.Columns,
            _ => false,
        };
    }

    private static int CountOutputs(Experiment experiment)
    {
        using var folder = new TempFolder();
        var recorder = new Recorder();
        recorder.Run(experiment with { Output = experiment.Output with { Directory = folder.Path } });
        return Directory.GetFiles(recorder.Directory).Sum(CountArrays);
    }

    private static int CountArrays(string path)
    {
        if (Path.GetExtension(path) != ".npz")
            return 1;
        using var archive = ZipFile.OpenRead(path);
        return archive.Entries.Count;
    }

    private LoadedRun? Load(Combination combination) => _bySets.GetOrAdd(string.Join('\n', combination.Sets), _ => new(() =>
        bench.TryLoad(combination) is { } setup
            ? new(setup, combination.Sets, _byHash.GetOrAdd(setup.File.Hash, _ => new(() => RunResults.Train(setup))))
            : null)).Value;

    private sealed record LoadedRun(RunSetup Setup, string[] Sets, Lazy<RunResults> Results)
    {
        public string Hash => Setup.File.Hash;

        public Experiment Experiment => Setup.Experiment;

        public Lazy<string[]> Notes { get; } = new(() => [.. Setup.Notes]);

        public Lazy<string[]> Findings { get; } =
            new(() => [.. Setup.ListStoredFindings().Where(finding => finding.Severity != Severities.Advice).Select(finding => finding.Text)]);

        public Lazy<string[]> Idle { get; } = new(() =>
            [.. IdleKeys.List(Setup).Where(idle => idle.Outcome == IdleKey.NoEffect).Select(idle => idle.Key)]);
    }
}
