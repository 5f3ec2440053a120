using System.Globalization;
using System.Text.RegularExpressions;

namespace Starling.Bench;

/// <summary>A server with many external clients, with large updates, and with secure sums.</summary>
internal static partial class LoadBenchmark
{
    /// <summary>The benchmark's name and its folder in <c>bench</c>.</summary>
    public const string Name = "load";

    private static readonly string[] _phases = ["LOCAL", "SHARE", "MASK", "UNMASK"];

    private static readonly Load[] _loads =
    [
        new("many", "500 clients, 650 parameters", Trains: false),
        new("large", "64 clients, updates of 26 MB", Trains: false),
        new("plain", "100 clients that train, 10⁶ parameters", Trains: true),
        new("secure", "the same with 32-bit secure aggregation", Trains: true),
    ];

    /// <summary>Runs the experiments of the folder, each time on a new server, and describes the result.</summary>
    /// <exception cref="StarlingException">A client was lost, or a reply was not accepted.</exception>
    public static async Task<string> RunAsync(int runs, CancellationToken cancellation)
    {
        var (folder, sums) = (Path.Combine(Checkout.Data, Name), new List<Match>());
        await Programs.RequireAsync(["dotnet", "build", Path.Combine(Checkout.Root, "tests/Load"), "-c", "Release", "-o", folder], cancellation);
        var clients = Path.Combine(folder, "Starling.Load.dll");
        var scores = await Contest.RunAsync(
            [.. _loads.Select(load => new Contender(load.What, (_, token) => MeasureAsync(load, clients, sums, token)))], runs, cancellation);
        var rows = scores.Select(IReadOnlyList<string> (score) =>
            [score.Name, Cells.Seconds(score.SecondsPerRound), Cells.Megabytes(score.PeakBytes)]);
        return $"""
            ## Server under load

            These experiments (`bench/{Name}`) run FedAvg on one server with many external clients (`tests/Load`). The clients share
            the server's cores, and each has its own connection. Clients that train use Starling's client library and take one step
            on 8 samples. The others reply immediately. Every reply was accepted.

            {Cells.Table(["", "seconds per round", "peak memory of the server"], rows)}

            The times of the [secure aggregation](../docs/guides/privacy.md#secure-aggregation) phases
            include the work of all clients, which a real
            deployment would spread over 100 machines:
            {string.Join(", ", _phases.Select((phase, i) => $"{phase} {Score.Median(sums.Select(sum => Seconds(sum, i))):f1} s"))}.
            """;

        static double Seconds(Match sum, int phase) => double.Parse(sum.Groups[phase + 1].Value, CultureInfo.InvariantCulture);
    }

    private static async Task<Measurement> MeasureAsync(Load load, string clients, List<Match> sums, CancellationToken cancellation)
    {
        using var server = await Silos.StartAsync([[]], null, cancellation);
        string[] samples = load.Trains ? [Path.Combine(Checkout.Root, "deploy/client/samples.csv")] : [];
        var file = Checkout.Source($"{Name}/{load.File}.yaml");
        var count = ExperimentFile.Load(file).Data.ExternalClients;
        var measured = await server.RunAsync(
            file, cancellation, url => Programs.RequireAsync(["dotnet", clients, url, "0", $"{count}", .. samples], cancellation));

        // The first round waits for the clients to join.
        sums.AddRange(Phases().Matches(server.Log).Skip(1));
        return measured;
    }

    [GeneratedRegex(@"LOCAL ([\d.]+) s, SHARE ([\d.]+) s, MASK ([\d.]+) s, UNMASK ([\d.]+) s")]
    private static partial Regex Phases();

    private sealed record Load(string File, string What, bool Trains);
}
