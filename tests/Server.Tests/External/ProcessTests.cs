using System.Diagnostics;
using System.Globalization;
using Xunit;

namespace Starling.Server.Tests.External;

/// <summary>Clients and server are processes of their own, and the server is killed in mid-round.</summary>
public sealed class ProcessTests : IDisposable
{
    private const int Clients = 3;
    private const int Rounds = 16;

    private readonly TempFolder _folder = new();
    private readonly StarlingProcesses _processes = new();
    private readonly TaskCompletionSource _killed = new();

    public void Dispose()
    {
        _killed.TrySetResult();
        _processes.Dispose();
        _folder.Dispose();
    }

    [Long]
    [Fact(Timeout = 180_000)]
    public Task AKilledServer_ResumesFedAvgWithItsClients() => KillAndRestart(["fedavg"], processes: Clients - 1);

    // Starting a server costs more than an experiment, so experiments share one. It runs at most four at a time.
    [Long]
    [Theory(Timeout = 300_000)]
    [InlineData("fedau", "fedspeed", "econtrol")]
    [InlineData("dfedsam", "onebit_adam")]
    public Task AServerThatIsKilled_AndStartedAgain_LeadsToTheHashesOfTheSimulator(params string[] algorithms) =>
        KillAndRestart(algorithms, processes: 1);

    private static string Experiment(string algorithm)
    {
        var yaml = Digits.Of(algorithm, Rounds)
            .Replace("clients: 6", $"clients: {Clients}", StringComparison.Ordinal)
            .Replace("count: 4", "count: 2", StringComparison.Ordinal)
            .Replace("warmup_rounds: 2", "warmup_rounds: 8", StringComparison.Ordinal);

        // At the others' rate, the frozen second moment makes 1-bit Adam diverge in so many rounds.
        return algorithm == "onebit_adam" ? yaml.Replace("learning_rate: 0.05", "learning_rate: 0.0003", StringComparison.Ordinal) : yaml;
    }

    // In each experiment, the first clients are processes and the others run in this process.
    private async Task KillAndRestart(string[] algorithms, int processes)
    {
        var store = new ExperimentStore(new FileRecordStore(Path.Combine(Folder("server"), "experiments")));
        var runs = algorithms.Select(algorithm => (Id: algorithm.Replace('_', '-'), Yaml: Experiment(algorithm)))
            .Select(run => (run.Id, run.Yaml, Data: ExternalDigits.Export(run.Yaml, Folder($"data/{run.Id}")))).ToArray();
        foreach (var (id, yaml, _) in runs)
        {
            var external = ExternalDigits.Of(yaml, deadline: 100, clients: Clients);
            store.Add(id, TestSubmission.Create(external, ExperimentFile.Parse(external, "test.yaml")));
        }

        var expected = runs.ToDictionary(run => run.Id, run => Digits.InProcess(run.Yaml));
        var port = FreePort.Next();
        var server = Serve(port);
        var started = runs
            .SelectMany(run => run.Data[..processes].Select((path, client) => (run.Id, Joined: Join(port, run.Id, client, path))))
            .ToArray();
        await Wait.Until(() => started.All(client => HasJoined(client.Joined.Output)), "all processes have joined", seconds: 120);
        var others = runs.SelectMany(run => run.Data.Index().Skip(processes).Select(data => (run.Id, JoinHere(port, run.Id, data))))
            .ToArray();

        await Wait.Until(() => runs.All(run => store.RoundsDone(run.Id) >= 2), "two rounds are done");
        server.Kill();
        await server.WaitForExitAsync();
        int[] before = [.. runs.Select(run => store.RoundsDone(run.Id))];
        _killed.SetResult();
        Serve(port);

        Assert.All(before, rounds => Assert.InRange(rounds, 2, Rounds - 1));
        foreach (var (id, (process, output)) in started)
        {
            await process.WaitForExitAsync();
            Assert.True(process.ExitCode == 0, $"{id}: exit code {process.ExitCode}: {output}");
            Assert.Contains(expected[id].FinalHash, $"{output}", StringComparison.Ordinal);
        }

        foreach (var (id, end) in others)
            Assert.Equal(new(JoinEndReason.Complete, expected[id].FinalHash), await end);
        foreach (var (id, run) in expected)
            Assert.Equal(run.StateHashes, Enumerable.Range(1, Rounds).Select(round => store.Commit(id, round)!.Record.StateHash));
    }

    private static bool HasJoined(ProcessOutput output) => output.Contains("joined ");

    private Process Serve(int port) => _processes.Start(
        "serve", "--data", Folder("server"), "--urls", $"http://127.0.0.1:{port},http://127.0.0.1:0", "--device", "cpu").Process;

    private (Process Process, ProcessOutput Output) Join(int port, string id, int client, string path) => _processes.Start(
        "join", "--server", $"http://127.0.0.1:{port}", "--client-id", client.ToString(CultureInfo.InvariantCulture),
        "--experiment", id, "--data", path, "--state", Folder($"states/{id}"), "--retry-seconds", "100");

    private Task<JoinEnd> JoinHere(int port, string id, (int Client, string Path) data)
    {
        var samples = ExternalDigits.Read(data.Path);
        var request = new JoinRequest(new($"http://127.0.0.1:{port}"), id, data.Client, samples, Folder($"states/{id}"));
        return Task.Run(() => new Joiner(request with { Retry = TimeSpan.FromSeconds(100), Progress = HoldRound }).Run(CancellationToken.None));
    }

    // The clients in this process withhold their answers after round 2, so no experiment can end before its server is killed.
    private void HoldRound(JoinProgress? progress)
    {
        if (progress is { Round: > 2, Activity: "training" })
            _killed.Task.Wait();
    }

    private string Folder(string name) => Directory.CreateDirectory(Path.Combine(_folder.Path, name)).FullName;
}
