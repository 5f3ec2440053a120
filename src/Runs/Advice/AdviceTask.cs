namespace Starling.Runs.Advice;

/// <summary>A question for advice that can be answered.</summary>
/// <param name="File">The experiment as its file has it.</param>
/// <param name="Setup">The same, loaded.</param>
/// <param name="Links">Files with measured links; none: section <c>network</c> has them.</param>
/// <param name="Steps">The numbers of local steps to try, ascending.</param>
/// <param name="Target">The loss to be reached; null: nothing is trained.</param>
internal sealed record AdviceTask(Experiment File, RunSetup Setup, IReadOnlyList<string> Links, IReadOnlyList<int> Steps, double? Target)
{
    private const int MaxClients = 512;

    /// <summary>What is not as somebody may think, a sentence each.</summary>
    public IEnumerable<string> Notes
    {
        get
        {
            if (File.Compression.Up.Kind != "none")
                yield return "Compressed updates cannot be aggregated in transit, so only the ring pattern was tried.";
            if (Links.Count > 0 && File.Network?.Sites is not null)
                yield return "The sites in the experiment file apply only to the hierarchical pattern; the other patterns use --links.";
            if (File.Local.LearningRateDecay != 1 || File.Algorithm.Options["schedule"] is not null
                || (File.Local.Schedule is { } schedule && schedule["clock"] is not "step"))
            {
                yield return "A learning rate in the experiment file changes per round, regardless of the number of local steps.";
            }
        }
    }

    /// <summary>Checks a question, and loads its experiment.</summary>
    /// <param name="steps">The numbers to try, each at least 1; null: the powers of 2 up to 512 that the algorithm allows.</param>
    /// <exception cref="InputException">The experiment is none whose clients could add up among themselves; all faults.</exception>
    public static AdviceTask Create(Experiment file, IReadOnlyList<string> links, IReadOnlyList<int>? steps, double? target)
    {
        var (entry, late) = (AlgorithmFacts.EntryOf(file), AlgorithmFacts.LateSteps(file));
        var most = entry.Kind == AlgorithmKind.OneStep || entry.NeedsSingleStep ? 1 : int.MaxValue;
        steps ??= [.. Enumerable.Range(0, 10).Select(power => 1 << power).Where(Allows)];
        if (links.Count == 0 && file.Network is { Kind: "edges" } edges)
            links = [edges.Options.Text("path")];
        List<string> faults = [.. FaultsOf(file, hasLinks: links.Count > 0)];
        if (steps.Count == 0 || !steps.All(Allows))
            faults.Add($"algorithm: it needs {(most == 1 ? "exactly one step" : $"more than {late} steps")} per round; adjust --steps.");
        if (faults.Count > 0)
            throw new InputException(faults);
        var setup = Simulator.Load(file.Network is { Kind: "edges" } ? file with { Network = null } : file);
        return setup.Clients is > 1 and <= MaxClients
            ? new(file, setup, links, [.. steps.Distinct().Order()], target)
            : throw new InputException($"data.clients: advise supports 2 to {MaxClients} clients, not {setup.Clients}; "
                + "use `starling time`.");

        bool Allows(int number) => number > late && number <= most;
    }

    private static IEnumerable<string> FaultsOf(Experiment file, bool hasLinks)
    {
        if (!AlgorithmFacts.EntryOf(file).AddsOneVector)
        {
            var allowed = file.Catalogue.Algorithms.Where(entry => entry.AddsOneVector).Select(entry => entry.Name);
            yield return "algorithm.name: advise supports only algorithms that sum one vector over all clients: "
                + $"{string.Join(", ", allowed)}.";
        }

        if (file.Devices is null or { Kind: "durations" })
            yield return "devices: advise needs the compute time per sample; set it, for example { kind: constant, per_sample: 5ms }.";
        if (file.Local.Steps is null)
            yield return "local.epochs: advise needs the same number of steps on every client; set local.steps instead.";
        if (!hasLinks && file.Network is null)
            yield return "network: missing; describe the links in this section, or pass measured links with --links.";
        (string Key, bool IsSet)[] others =
        [
            ("participation", file.BuiltIn.Participation != "full"),
            (file.Schedule is null ? "availability" : "schedule", !TimeSetup.TakesAllOf(file)),
            ("local.partial_work", file.Local.PartialWork is not null),
            ("hierarchy", file.Hierarchy is not null),
            ("aggregation", file.Aggregation is not null),
            ("secure_aggregation", file.SecureAggregation is not null),
            ("compression.down", file.Compression.Down.Kind != "none"),
            ("network.server", !hasLinks && (file.Network?.Server.Up ?? file.Network?.Server.Down) is not null),
        ];
        foreach (var (key, _) in others.Where(other => other.IsSet))
            yield return $"{key}: advise starts from synchronous all-reduce rounds among all clients; remove this setting.";
    }
}
