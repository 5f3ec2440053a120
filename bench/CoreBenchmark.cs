using Starling.Chaos;

namespace Starling.Bench;

/// <summary>ResNet-18 on CIFAR-10 within the heap of a 4 GB container: in <c>run</c>, on one silo and on two.</summary>
internal static class CoreBenchmark
{
    /// <summary>The benchmark's name and its folder in <c>bench</c>.</summary>
    public const string Name = "core";

    private const string HeapLimit = "DOTNET_GCHeapHardLimit=0xC0000000";

    private static readonly string[] _limited = ["env", HeapLimit];
    private static readonly string[] _heading =
        ["experiment", "setup", "wall time", "time / `run`", "peak memory", "written by Starling", "written by PostgreSQL", "hash"];

    /// <summary>The names of the experiment files, without their extension.</summary>
    public static string[] Experiments =>
        [.. Directory.GetFiles(Checkout.Source(Name), "*.yaml").Select(path => Path.GetFileNameWithoutExtension(path)).Order(StringComparer.Ordinal)];

    /// <summary>Runs each selected experiment once in each setup. The others keep the rows that the page has.</summary>
    /// <exception cref="StarlingException">PostgreSQL is missing, an experiment fails, or its hashes differ.</exception>
    public static async Task<string> RunAsync(string[] selected, CancellationToken cancellation)
    {
        if (PostgresServer.Programs is null || !File.Exists("/proc/self/io"))
            throw new StarlingException($"bench/run {Name} needs Linux with I/O accounting, and PostgreSQL (Debian: postgresql).");
        await Programs.RequireAsync([Checkout.Tool, "data", "fetch", "cifar10"], cancellation);
        Console.WriteLine(Cells.Table(_heading, []));
        List<string> rows = [];
        foreach (var experiment in Experiments)
            rows.AddRange(selected.Contains(experiment) ? await MeasureAsync(experiment, cancellation) : MarkedPage.ReadRows(Name, experiment));
        return $"""
            ## ResNet-18 on a server

            This benchmark (`bench/{Name}`) trains ResNet-18 on 10,000 CIFAR-10 images. Every Starling process is limited to the 3 GiB heap
            of a 4 GB container (`{HeapLimit}`). Each experiment runs once in each setup, on new
            processes, and must give the same final hash in all three. `--only fedspeed` measures one experiment again.

            Wall time includes loading the data and the final evaluation, but not starting a server. The two silos and PostgreSQL share
            the machine's cores. Peak memory is the resident memory of the largest Starling process. Bytes written include spill files
            and, for PostgreSQL, the write-ahead log and a final checkpoint.

            {Cells.Table(_heading, [])}
            {string.Join('\n', rows)}
            """;
    }

    private static async Task<List<string>> MeasureAsync(string experiment, CancellationToken cancellation)
    {
        var file = Checkout.Source($"{Name}/{experiment}.yaml");
        List<string> rows = [];
        var local = await MeasureRunAsync(file, cancellation);
        AddRow("`run`", local);
        AddRow("one silo, files", await MeasureSilosAsync(file, [_limited], null, cancellation));
        using var postgres = new PostgresServer(isDurable: true);
        AddRow("two silos, PostgreSQL", await MeasureSilosAsync(file, [_limited, _limited], postgres, cancellation));
        return rows;

        void AddRow(string setup, Result result)
        {
            var run = result.Run;
            string[] cells =
            [
                experiment, setup, Cells.Seconds(run.TotalSeconds), Cells.Ratio(run.TotalSeconds / local.Run.TotalSeconds),
                Cells.Megabytes(run.PeakBytes), Cells.Megabytes(result.Written), Cells.Megabytes(result.DatabaseWritten), run.FinalHash![..8],
            ];
            rows.Add($"| {string.Join(" | ", cells)} |");
            Console.WriteLine(rows[^1]);
            if (run.FinalHash != local.Run.FinalHash)
                throw new StarlingException($"{file}, {setup}: the hash is {run.FinalHash}, but that of `run` is {local.Run.FinalHash}.");
        }
    }

    // When a child process ends, its writes are added to those of this process.
    private static async Task<Result> MeasureRunAsync(string file, CancellationToken cancellation)
    {
        var before = WrittenBytes.OfProcess(Environment.ProcessId);
        var run = await Measurement.OfStarlingAsync(file, Environment.ProcessorCount, _limited, cancellation);
        Directory.Delete(Path.Combine(Checkout.Data, "runs"), recursive: true);
        return new(run, WrittenBytes.OfProcess(Environment.ProcessId) - before, DatabaseWritten: 0);
    }

    private static async Task<Result> MeasureSilosAsync(
        string file, IReadOnlyList<string>[] prefixes, PostgresServer? postgres, CancellationToken cancellation)
    {
        using var silos = await Silos.StartAsync(prefixes, postgres?.NewDatabase(), cancellation);
        silos.Timeout = TimeSpan.FromMinutes(30);
        var before = CountDatabaseWrites();
        var run = await silos.RunAsync(file, cancellation);
        return new(run, silos.BytesWritten, CountDatabaseWrites() - before);

        long CountDatabaseWrites() => postgres is null ? 0 : WrittenBytes.OfDatabase(postgres);
    }

    private sealed record Result(Measurement Run, long Written, long DatabaseWritten);
}
