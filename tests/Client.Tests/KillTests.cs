using System.Diagnostics;
using System.Security.Cryptography;

namespace Starling.Client.Tests;

/// <summary>A run whose process is killed at any moment is taken up to the same bits.</summary>
[Slow]
public sealed class KillTests(TempFolder shared) : IClassFixture<TempFolder>, IDisposable, IRunObserver
{
    private const int Rounds = 40;
    private const int KilledBySignal = 128 + 9;
    private const string Pool = "data={ source: digits, train_samples: 200, clients: 10, partition: { kind: pool, samples: 200 } }";
    private const string Levels = "bilevel={ upper: { kind: weights, ridge: 0.01 } }", Nine = "participation={ kind: uniform, count: 9 }";
    private const string Small = "model: { kind: mlp, hidden: [64] }";
    private const string Large = "model: { kind: mlp, hidden: [512] }";

    private static readonly string[] _algorithms =
    [
        "algorithm: { name: scaffold }\nparticipation: { kind: uniform, count: 6 }",
        "algorithm: { name: fedavg }\nparticipation: { kind: bernoulli, probability: 0.6 }\n"
            + "compression: { up: { kind: top_k, k: 99, error_feedback: true }, down: { kind: sign, error_feedback: true } }",
        "algorithm: { name: dfedsam }\ntopology: { kind: ring }",

        // Rows that are too many for the head of a checkpoint, in memory and not.
        "algorithm: { name: scaffold }\nparticipation: { kind: uniform, count: 8 }\n" + Large,
        "algorithm: { name: dfedsam }\ntopology: { kind: ring }\nmax_memory: 1MB\n" + Large,

        // Those whose clients, server or clock keep more than vectors.
        "algorithm: { name: dual_averaging, optimism: 0.5 }\nparticipation: { kind: uniform, count: 6 }\n"
            + "local: { steps: 1, batch_size: 32, learning_rate: 10 }",
        "algorithm: { name: fzoos, history: 20, correction: 0.1 }\nparticipation: { kind: uniform, count: 6 }\n"
            + "local: { steps: 3, batch_size: full, learning_rate: 0.05 }\nmodel: { kind: mlp, hidden: [4] }",
        "algorithm: { name: proxskip_vip, probability: 0.2, reference_probability: 0.1 }\n"
            + "local: { steps: 1, batch_size: 32, learning_rate: 0.05 }",
        "algorithm: { name: ad_psgd }\ntopology: { kind: ring }\nlocal: { steps: 1, batch_size: 32, learning_rate: 0.05 }",
        "algorithm: { name: fedavg }\nlocal: { steps: 5, batch_size: 32, learning_rate: 0.05, adversarial: { radius: 0.1, random_start: true } }",
        "algorithm: { name: fedavg }\nparticipation: { kind: uniform, count: 6 }\nmodel: { kind: mlp, hidden: [64], parts: { personal: 1 } }",
    ];

    private static readonly string[] _schedules =
    [
        "schedule: { kind: asynchronous, staleness: { kind: polynomial } }",
        "schedule: { kind: buffered, size: 3, concurrency: 6, drop_out: 0.1 }",
        "schedule: { kind: periodic, every: 500ms }",
        "schedule: { deadline: 400ms, late: use }",
    ];

    private readonly TempFolder _folder = new();
    private int _roundsDone;

