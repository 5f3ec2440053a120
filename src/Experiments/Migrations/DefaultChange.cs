namespace Starling.Experiments.Migrations;

/// <summary>A default that has changed. Stored runs and continued studies that leave the key unset keep the earlier value.</summary>
/// <param name="Key">The dotted key.</param>
/// <param name="EarlierValue">The earlier default, as YAML.</param>
/// <param name="Release">The first release with today's default.</param>
/// <param name="Matters">Whether the two defaults differ for an experiment that does not set the key.</param>
internal sealed record DefaultChange(string Key, string EarlierValue, string Release, Func<Experiment, bool> Matters)
{
    public static IReadOnlyList<DefaultChange> All { get; } =
    [
        new("model.cpu_backend", ResNetModel.Libtorch, "0.2.0", ComputesResNetOnCpu),
        new(NodePlacement.Key, NodePlacement.Index, "0.4.0", ClientOrder.AreNodesConfounded) { Correction = "shuffled-nodes" },
    ];

    /// <summary>The name under <c>corrections</c> that marks today's default, if the resolved file does not get the key itself.</summary>
    public string? Correction { get; init; }

    public string Override => $"{Key}={EarlierValue}";

    /// <summary>Whether a resolved file records today's default, or another value of the key.</summary>
    public bool IsRecordedIn(MapNode file) => file.Find(Key.Split('.')) is ScalarNode { IsNull: false }
        || (file.Find("corrections") is ListNode names && names.Items.Any(name => (name as ScalarNode)?.Text == Correction));

    public RunFinding ToFinding()
    {
        var kept = $"this run keeps {EarlierValue}, which was the default before Starling {Release}";
        return Setup.Correction.All.FirstOrDefault(correction => correction.Name == Correction) is { } reason
            ? new(Severities.Warning, Topics.EarlierDefault, $"{reason.Fault}. For {Key}, {kept}; start a new run.")
            : new(Severities.Advice, Topics.EarlierDefault, $"{Key}: {kept}. A new run needs this key to match it.");
    }

    // A run on a GPU never records the key.
    private static bool ComputesResNetOnCpu(Experiment experiment) =>
        experiment.BuiltIn.Model == ResNetModel.Kind.Name && experiment.Device is "cpu" or "auto";
}
