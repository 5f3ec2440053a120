namespace Starling.Client.Tests.Routes;

/// <summary>A case of <see cref="OutputOptionTests"/>.</summary>
/// <param name="Set">The override that turns the option on.</param>
/// <param name="Needs">Overrides without which it is not allowed. The run that it is compared with has them too.</param>
internal sealed record OutputOption(string Set, params string[] Needs)
{
    public const string PerClient = "evaluation.per_client=true";
    public const string Personalised = "evaluation.personalised=true";
    public const string ClientTests = "evaluation.client_test_fraction=0.25";
    public const string Clock = "devices={ kind: constant, per_sample: 1ms }";

    public static IReadOnlyList<OutputOption> All { get; } =
    [
        new("evaluation.every=0") { Changes = Everything },
        new("evaluation.split=validation") { Changes = Everything },
        new("evaluation.objective=samples") { Changes = ["metrics.csv: train_loss"] },
        new("evaluation.clients=2") { Changes = Everything },
        new("evaluation.node_samples=10") { Changes = ["metrics.csv: mean_node_accuracy", "clients.csv: node_accuracy", "views.json"] },
        new("evaluation.stop_at_accuracy=0.01", "evaluation.every=4") { Changes = Everything },
        new("evaluation.stop_at_seconds=150ms", Clock) { Changes = Everything },
        new(PerClient) { Changes = ["views.json: client_table"] },
        new("evaluation.per_node=true"),
        new(Personalised, ClientTests) { Changes = ["views.json: client_table"] },
        new("evaluation.client_test_fraction=0.4") { Changes = Everything },
        new("evaluation.fine_tune={ steps: 1, learning_rate: 0.5 }", Personalised, ClientTests)
        {
            Changes = [": personal_", "views.json: client_table", "the own model"],
            IsAllowedOnRing = false,
        },
        new("evaluation.adversarial={ radius: 0.1, steps: 1, step: 0.1 }"),
        new("output.trajectory=true"),
        new("output.state=true", "algorithm.name=fedavgm"),
        new("output.best=test_accuracy"),
        new("output.tensorboard=true"),
        new("output.mlflow=true"),
        new("output.checkpoint_seconds=0") { HasEffect = false },
        new(RequestMetric("precision")),
        new(RequestMetric("recall")),
        new(RequestMetric("f1")),
        new(RequestMetric("auc")),
        new(RequestMetric("balanced_accuracy")),
        new(RequestMetric("perplexity")),
        new(RequestMetric("rmse"), Regression),
        new(RequestMetric("mae"), Regression),
        new(RequestMetric("r2"), Regression),
        new(RequestMetric("gradient_norm")),
        new(RequestMetric("sharpness")),
        new(RequestMetric("gradient_dissimilarity")),
        new(RequestMetric("upload_norm")) { IsAllowedOnRing = false },
        new(RequestMetric("compression_error"), "compression.up={ kind: top_k, fraction: 0.5 }") { IsAllowedOnRing = false },
    ];

    /// <summary>The keys without a case, each with the reason.</summary>
    public static IReadOnlyDictionary<string, string> Exemptions { get; } = new Dictionary<string, string>
    {
        ["output.directory"] = "Every run of every case has its own directory, because --out sets this key.",
    };

    /// <summary>Parts of the names of the <see cref="RunOutputs"/> that it may change. By default, it may only add outputs.</summary>
    public string[] Changes { get; init; } = [];

    /// <summary>Whether it adds or changes any output, on at least one of the two experiments.</summary>
    public bool HasEffect { get; init; } = true;

    public bool IsAllowedOnRing { get; init; } = true;

    private static string[] Regression => ["model.loss=half_squared_error", "data.partition={ kind: iid }"];

    private static string[] Everything => [""];

    public static string RequestMetric(string name) => $"evaluation.metrics=[{name}]";
}
