using System.Text;

namespace Starling.Client.Reference;

/// <summary>Generates docs/reference/compatibility.md by loading a small experiment for each algorithm and feature.</summary>
internal static class CompatibilityPage
{
    private const string Head =
        """
        <!-- Written by `./starling algorithms --pages docs/reference`; change the entry beside the class of the algorithm instead. -->

        # Which algorithms support which features

        The table shows whether Starling accepts an algorithm, with its default options, together with one feature. A dash means that
        the combination is rejected. If it contradicts the algorithm, the error gives the reason. Otherwise, the error says "not
        supported". Other options, or two features together, can add restrictions, so check your file with `starling plan FILE`.


        """;

    private const string BaseExperiment =
        """
        rounds: 5
        device: cpu
        data: { source: digits, clients: 8 }
        model: { kind: mlp, hidden: [16] }
        local: { steps: 2, batch_size: 16, learning_rate: 0.1 }
        """;

    private const string Devices = "devices={ kind: durations, seconds: [1, 1, 1, 1, 2, 2, 2, 2] }";

    /// <summary>The columns. The last assignment selects the feature, and the others are its prerequisites.</summary>
    private static IReadOnlyList<(string Title, string[] Sets)> Features { get; } =
    [
        ("Sampling", ["participation={ kind: bernoulli, probability: 0.5 }"]),
        ("Selection by loss", ["participation={ kind: power-of-choice, count: 4 }"]),
        ("Dropouts", [Devices, "schedule.drop_out=0.1"]),
        ("Async", [Devices, "schedule.staleness={ kind: none }", "schedule.kind=asynchronous"]),
        ("Uplink compression", ["compression.up={ kind: top_k, fraction: 0.1 }"]),
        ("Downlink compression", ["compression.down={ kind: top_k, fraction: 0.1 }"]),
        ("Label flipping", ["attack={ kind: label_flip, count: 1 }"]),
        ("Update attacks", ["attack={ kind: sign_flip, count: 1 }"]),
        ("Robust rules", ["aggregation={ kind: median }"]),
        ("DP-SGD", ["local.privacy={ kind: dp_sgd, clip: 1, noise_multiplier: 1, accounting: none }"]),
        ("Secure aggregation", ["secure_aggregation={}"]),
        ("Edge servers", ["hierarchy={ edge_servers: 2, cloud_every: 2 }"]),
        ("All-reduce", [
            "devices={ kind: constant, per_sample: 1ms }", "network={ kind: constant, up: 1Gbit, down: 1Gbit }", "network.all_reduce=ring",
        ]),
        ("Local optimiser", ["local.optimizer={ kind: adam, keep_state: false }"]),
        ("Curriculum", ["local.curriculum={ order: easy_first }"]),
        ("Adversarial training", ["local.adversarial={ radius: 0.1 }"]),
    ];

    public static string Render(Catalogue catalogue)
    {
        var data = new RecentSource();
        var page = new StringBuilder(Head);
        AppendRow(page, ["Algorithm", .. Features.Select(feature => feature.Title)]);
        AppendRow(page, Enumerable.Repeat("---", Features.Count + 1));
        foreach (var entry in catalogue.Algorithms)
        {
            var cells = Features.Select(feature => IsAccepted(catalogue, entry, feature.Sets, data) ? "yes" : "–");
            AppendRow(page, [$"[`{entry.Name}`](algorithms/{entry.Name}.md)", .. cells]);
        }

        page.Append("\nThe columns stand for these settings. Algorithms that have the option use `weighting: uniform`.\n\n");
        foreach (var (title, sets) in Features)
            page.Append($"- {title}: `{sets[^1].Replace("=", ": ", StringComparison.Ordinal)}`\n");
        return page.ToString();
    }

    // Some combinations are rejected only when the model is loaded.
    private static bool IsAccepted(Catalogue catalogue, AlgorithmEntry entry, string[] feature, RecentSource data)
    {
        List<string> sets = [.. AlgorithmPages.Sets(entry), .. feature];
        if (DerivedDefaults.CanWeighEqually(entry))
            sets.Add("algorithm.weighting=uniform");
        try
        {
            ExperimentSetup.Load(ExperimentFile.Parse(BaseExperiment, "combination.yaml", sets, catalogue) with { Recent = data });
            return true;
        }
        catch (InputException)
        {
            return false;
        }
    }

    private static void AppendRow(StringBuilder page, IEnumerable<string> cells) => page.Append($"| {string.Join(" | ", cells)} |\n");
}
