namespace Starling.Simulation.Tests.Rounds.Timing;

/// <summary>Runs under event schedules: the same bits as rounds where nothing differs, on any number of threads, and after an interrupt.</summary>
[Slow]
public sealed class EventRoundsTests : IDisposable
{
    private const string Devices = "devices={ kind: log-normal, per_sample: 1ms, sigma: 1, jitter: 0.3 }";
    private const string Network = "network={ kind: uniform, up: 1Mbit, down: 4Mbit, latency: 5ms, spread: 4, jitter: 0.5, server: { up: 8Mbit } }";

    private readonly TempFolder _folder = new();

    /// <summary>Algorithms with a server that can do without some clients, and whose work simulated time knows.</summary>
    public static TheoryData<string> Algorithms =>
    [
        .. AlgorithmCatalogue.All
            .Where(entry => entry is { NeedsFullParticipation: false, NeedsSingleUploads: false, HasUnevenWork: false } && entry.Kind != AlgorithmKind.Gossip)
            .Select(entry => entry.Name),
    ];

    public static TheoryData<string> Schedules =>
    [
        "{ kind: asynchronous, staleness: { kind: polynomial } }",
        "{ kind: asynchronous, concurrency: 3, drop_out: 0.2 }",
        "{ kind: buffered, size: 2, concurrency: 4 }",
        "{ kind: buffered, size: 2, refill: aggregation }",
        "{ kind: periodic, every: 300ms }",
        "{ deadline: 200ms, late: use }",
        "{ wait_for: 3 }",
    ];

    [Long]
    [Theory]
    [MemberData(nameof(Algorithms))]
    public void RoundsThatWaitForAll_AreThoseWithoutSimulatedTime(string algorithm)
    {
        var (plain, timed) = (Run(algorithm, []), Run(algorithm, [Devices, Network]));
        var events = Run(algorithm, [Devices, Network, "schedule={ deadline: 10000h }"]);
        Assert.Equal(States(plain), States(timed));
        Assert.Equal(States(plain), States(events));
        Assert.Equal(timed.Records.Select(record => record.SimulatedSeconds), events.Records.Select(record => record.SimulatedSeconds));
        Assert.Equal(File.ReadAllBytes(In(timed, "events.npz")), File.ReadAllBytes(In(events, "events.npz")));
        Assert.Equal(Clients(timed, "1"), Clients(events, ""));
    }

    [Theory]
    [MemberData(nameof(Schedules))]
    public void Threads_ChangeNothing(string schedule)
    {
        string[] sets = [Devices, Network, "schedule=" + schedule, "rounds=30"];
        var runs = new[] { 1, 2, 7 }.Select(threads => Run("fedspeed", [.. sets, $"parallelism={threads}"])).ToArray();
        Assert.All(runs.Skip(1), run => AssertSame(runs[0], run));
    }

    [Theory]
    [MemberData(nameof(Schedules))]
    public void InterruptedRun_EndsInTheSameBits(string schedule)
    {
        string[] sets = [Devices, Network, "schedule=" + schedule, "rounds=30", "output.checkpoint_seconds=0"];
        var whole = Run("scaffold", sets);
        using var stop = new CancellationTokenSource();
        var broken = new Recorder
        {
            Then = record =>
            {
                if (record.Round == 11)
                    stop.Cancel();
            },
        };
        Assert.ThrowsAny<OperationCanceledException>(() =>
            new Simulator(TimeProvider.System).Run(Digits.In(_folder.Path, "scaffold", sets), broken, stop.Token));
        Simulator.Resume(broken.Directory, new Recorder(), CancellationToken.None);

        AssertSame(whole.Directory, broken.Directory);
    }

    [Theory]
    [MemberData(nameof(Schedules))]
    public void EventsOfARun_ReplayToItsParameters(string schedule)
    {
        var run = Run("fedavg", [Devices, Network, "schedule=" + schedule, "rounds=20"]);
        var staleness = run.Setup!.Experiment.Schedule!.Staleness;
        var options = string.Concat(staleness.Options.Select(option => $", {option.Name}: {option.Value}"));
        var again = Run("fedavg", [$"schedule={{ kind: trace, path: {In(run, "events.npz")}, staleness: {{ kind: {staleness.Kind}{options} }} }}", "rounds=20"]);

        Assert.Equal(Final(run), Final(again));
        Assert.Equal(run.Records.Select(record => record.SimulatedSeconds), again.Records.Select(record => record.SimulatedSeconds));
    }

    [Fact]
    public void ClientsOfOneSpeed_MakeAllSchedulesAlike()
    {
        const string same = "devices={ kind: durations, seconds: [1, 1, 1, 1, 1, 1] }";
        var rounds = Run("fedavg", [same]);
        foreach (var schedule in (string[])["{ kind: buffered, size: 6 }", "{ kind: periodic, every: 1s }"])
            Assert.Equal(States(rounds), States(Run("fedavg", [same, "schedule=" + schedule])));
        Assert.Equal(
            States(Run("fedavg", [same, "schedule.kind=asynchronous", "rounds=20"])),
            States(Run("fedavg", [same, "schedule={ kind: buffered, size: 1 }", "rounds=20"])));
    }

    public void Dispose() => _folder.Dispose();

    private static string In(Recorder run, string file) => Path.Combine(run.Directory, file);

    // A deadline may keep somebody out whose share was declared to be 1.
    private static IEnumerable<string> Clients(Recorder run, string declared)
    {
        var rows = File.ReadLines(In(run, "clients.csv")).Select(line => line.Split(',')).ToArray();
        var at = Array.IndexOf(rows[0], "declared_participation");
        Assert.All(rows.Skip(1), row => Assert.Equal(declared, row[at]));
        return rows.Select(row => string.Join(',', row.Where((_, column) => column != at)));
    }

    private static string[] States(Recorder run) => [.. run.Records.Select(record => record.StateHash)];

    private static string Final(Recorder run) => Manifest.Read(In(run, "manifest.json")).Hashes.Final!;

    private static void AssertSame(Recorder expected, Recorder run) => AssertSame(expected.Directory, run.Directory);

    private static void AssertSame(string expected, string run)
    {
        foreach (var file in (string[])["model.npz", "events.npz", "clients.csv", "participation.npz"])
            Assert.Equal(File.ReadAllBytes(Path.Combine(expected, file)), File.ReadAllBytes(Path.Combine(run, file)));
        Assert.Equal(Rows(expected), Rows(run));

        static IEnumerable<string> Rows(string directory) => MetricsCsv.Read(Path.Combine(directory, "metrics.csv"))
            .Select(row => $"{row.SimulatedSeconds} {row.StateHash} {row.BytesDown} {string.Join(' ', row.Extra!)}");
    }

    private Recorder Run(string algorithm, IReadOnlyList<string> sets)
    {
        var recorder = new Recorder();
        recorder.Run(Digits.In(_folder.Path, algorithm, sets));
        return recorder;
    }
}
