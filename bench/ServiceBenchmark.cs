using Starling.Chaos;

namespace Starling.Bench;

/// <summary>Rounds on one silo and on two, beside those of <c>starling run</c>, and what a silo takes that has nothing to do.</summary>
internal static class ServiceBenchmark
{
    /// <summary>The benchmark's name and its folder in <c>bench</c>.</summary>
    public const string Name = "service";

    private const int QuickStarts = 10;
    private static readonly TimeSpan _rest = TimeSpan.FromMinutes(1), _watched = TimeSpan.FromSeconds(40);
    private static readonly string[] _experiments = ["w1", "w2", "w3", "empty"];

    // Places among the contenders.
    private const int RunOnOne = 0, RunOnTwo = 1, Files = 2, Database = 3, OneSilo = 4, TwoSilos = 5;

    /// <summary>Runs all experiments of the folder on all servers and describes the result.</summary>
    /// <exception cref="StarlingException">Something that it needs is missing, or a server ends in another hash than <c>run</c>.</exception>
    public static async Task<string> RunAsync(int runs, CancellationToken cancellation)
    {
        if (PostgresServer.Programs is null || !Cores.CanPin || Environment.ProcessorCount < 2)
            throw new StarlingException($"bench/run {Name} needs two cores, taskset and PostgreSQL (Debian: util-linux, postgresql).");
        using var postgres = new PostgresServer(isDurable: true);
        var scores = new List<IReadOnlyList<Score>>();
        foreach (var experiment in _experiments)
            scores.Add(await ContestAsync(Checkout.Source($"{Name}/{experiment}.yaml"), postgres, runs, cancellation));
        return $"""
            ## Server performance

            This benchmark (`bench/{Name}`) compares `starling run` with servers of one or two silos (Orleans server processes) on
            the same machine. The `empty` workload does almost no computation. PostgreSQL has its default settings and may use both
            cores. Each server runs the experiment once as a warm-up, and every run must give the same final hash as `run`.

            For each workload, the table shows the CPU time of the whole machine, including startup, data loading and the final
            evaluation, and the peak memory of the largest Starling process. The last column is the fixed overhead of a round.

            {Cells.Table(["", .. _experiments, "time per round of `empty`"], ListCosts(scores))}

            The next table shows ratios of rounds per second, as the median and range over the runs. Above 1, the first setup is faster.

            {Cells.Table(["", .. _experiments], Ratios(scores))}

            {await IdleAsync(cancellation)}
            """;
    }

    private static async Task<IReadOnlyList<Score>> ContestAsync(string file, PostgresServer postgres, int runs, CancellationToken cancellation)
    {
        var (first, second, both) = (Cores.Pin(1), Cores.Pin(2), Cores.PinTwo());
        using var files = await Silos.StartAsync([both], null, cancellation);
        using var database = await Silos.StartAsync([both], postgres.NewDatabase(), cancellation);
        using var one = await Silos.StartAsync([first], postgres.NewDatabase(), cancellation);
        using var two = await Silos.StartAsync([first, second], postgres.NewDatabase(), cancellation);
        var hash = (await Measurement.OfStarlingAsync(file, 2, both, cancellation)).FinalHash;
        foreach (var silos in (Silos[])[files, database, one, two])
            await silos.RunAsync(file, cancellation);
        return await Contest.RunAsync(
            [
                Counted("`run`, one core", () => Measurement.OfStarlingAsync(file, 1, first, cancellation)),
                Counted("`run`, two cores", () => Measurement.OfStarlingAsync(file, 2, both, cancellation)),
                Counted("one silo, two cores, files", () => files.RunAsync(file, cancellation)),
                Counted("one silo, two cores, PostgreSQL", () => database.RunAsync(file, cancellation)),
                Counted("one silo, one core, PostgreSQL", () => one.RunAsync(file, cancellation)),
                Counted("two silos, one core each, PostgreSQL", () => two.RunAsync(file, cancellation)),
            ],
            runs, cancellation);

        Contender Counted(string name, Func<Task<Measurement>> run) => new(name, async (_, _) =>
        {
            var before = Cores.BusySeconds();
            var measured = await run() with { ProcessorSeconds = Cores.BusySeconds() - before };
            return measured.FinalHash == hash ? measured : throw new StarlingException($"{file}, {name}: the hash is not that of `run`.");
        });
    }

    private static async Task<string> IdleAsync(CancellationToken cancellation)
    {
        using var silo = await Silos.StartAsync([Cores.PinTwo()], null, cancellation);
        await Task.Delay(_rest / 4, cancellation);
        var fresh = silo.First.WorkingSet64;
        for (var i = 0; i < QuickStarts; i++)
            await silo.RunAsync(Path.Combine(Checkout.Root, "examples/quickstart.yaml"), cancellation);
        await Task.Delay(_rest, cancellation);
        var (idle, before) = (silo.First.WorkingSet64, silo.First.TotalProcessorTime);
        await Task.Delay(_watched, cancellation);
        return $"An idle silo with file storage uses {Cells.Megabytes(fresh)} after startup, and {Cells.Megabytes(idle)} one minute after {QuickStarts} "
            + $"quick-start runs.\nIt then uses {NumberFormat.Percent((silo.First.TotalProcessorTime - before) / _watched, 2)} of a core.";
    }

    private static IEnumerable<IReadOnlyList<string>> Ratios(List<IReadOnlyList<Score>> scores)
    {
        (string Name, int Of, int To)[] pairs =
        [
            ("one silo with files vs `run`, two cores", Files, RunOnTwo),
            ("one silo with PostgreSQL vs `run`, two cores", Database, RunOnTwo),
            ("two silos vs one, one core each", TwoSilos, OneSilo),
            ("`run` on two cores vs one", RunOnTwo, RunOnOne),
        ];
        return pairs.Select(pair => Row(pair.Name, scores.Select(score => Ratio(score[pair.Of], score[pair.To]))));
    }

    private static string Ratio(Score of, Score to)
    {
        double[] ratios = [.. of.Runs.Zip(to.Runs, (one, other) => other.SecondsPerRound / one.SecondsPerRound)];
        return $"{Cells.Ratio(Score.Median(ratios))} ({Cells.Ratio(ratios.Min())} to {Cells.Ratio(ratios.Max())})";
    }

    private static IEnumerable<IReadOnlyList<string>> ListCosts(List<IReadOnlyList<Score>> scores)
    {
        foreach (var (setup, empty) in scores[^1].Index())
        {
            var costs = scores.Select(score => Cell(score[setup]));
            yield return Row(empty.Name, costs.Append(Cells.Milliseconds(empty.SecondsPerRound)));
        }
    }

    private static string Cell(Score score) =>
        $"{NumberFormat.Number(Score.Median(score.Runs.Select(run => run.ProcessorSeconds)), 2)} s CPU; {Cells.Megabytes(score.PeakBytes)}";

    private static IReadOnlyList<string> Row(string name, IEnumerable<string> cells) => [name, .. cells];
}
