namespace Starling.Simulation.Tests.Generated;

/// <summary>An algorithm with some features, as overrides of the <see cref="Workbench"/>'s experiment.</summary>
/// <param name="Algorithm">The algorithm.</param>
/// <param name="Problem">The overrides that describe the problem. They are not part of <see cref="Description"/>.</param>
internal sealed record Combination(AlgorithmEntry Algorithm, string[] Problem)
{
    public const string Clock = "devices={ kind: uniform, per_sample: 1ms, spread: 3, jitter: 0.2 }";

    /// <summary>Overrides that were added because a feature is rejected without them.</summary>
    public string[] Prerequisites { get; init; } = [];

    public Feature[] Features { get; init; } = [];

    /// <summary>All overrides. Whole sections come before the keys inside them, and features after what they replace.</summary>
    public string[] Sets =>
        [.. ListRequirements().Concat(Problem).Concat(Additions).SelectMany(ReplaceSteps).OrderBy(set => KeyOf(set).Count('.'))];

    public string Description => $"{Algorithm.Name} {string.Join(' ', Additions)} ";

    private IEnumerable<string> Additions => Prerequisites.Concat(Features.SelectMany(feature => feature.Context.Append(feature.Set)));

    public static string KeyOf(string set) => set[..set.IndexOf('=', StringComparison.Ordinal)];

    public Combination With(params string[] problem) => this with { Problem = [.. Problem, .. problem] };

    /// <summary>Removes a feature's own key, and keeps the sections around it.</summary>
    public Combination Without(Feature feature) =>
        this with { Prerequisites = [.. Prerequisites, .. feature.Context], Features = [.. Features.Except([feature])] };

    private static string[] ReplaceSteps(string set) => KeyOf(set) == "local.epochs" ? [set, "local.steps=null"] : [set];

    private IEnumerable<string> ListRequirements() => new (bool Applies, string Set)[]
    {
        (true, $"algorithm={FeatureCatalogue.WriteAlgorithm(Algorithm)}"),
        (Algorithm.Kind == AlgorithmKind.OneStep || Algorithm.NeedsSingleStep, "local.steps=1"),
        (Algorithm.Kind == AlgorithmKind.Gossip, Algorithm.NeedsPairs ? "topology={ kind: pairs }" : "topology={ kind: ring }"),
        (Algorithm.Compression == CompressionUse.Own, "compression.up={ kind: top_k, fraction: 0.25 }"),
        (Algorithm.NeedsLevels, "bilevel={ upper: { kind: weights, ridge: 0.02 } }"),
        (Algorithm.NeedsModel is not null, $"model={{ kind: {Algorithm.NeedsModel}, components: 2 }}"),
        (Algorithm.NeedsAdapters, "model.parts={ adapters: { rank: 3 } }"),
        (Algorithm.NeedsSharedData, $"data.partition={{ kind: pool, samples: {Samples.TrainCount} }}"),
        (Algorithm.NeedsFullBatches, "local.batch_size=full"),
        (Algorithm.NeedsSingleUploads, Clock),
        (Algorithm.NeedsSingleUploads, "schedule={ kind: asynchronous }"),
    }.Where(need => need.Applies).Select(need => need.Set);
}