    [Long]
    [ExportTheory(OnEveryPython = false)]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(6)]
    [InlineData(7)]
    [InlineData(8)]
    [InlineData(9)]
    [InlineData(10)]
    public async Task KilledRun_IsResumedToTheSameBits(int seed)
    {
        var file = _folder.Write("killed.yaml", Text(_algorithms[seed % _algorithms.Length]));
        var whole = await WholeAsync(file);
        var random = new Random(seed);
        Kill(rows: random.Next(Rounds), TimeSpan.FromMilliseconds(random.Next(12)), "run", file, "--out", In("killed"));

        ResumedLike(whole, Killed);
    }

    [Long]
    [Theory]
    [InlineData("algorithm={ name: dadao, mu: 0.1 }", "topology={ kind: ring }")]
    [InlineData("participation={ kind: walk, repulsion: 3 }", "topology={ kind: ring }")]
    [InlineData("algorithm={ name: fedgda_gt }")]
    [InlineData("algorithm={ name: fedzo, directions: 2 }")]
    [InlineData("algorithm={ name: fedpca }", "model={ kind: subspace, components: 2 }", "evaluation={ per_client: true }")]
    [InlineData("algorithm={ name: gradient_coding, tolerated: 1 }", Pool, Nine)]
    [InlineData("algorithm={ name: sequential_coding, scheme: m, burst: 1, window: 2, distinct: 2 }", Pool, Nine)]
    [InlineData("algorithm={ name: fednest }", Levels, Nine)]
    [InlineData("algorithm={ name: fedmbo }", Levels, Nine)]
    [InlineData("algorithm={ name: multiblock }", Levels, Nine)]
    public async Task KilledRunOfAnotherMethod_IsResumedToTheSameBits(params string[] sets)
    {
        var file = _folder.Write("killed.yaml", Text("algorithm: { name: fedavg }\nlocal: { steps: 1, batch_size: 32, learning_rate: 0.01 }"));
        string[] run = ["run", file, .. sets.Append("output={ checkpoint_seconds: 0.001 }").SelectMany(set => (string[])["--set", set])];
        var whole = await RunAsync([.. run, "--out", In("whole"), "--quiet"]);
        Kill(rows: 7, TimeSpan.Zero, [.. run, "--out", In("killed")]);

        Simulator.Resume(Killed, this, CancellationToken.None);

        Assert.Equal(States(whole), States(Killed));
    }

    // Each schedule is killed at two moments, and at three more by the exhaustive suite.
    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, 8)];

    public static TheoryData<int> FurtherSeeds => [.. Enumerable.Range(8, 12)];

    [Long]
    [ExportTheory(OnEveryPython = false)]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task RunKilledWhileItGoesOnBeyondItsEnd_IsResumedToTheSameBits(int seed)
    {
        var file = _folder.Write("killed.yaml", Text(_algorithms[seed]));
        var whole = await WholeAsync(file);
        await RunAsync("run", file, "--out", In("killed"), "--quiet", "--set", "rounds=10");
        var random = new Random(seed);
        Kill(11 + random.Next(20), TimeSpan.FromMilliseconds(random.Next(12)), "resume", Killed, "--rounds", $"{Rounds}");

        ResumedLike(whole, Killed);
    }

    [Long]
    [ExportTheory(OnEveryPython = false)]
    [MemberData(nameof(Seeds))]
    public async Task ScheduledRunThatIsKilled_IsResumedToTheSameBitsAndEvents(int seed)
    {
        var times = "devices: { kind: log-normal, per_sample: 1ms, sigma: 1 }\nnetwork: { kind: constant, up: 1Mbit, down: 4Mbit }\n";
        var file = _folder.Write("killed.yaml", Text("algorithm: { name: scaffold }\n" + times + _schedules[seed % _schedules.Length]));
        var whole = await WholeAsync(file);
        var random = new Random(seed);
        Kill(rows: random.Next(Rounds), TimeSpan.FromMilliseconds(random.Next(12)), "run", file, "--out", In("killed"));

        ResumedLike(whole, Killed);
        Assert.Equal(File.ReadAllBytes(Path.Combine(whole, "events.npz")), File.ReadAllBytes(Path.Combine(Killed, "events.npz")));
    }

    [Exhaustive]
    [ExportTheory(OnEveryPython = false)]
    [MemberData(nameof(FurtherSeeds))]
    public Task ScheduledRunThatIsKilled_AtFurtherMoments(int seed) => ScheduledRunThatIsKilled_IsResumedToTheSameBitsAndEvents(seed);

    public void Dispose() => _folder.Dispose();

    void IRunObserver.Started(RunSetup setup, string directory, int roundsDone) => _roundsDone = roundsDone;

    void IRunObserver.RoundFinished(RoundRecord record)
    {
    }

    private static string Text(string algorithm) =>
        $$"""
        seed: 11
        rounds: {{Rounds}}
        parallelism: 2
        data: { source: digits, clients: 10, partition: { kind: dirichlet, alpha: 0.5 } }
        {{(algorithm.Contains("model:", StringComparison.Ordinal) ? "" : Small)}}
        {{(algorithm.Contains("local:", StringComparison.Ordinal) ? "" : "local: { steps: 15, batch_size: 32, learning_rate: 0.05, momentum: 0.5 }")}}
        {{algorithm}}
        evaluation: { every: 3, metrics: [f1], per_client: true }
        output: { trajectory: true, best: test_accuracy, tensorboard: true, mlflow: true, checkpoint_seconds: 0.03 }
        """;

    private string Killed => Directory.GetDirectories(Path.Combine(In("killed"), "killed")).Single();

    private void ResumedLike(string whole, string directory)
    {
        Simulator.Resume(directory, this, CancellationToken.None);

        Assert.InRange(_roundsDone, 0, Rounds);
        Assert.Equal(States(whole), States(directory));
        Assert.Equal(new Run(whole).Manifest.Best, new Run(directory).Manifest.Best);
        foreach (var name in (string[])["model.npz", "model.safetensors", "best.safetensors", "trajectory.npz", "evaluation.npz", "participation.npz", "clients.csv"])
            Assert.Equal(File.ReadAllBytes(Path.Combine(whole, name)), File.ReadAllBytes(Path.Combine(directory, name)));
        Assert.Empty(Directory.GetFiles(directory, "*.tmp", SearchOption.AllDirectories));
        ExportReader.Check(directory, Rounds);
    }

    private static string[] States(string directory) =>
        [.. MetricsCsv.Read(Path.Combine(directory, "metrics.csv")).Select(r => $"{r.Round} {r.TrainLoss} {r.BytesUp} {r.StateHash}")];

    // Cases that kill the same experiment at different moments share its undisturbed run.
    private async Task<string> WholeAsync(string file)
    {
        var folder = shared[Convert.ToHexString(SHA256.HashData(await File.ReadAllBytesAsync(file)))];
        if (!Directory.Exists(folder))
            await RunAsync("run", file, "--out", folder, "--quiet");
        return Directory.GetDirectories(Path.Combine(folder, "killed")).Single();
    }

    private static async Task<string> RunAsync(params string[] command)
    {
        var (code, directory, error) = await Captured.RunAsync(command);
        Assert.True(code == ExitCode.Done, error);
        return directory.Trim();
    }

    // Kills a command some time after metrics.csv has more than so many rows. If it finishes first, it starts again and is killed earlier.
    private void Kill(int rows, TimeSpan after, params string[] command)
    {
        var earliest = Lines();
        _folder.Copy(Directory.CreateDirectory(In("killed")).FullName, "before");
        for (var attempt = 0; attempt < 6; attempt++, rows = (earliest + rows) / 2)
        {
            var start = new ProcessStartInfo("dotnet", [PublishedTool.Assembly, .. command, "--quiet"]) { RedirectStandardOutput = true };
            using var process = TestProcess.Launch(start);
            while (!process.HasExited && Lines() <= rows)
                Wait.PauseThread(2);
            Wait.PauseThread((int)after.TotalMilliseconds);
            process.KillTree();
            if (process.ExitCode == KilledBySignal)
                return;
            Assert.Equal(ExitCode.Done, process.ExitCode);
            Directory.Delete(In("killed"), recursive: true);
            _folder.Copy(Directory.CreateDirectory(In("before")).FullName, "killed");
        }

        Assert.Fail("The command always finished before it could be killed.");
    }

    // The header counts, so that none means that the file is not there yet.
    private int Lines()
    {
        var runs = Directory.Exists(In("killed/killed")) ? Directory.GetDirectories(In("killed/killed")) : [];
        string[] metrics = [.. runs.Select(run => Path.Combine(run, "metrics.csv")).Where(File.Exists)];
        if (metrics.Length == 0)
            return 0;
        using var file = new FileStream(metrics[0], FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        using var reader = new StreamReader(file);
        return reader.ReadToEnd().Count(c => c == '\n');
    }

    private string In(string name) => Path.Combine(_folder.Path, name);
}
