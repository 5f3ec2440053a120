namespace Starling.Client.Templates;

/// <summary>The Python version of a core algorithm in examples/python/core, with an experiment in which it equals the built-in.</summary>
/// <param name="Name">The name of the built-in, and of the file.</param>
/// <param name="ClassName">The class in that file.</param>
/// <param name="Options">The options that both versions get.</param>
/// <param name="Sections">The other keys of both experiments, apart from the seed, the data and the model.</param>
/// <param name="PythonSections">The keys that only the Python version needs.</param>
internal sealed record CoreTemplate(string Name, string ClassName, string Options, string[] Sections, params string[] PythonSections)
{
    private const string LocalSteps = "local: { steps: 5, batch_size: 16, learning_rate: 0.1 }";
    private const string Sampling = "participation: { kind: uniform, count: 5 }";

    public static IReadOnlyList<CoreTemplate> All { get; } =
    [
        new("fedavg", "FedAvg", "weighting: samples", ["rounds: 60", LocalSteps, Sampling]),
        new("fedau", "FedAU", "interval_cutoff: 50", ["rounds: 60", LocalSteps, "participation: { kind: bernoulli, probability: 0.3 }"]),
        new(
            "fedspeed", "FedSpeed", "rho: 0.1",
            ["rounds: 40", "local: { steps: 5, batch_size: 16, learning_rate: 0.1, clip_norm: 10 }", Sampling]),
        new("dfedsam", "DFedSAM", "rho: 0.01", ["rounds: 40", LocalSteps, "topology: { kind: ring }"]),
        new(
            "onebit_adam", "OneBitAdam", "warmup_rounds: 20",
            ["rounds: 100", "local: { steps: 1, batch_size: 16, learning_rate: 0.003 }"],
            "compression: { up: { kind: sign, scale: l2 } }"),
        new(
            "econtrol", "EControl", "eta: 0.1",
            [
                "rounds: 100", "local: { steps: 1, batch_size: 16, learning_rate: 0.3 }",
                "compression: { up: { kind: top_k, fraction: 0.1 } }",
            ]),
    ];

    public static string Names => string.Join(", ", All.Select(template => template.Name));

    /// <summary>A sentence in Markdown for the page of the built-in.</summary>
    public string Introduction => $"To change it, start from its [Python version](../../../examples/python/core/{Name}.py): "
        + $"`./starling new algorithm mine.py --from {Name}`.";

    /// <summary>Returns the template of a built-in algorithm, or null if it has none.</summary>
    public static CoreTemplate? Find(string name) =>
        All.FirstOrDefault(template => template.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    public string CreateCode(string className) => Template.Read($"core/{Name}.py").Replace($"class {ClassName}(", $"class {className}(");

    public string CreateExperiment(string className) => FormatExperiment(className, [.. Sections, .. PythonSections]);

    public string CreateBaseline() => FormatExperiment(Name, Sections);

    private string FormatExperiment(string algorithm, string[] sections) =>
        $$"""
        seed: 1
        data: { source: digits, clients: 10, partition: { kind: dirichlet, alpha: 0.3 } }
        model: { kind: mlp, hidden: [64] }
        algorithm: { name: {{algorithm}}, {{Options}} }
        {{string.Join('\n', sections)}}

        """;
}
