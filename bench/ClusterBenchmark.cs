using Starling.Chaos;

namespace Starling.Bench;

/// <summary>The six core commands, and gossip among many nodes, on one silo and on two, beside <c>starling run</c>.</summary>
internal static class ClusterBenchmark
{
    /// <summary>The benchmark's name.</summary>
    public const string Name = "cluster";

    /// <summary>The name of its part with 1,000 nodes.</summary>
    public const string ManyNodes = "cluster-nodes";

    // The silos are not pinned, so that one silo can leave its database and its background work to the second core.
    private static readonly string[] _oneThread = ["env", "DOTNET_PROCESSOR_COUNT=1"];

    private static readonly string[] _heading =
        ["command", "`run`", "one silo", "two silos", "one silo ÷ `run`", "two silos ÷ one", "ratio of each pair"];

    /// <summary>Times the selected commands. The others keep the rows that the page has.</summary>
    /// <exception cref="StarlingException">A dependency is missing, or a server ends in another hash than <c>run</c>.</exception>
    public static async Task<string> RunAsync(string[] selected, int runs, CancellationToken cancellation)
    {
        var measured = await MeasureRowsAsync(CommandBenchmark.Name, CommandBenchmark.CoreExperiments.Intersect(selected), runs, cancellation);
        var rows = CommandBenchmark.CoreExperiments
            .SelectMany(experiment => measured.TryGetValue(experiment, out var row) ? [row] : MarkedPage.ReadRows(Name, experiment));
        return $"""
            ## One silo and two

            The table shows the wall time of the six core commands with `starling run`, and with `starling submit --watch` on a cluster of one
            or two silos (Orleans server processes). Each process trains on one thread. The silos and PostgreSQL share one machine, and
            each cluster first runs the experiment once as a warm-up. Times and ratios are medians over alternating runs, which must all give the same hash.

            {Cells.Table(_heading, [])}
            {string.Join('\n', rows)}
            """;
    }

    /// <summary>Times DFedSAM with 1,000 nodes on a sparse graph and on the complete graph.</summary>
    /// <exception cref="StarlingException">A dependency is missing, or a server ends in another hash than <c>run</c>.</exception>
    public static async Task<string> RunManyNodesAsync(int runs, CancellationToken cancellation)
    {
        var rows = await MeasureRowsAsync("nodes", ["regular", "complete"], runs, cancellation);
        return $"""
            ### A thousand nodes

            These commands run 100 rounds of DFedSAM with 1,000 nodes and a linear model (`bench/nodes`), on a random regular graph of
            degree 10 and on the complete graph. The method is the same.

            {Cells.Table(_heading, [])}
            {string.Join('\n', rows.Values)}
            """;
    }

    private static async Task<OrderedDictionary<string, string>> MeasureRowsAsync(
        string folder, IEnumerable<string> experiments, int runs, CancellationToken cancellation)
    {
        if (PostgresServer.Programs is null || Environment.ProcessorCount < 2)
            throw new StarlingException($"bench/run {Name} needs two cores and PostgreSQL (Debian: postgresql).");
        using var postgres = new PostgresServer(isDurable: true);
        using var one = await Silos.StartAsync([_oneThread], postgres.NewDatabase(), cancellation);
        using var two = await Silos.StartAsync([_oneThread, _oneThread], postgres.NewDatabase(), cancellation);
        OrderedDictionary<string, string> rows = [];
        foreach (var experiment in experiments)
            rows[experiment] = await MeasureRowAsync(Checkout.Source($"{folder}/{experiment}.yaml"), one, two, runs, cancellation);
        return rows;
    }

    private static async Task<string> MeasureRowAsync(string file, Silos one, Silos two, int runs, CancellationToken cancellation)
    {
        var experiment = Path.GetFileNameWithoutExtension(file);
        await one.WatchAsync(file, cancellation);
        await two.WatchAsync(file, cancellation);
        var scores = await Contest.RunAsync(
            [
                new($"{experiment}, run", (_, token) => Measurement.OfStarlingAsync(file, 1, _oneThread, token)),
                new($"{experiment}, one silo", (_, token) => one.WatchAsync(file, token)),
                new($"{experiment}, two silos", (_, token) => two.WatchAsync(file, token)),
            ],
            runs, cancellation);
        if (scores.SelectMany(score => score.Runs).DistinctBy(run => run.FinalHash).Count() > 1)
            throw new StarlingException($"{experiment}: the runs have different hashes.");
        var twoOverOne = scores[2].ListTimeRatios(scores[1]);
        string[] cells =
        [
            experiment, .. scores.Select(score => Cells.Seconds(score.TotalSeconds)),
            Cells.Ratio(Score.Median(scores[1].ListTimeRatios(scores[0]))), Cells.Ratio(Score.Median(twoOverOne)),
            string.Join(", ", twoOverOne.Select(Cells.Ratio)),
        ];
        return $"| {string.Join(" | ", cells)} |";
    }
}
