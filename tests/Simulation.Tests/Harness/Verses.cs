namespace Starling.Simulation.Tests.Harness;

/// <summary>A small GPT on 3,001 characters, 26 different ones, with four clients.</summary>
internal static class Verses
{
    /// <summary>The experiment, four rounds long.</summary>
    /// <param name="sets">Assignments as on the command line.</param>
    public static Experiment Of(params IReadOnlyList<string> sets) => ExperimentFile.Parse(
        $$"""
        rounds: 4
        parallelism: 1
        data: { source: text, path: '{{SourceTree.Path("tests/golden/data/l1.txt")}}', context: 8, stride: 5, clients: 4 }
        model: { kind: gpt, layers: 1, heads: 2, width: 12 }
        local: { steps: 5, batch_size: 8, learning_rate: 0.01, optimizer: { kind: adamw } }
        algorithm: { name: diloco }
        """,
        "verses.yaml",
        sets);
}
