using static Starling.Experiments.Defaults.DerivedDefaults;

namespace Starling.Experiments.Migrations;

/// <summary>A default that has changed. Stored runs and continued studies that leave the key unset keep the earlier value.</summary>
/// <param name="Key">The dotted key.</param>
/// <param name="EarlierValue">The earlier default, as users read it.</param>
/// <param name="Release">The first release with today's default.</param>
/// <param name="Matters">Whether the two defaults can differ for an experiment that does not set the key.</param>
internal sealed record DefaultChange(string Key, string EarlierValue, string Release, Func<Experiment, bool> Matters)
{
    /// <summary>The release that derived defaults from other keys and from the clients.</summary>
    public const string Derived = "0.5.0";

    public static DefaultChange Backend { get; } =
        new("model.cpu_backend", ResNetModel.Libtorch, "0.2.0", ComputesResNetOnCpu) { IsOmitted = true };

    /// <summary>A stored run may shuffle the nodes of its graph in place of the data. It lists that under <c>corrections</c>.</summary>
    public static DefaultChange Placement { get; } = new(NodePlacement.Key, NodePlacement.Random, Derived, MayHaveShuffledNodes)
    {
        IsOmitted = true,
        EarlierMark = "shuffled-nodes",
    };

    public static IReadOnlyList<DefaultChange> All { get; } =
    [
        Backend,
        Placement,
        new(Order, DataOrder.Index, Derived, one => ClientOrder.IsDrawnByDefault(one) && ClientOrder.FindDataOrder(one) is null)
        {
            IsOmitted = true, CurrentMark = "drawn-groups",
        },
        new(ScaleDefaults.Features, "false", Derived, one => ScaleDefaults.NormalisesColumns(one) || IsRaw(one))
        {
            Value = _ => false, IsOmitted = true, AppliesIfSet = true,
        },
        new(ScaleDefaults.Targets, "[0, 1]", Derived, ScaleDefaults.LacksTargets) { Value = _ => TargetScale.Identity, IsOmitted = true },
        new("attack.clients", "[0, 1, …]", Derived, one => one.Attack is { Clients: null })
        {
            Value = one => new ValueList<int>(Enumerable.Range(0, one.Attack!.Count!.Value)),
            IsOmitted = true,
            CurrentMark = "drawn-attackers",
        },
        new(Unbiased, "false", Derived, one => NeedsScale(one) && one.Compression.Up.Options["unbiased"] is not true)
        {
            Value = _ => false, IsOmitted = true, AppliesIfSet = true,
        },
        new(Total, "rounds", Derived, LacksTotal) { Value = one => one.Rounds, IsOmitted = true },
        new(ServerRate, "0.1", Derived, one => Is(one, "fedopt") && LacksServerRate(one)) { Value = _ => 0.1, IsOmitted = true },
        new(ServerRate, "0.1", Derived, one => Is(one, "fedavgm") || LacksAdaptiveRate(one)) { Value = _ => 0.1 },
        new(ServerRate, "1", Derived, one => Is(one, "fedau")) { Value = _ => 1.0 },
        new(Weighting, GlobalObjectives.Uniform, Derived, one => Is(one, "fedavgm")),
        new(Weighting, GlobalObjectives.Uniform, Derived, PlugInChecks.WeighsPythonBySamples),
        new("algorithm.epsilon", "1e-8", Derived, one => Is(one, "onebit_adam")) { Value = _ => 1e-8 },
        new(Lambda, "10", Derived, HasStaleDuals) { Value = _ => 10.0 },
        new(KeepState, "false", Derived, LacksKeepState) { Value = _ => false },
        new(DerivedDefaults.Staleness, "{ kind: none }", Derived, LacksStaleWeight) { Value = _ => FullWeight },
        new(PersonalDefaults.Key, "false", Derived, PersonalDefaults.Applies) { Value = _ => false, IsOmitted = true },
        new(PersonalDefaults.Key, "false", Derived, PersonalDefaults.IsSwitchedOff)
        {
            Value = _ => false, IsOmitted = true, AppliesIfSet = true,
        },
        new(Objective, GlobalObjectives.Uniform, Derived, one => one.Evaluation.Objective != GlobalObjectives.Uniform),
        new(EvaluationDefaults.Every, "1", Derived, one => one.Evaluation.HasDefaultEvery) { Value = _ => 1, IsSilent = true },
        CreateExact(EvaluationDefaults.LossSamples, EvaluationDefaults.LossMark, EvaluationDefaults.MayEstimateLoss),
        CreateExact(EvaluationDefaults.NodeSamples, EvaluationDefaults.NodesMark, EvaluationDefaults.MayEstimateNodes),
    ];

