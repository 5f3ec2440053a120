using Starling.Chaos;

namespace Starling.Bench;

/// <summary>The whole commands of the six core algorithms on one silo and on two, beside <c>starling run</c>.</summary>
internal static class ClusterBenchmark
{
    /// <summary>The benchmark's name.</summary>
    public const string Name = "cluster";

    // The silos are not pinned, so that one silo can leave its database and its background work to the second core.
    private static readonly string[] _oneThread = ["env", "DOTNET_PROCESSOR_COUNT=1"];

    private static readonly string[] _heading =
        ["command", "`run`", "one silo", "two silos", "one silo ÷ `run`", "two silos ÷ one", "ratio of each pair"];

    /// <summary>Times the selected commands. The others keep the rows that the page has.</summary>
    /// <exception cref="StarlingException">A dependency is missing, or a server ends in another hash than <c>run</c>.</exception>
    public static async Task<string> RunAsync(string[] selected, int runs, CancellationToken cancellation)
    {
        if (PostgresServer.Programs is null || Environment.ProcessorCount < 2)
            throw new StarlingException($"bench/run {Name} needs two cores and PostgreSQL (Debian: postgresql).");
        using var postgres = new PostgresServer(isDurable: true);
        using var one = await Silos.StartAsync([_oneThread], postgres.NewDatabase(), cancellation);
        using var two = await Silos.StartAsync([_oneThread, _oneThread], postgres.NewDatabase(), cancellation);
        List<string> rows = [];
        foreach (var experiment in CommandBenchmark.CoreExperiments)
        {
            if (selected.Contains(experiment))
                rows.Add(await MeasureRowAsync(experiment, one, two, runs, cancellation));
            else
                rows.AddRange(MarkedPage.ReadRows(Name, experiment));
        }

        return $"""
            ## One silo and two

            The table shows the wall time of the six core commands with `starling run`, and with `starling submit --watch` on a cluster of one
            or two silos (Orleans server processes). Each process trains on one thread. The silos and PostgreSQL share one machine, and
            each cluster first runs the experiment once as a warm-up. Times and ratios are medians over alternating runs, which must all give the same hash.

            {Cells.Table(_heading, [])}
            {string.Join('\n', rows)}
            """;
    }

    private static async Task<string> MeasureRowAsync(string experiment, Silos one, Silos two, int runs, CancellationToken cancellation)
    {
        var file = Checkout.Source($"{CommandBenchmark.Name}/{experiment}.yaml");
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
