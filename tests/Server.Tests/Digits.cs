using Xunit;

namespace Starling.Server.Tests;

/// <summary>Small experiments on digits, and what they give in one process.</summary>
internal static class Digits
{
    /// <summary>All of the catalogue that need no asynchronous schedule.</summary>
    public static TheoryData<string> Algorithms =>
        [.. AlgorithmCatalogue.All.Where(entry => !entry.NeedsSingleUploads).Select(entry => entry.Name)];

    /// <summary>An experiment file.</summary>
    public static string Of(string algorithm, int rounds = 4, string more = "")
    {
        var entry = AlgorithmCatalogue.All.Named(algorithm);
        var topology = entry.Kind == AlgorithmKind.Gossip ? $"topology: {{ kind: {(entry.NeedsPairs ? "pairs" : "ring")} }}\n" : "";
        var participation = entry.NeedsFullParticipation || topology != "" ? "" : "participation: { kind: uniform, count: 4 }\n";
        var steps = entry.Kind == AlgorithmKind.OneStep || entry.NeedsSingleStep ? 1 : 3;
        var compression = entry.Compression == CompressionUse.Own ? "compression: { up: { kind: top_k, fraction: 0.1 } }\n" : "";
        var parts = entry.NeedsAdapters ? ", parts: { adapters: { rank: 2 } }" : "";
        return $$"""
            name: {{algorithm.Replace('_', '-')}}
            seed: 11
            rounds: {{rounds}}
            data: { source: digits, clients: 6, partition: {{(entry.NeedsSharedData ? "{ kind: pool, samples: 1438 }" : "{ kind: dirichlet, alpha: 0.5 }")}} }
            model: {{(entry.NeedsModel is { } model ? $"{{ kind: {model}, components: 2 }}" : $"{{ kind: mlp, hidden: [16]{parts} }}")}}
            local: { steps: {{steps}}, batch_size: {{(entry.NeedsFullBatches ? "full" : "16")}}, learning_rate: 0.05 }
            algorithm: {{Example(entry)}}
            {{(entry.NeedsLevels ? "bilevel: { upper: { kind: weights, ridge: 0.01 } }" : "")}}
            {{topology}}{{participation}}{{compression}}{{more}}
            """;
    }

    /// <summary>An experiment file whose rounds follow from simulated time.</summary>
    public static string Asynchronous(int rounds = 4) =>
        Of("fedasync", rounds, "devices: { kind: durations, seconds: [3, 1, 4, 1, 5, 9] }\nschedule: { kind: asynchronous }")
            .Replace("participation: { kind: uniform, count: 4 }\n", "", StringComparison.Ordinal);

    // Runs are short here, and not everybody takes part.
    private static string Example(AlgorithmEntry entry) =>
        entry.Example.Replace("warmup_rounds: 200", "warmup_rounds: 2").Replace("delta: 0.001", "accounting: none")
            .Replace("name: fzoos", "name: fzoos, features: 40, history: 20");

    /// <summary>Runs an experiment in this process.</summary>
    public static (string FinalHash, string[] StateHashes, RoundRecord[] Records) InProcess(string yaml)
    {
        var folder = new TempFolder();
        try
        {
            var experiment = ExperimentFile.Parse(yaml, Path.Combine(folder.Path, "test.yaml"));
            var watch = new Watch();
            var result = new Simulator(TimeProvider.System).Run(
                experiment with { Output = experiment.Output with { Directory = folder.Path } }, watch, CancellationToken.None);
            return (result.FinalHash, [.. watch.Records.Select(r => r.StateHash)], [.. watch.Records]);
        }
        finally
        {
            folder.Dispose();
        }
    }

    private sealed class Watch : IRunObserver
    {
        public List<RoundRecord> Records { get; } = [];

        public void Started(RunSetup setup, string directory, int roundsDone)
        {
        }

        public void RoundFinished(RoundRecord record) => Records.Add(record);
    }
}
