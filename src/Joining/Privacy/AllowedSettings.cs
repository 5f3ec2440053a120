using Starling.Experiments.Writing;
using Starling.Experiments.Yaml;

namespace Starling.Joining.Privacy;

/// <summary>The keys and values that a private site accepts. Before you add one, make sure that this folder implements it.</summary>
internal static class AllowedSettings
{
    private static readonly Dictionary<string, string[]> _words = new()
    {
        ["algorithm.name"] = ["fedavg"],
        ["model.kind"] = ["linear", "mlp", "cnn", "lenet5"],
        ["model.loss"] = ["cross_entropy", "logistic", "half_squared_error"],
        ["data.source"] = ["external"],
        ["local.privacy.kind"] = ["dp_sgd"],
        ["local.privacy.sampling"] = ["poisson"],
        ["compression.up.kind"] = ["none"],
        ["compression.up.error_feedback"] = ["false"],
        ["compression.down.kind"] = ["none"],
        ["compression.down.error_feedback"] = ["false"],
        ["participation.kind"] = ["full"],
    };

    private static readonly HashSet<string> _anyValue =
    [
        // These decide how one row becomes one gradient, which is then clipped.
        "data.features", "data.classes", "data.image", "data.columns", "data.categories", "data.missing", "data.relabel",
        "data.missing_values", "data.normalise.mean", "data.normalise.deviation", "data.normalise.targets", "model.bias", "model.hidden",
        "model.class_weights",

        // NoisySteps charges for these.
        "local.steps", "local.epochs", "local.batch_size", "local.privacy.clip", "local.privacy.noise_multiplier",

        // These only process gradients that already have their noise.
        "local.learning_rate", "local.learning_rate_decay", "local.momentum", "local.weight_decay",

        // The site's computation does not use these.
        "name", "seed", "rounds", "device", "parallelism", "data.external_clients", "data.ignore_columns", "model.init",
        "local.privacy.delta", "local.privacy.accounting", "algorithm.weighting", "algorithm.server_learning_rate",
        "federation.min_clients", "federation.round_deadline_seconds", "federation.max_update_norm",
        "evaluation.every", "evaluation.split", "evaluation.objective", "evaluation.clients", "evaluation.stop_at_accuracy",
        "output.directory", "output.trajectory", "output.checkpoint_seconds",
    ];

    /// <exception cref="PrivacyRefusal">The experiment has a key or a value that is not listed.</exception>
    public static void Check(Experiments.Experiment experiment)
    {
        // The resolved text has every key that has an effect, including those that later versions add.
        var text = ResolvedExperimentWriter.Write(experiment, _ => "runs");
        var errors = new ErrorList();
        if (YamlReader.Read(text, _ => new("experiment", 0), errors) is not MapNode root || !errors.IsEmpty)
            throw new PrivacyRefusal("settings", "they cannot be checked; have the experiment simplified");
        foreach (var entry in root.Entries)
            CheckKey(entry.Key, entry.Value);
    }

    private static void CheckKey(string key, Node node)
    {
        if (_words.TryGetValue(key, out var words))
        {
            if (node is not ScalarNode word || !words.Contains(word.Text))
                throw new PrivacyRefusal(key, $"have it set to {string.Join(" or ", words)}");
            return;
        }

        if (_anyValue.Contains(key) || node is ScalarNode { IsNull: true }
            || (key, node) is ("data.normalise", ScalarNode { Text: "false" }))
            return;
        var isListedSection = _anyValue.Concat(_words.Keys).Any(listed => listed.StartsWith($"{key}.", StringComparison.Ordinal));
        if (node is not MapNode section || !isListedSection)
            throw new PrivacyRefusal(key, "have it removed");
        foreach (var entry in section.Entries)
            CheckKey($"{key}.{entry.Key}", entry.Value);
    }
}