    /// <summary>Computes the earlier default of an experiment. Null if it is the word <see cref="EarlierValue"/>.</summary>
    public Func<Experiment, object>? Value { get; private init; }

    /// <summary>Whether resolved files lacked the key. They then stay without it, so that they keep their hashes.</summary>
    public bool IsOmitted { get; private init; }

    /// <summary>Whether it changes neither training nor a final result, so that no note mentions it.</summary>
    public bool IsSilent { get; private init; }

    /// <summary>Whether they also lacked it if the user had written the earlier value.</summary>
    public bool AppliesIfSet { get; private init; }

    /// <summary>The name under <c>corrections</c> that marks today's default, if the resolved file does not get the key itself.</summary>
    public string? CurrentMark { get; private init; }

    /// <summary>The name there without which the earlier default did not apply, or null.</summary>
    public string? EarlierMark { get; private init; }

    /// <summary>Returns an experiment with some earlier defaults.</summary>
    public static Experiment Keep(Experiment experiment, DefaultChange[] changes) =>
        changes.Length == 0 ? experiment : changes.Aggregate(experiment with { KeptDefaults = changes }, Restore);

    /// <summary>Returns the experiment as if the user had written the defaults that it keeps.</summary>
    public static Experiment WriteOut(Experiment experiment) => experiment with
    {
        Attack = experiment.Attack is { Clients: not null } attack ? attack with { Count = null } : experiment.Attack,
        KeptDefaults = [],
    };

    /// <summary>Whether a resolved file records neither today's default nor any value of the key.</summary>
    public bool IsEarlierIn(MapNode file) =>
        file.Find(Key.Split('.')) is null or ScalarNode { IsNull: true } && !Lists(file, CurrentMark)
        && (EarlierMark is null || Lists(file, EarlierMark));

    public RunFinding ToFinding(Experiment experiment)
    {
        var kept = $"{Key}: this run keeps {EarlierValue}, which was the default before Starling {Release}";
        var isConfounded = Key == Order && ClientOrder.RefersToNumbers(experiment) && !experiment.KeptDefaults.Contains(Placement);
        var (severity, advice) = isConfounded
            ? (Severities.Warning, "A client's data follows from its number in every seed; start a new run.")
            : (Severities.Advice, "A new run needs this key to match it.");
        return new(severity, Topics.EarlierDefault, $"{kept}. {advice}");
    }

    private static DefaultChange CreateExact(string key, string mark, Func<Experiment, bool> matters) => new(key, "all", Derived, matters)
    {
        Value = _ => EvaluationDefaults.All,
        IsOmitted = true,
        IsSilent = true,
        CurrentMark = mark,
    };

    private static Experiment Restore(Experiment experiment, DefaultChange change) =>
        experiment.With(change.Key, change.Value?.Invoke(experiment) ?? change.EarlierValue);

    private static bool Lists(MapNode file, string? mark) =>
        file.Find("corrections") is ListNode names && names.Items.Any(name => (name as ScalarNode)?.Text == mark);

    private static bool Is(Experiment experiment, params string[] algorithms) => algorithms.Contains(experiment.BuiltIn.Algorithm);

    private static bool IsRaw(Experiment experiment) => experiment.Data is { KeepsRawFeatures: true, Normalise: null };

    private static bool LacksAdaptiveRate(Experiment experiment) =>
        HasRateForStaleness(AlgorithmFacts.EntryOf(experiment)) && LacksServerRate(experiment);

    // A run on a GPU never records the key.
    private static bool ComputesResNetOnCpu(Experiment experiment) =>
        experiment.BuiltIn.Model == ResNetModel.Kind.Name && experiment.Device is "cpu" or "auto";

    private static bool MayHaveShuffledNodes(Experiment experiment) =>
        experiment.BuiltIn.Topology is not null
        && (experiment.Topology!.Options["path"] ?? experiment.Topology.Options["placement"]) is null
        && experiment.Network?.Kind != "edges" && ClientOrder.IsDataByIndex(experiment)
        && ClientOrder.FindDataOrder(experiment) != DataOrder.Random;
}
