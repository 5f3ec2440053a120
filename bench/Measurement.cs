using System.Text.Json;

namespace Starling.Bench;

/// <summary>One run of one program.</summary>
/// <param name="SecondsPerRound">Mean over the rounds from the second on.</param>
/// <param name="TotalSeconds">From the program's start to its end.</param>
/// <param name="PeakBytes">Most resident memory.</param>
/// <param name="Accuracy">Test accuracy at the end, 0 to 1, or null.</param>
internal sealed record Measurement(double SecondsPerRound, double TotalSeconds, long PeakBytes, double? Accuracy)
{
    private const string LoopResult = "RESULT ";

    /// <summary>Of Starling: SHA-256 of the final parameters.</summary>
    public string? FinalHash { get; init; }

    /// <summary>Of the whole machine meanwhile, where they were counted.</summary>
    public double ProcessorSeconds { get; init; }

    /// <summary>A run of Starling, from its rounds.</summary>
    public static Measurement Of(IReadOnlyList<RoundRecord> rounds, double seconds, long peakBytes, string? finalHash) =>
        new(Mean([.. rounds.Select(round => round.WallSeconds)]), seconds, peakBytes, rounds[^1].TestAccuracy) { FinalHash = finalHash };

    /// <summary>Runs an experiment once with <c>./starling run</c>, a new process.</summary>
    /// <param name="experiment">The experiment file.</param>
    /// <param name="parallelism">Clients side by side.</param>
    /// <param name="prefix">What the command begins with.</param>
    /// <param name="cancellation">Ends it.</param>
    /// <exception cref="StarlingException">It failed.</exception>
    public static async Task<Measurement> OfStarlingAsync(
        string experiment, int parallelism, IReadOnlyList<string> prefix, CancellationToken cancellation)
    {
        var runs = Path.Combine(Checkout.Data, "runs");
        if (Directory.Exists(runs))
            Directory.Delete(runs, recursive: true);
        var ended = await Programs.RunExperimentAsync(experiment, runs, $"parallelism={parallelism}", prefix, cancellation);
        var folder = new RunFolder(ended.Output.Trim());
        using var manifest = JsonDocument.Parse(await File.ReadAllTextAsync(folder.Manifest, cancellation));
        return Of(MetricsCsv.Read(folder.Metrics), ended.Seconds, ended.PeakBytes, manifest.RootElement.GetProperty("hashes").GetProperty("final").GetString());
    }

    /// <summary>A run of a bare loop, from the line that it prints.</summary>
    /// <exception cref="StarlingException">There is no such line.</exception>
    public static Measurement OfLoop(Ended ended)
    {
        var line = ended.Output.Split('\n').FirstOrDefault(line => line.StartsWith(LoopResult, StringComparison.Ordinal));
        if (ended.ExitCode != 0 || line is null)
            throw new StarlingException($"A bare loop failed with exit code {ended.ExitCode}: {ended.Error}{ended.Output}");
        using var result = JsonDocument.Parse(line[LoopResult.Length..]);
        var seconds = result.RootElement.GetProperty("seconds").EnumerateArray().Select(value => value.GetDouble()).ToArray();
        return new(Mean(seconds), ended.Seconds, ended.PeakBytes, result.RootElement.GetProperty("acc").GetDouble());
    }

    // The first round warms caches up, and compiles what is compiled.
    private static double Mean(double[] rounds) => rounds.Length > 1 ? rounds.Skip(1).Average() : rounds[0];
}
