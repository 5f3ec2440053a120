using Starling.Client.Remote;
using Starling.Runs.Studies.Execution;
using Api = Starling.Protos.V1;

namespace Starling.Client.Tests.Remote;

[Integration]
public sealed class RemoteRunsTests(ServedFolder served) : IClassFixture<ServedFolder>
{
    private const string Regression =
        """
        rounds: 12
        data: { source: synthetic, clients: 2, synthetic: { kind: least-squares, samples: 60, features: 3 } }
        model: { kind: linear, loss: half_squared_error }
        local: { steps: 4, batch_size: 8, learning_rate: 0.02 }
        algorithm: { name: fedavg }
        """;

    [Theory]
    [InlineData("fedavg", "")]
    [InlineData("dfedavg", "topology: { kind: complete }")]
    public async Task ADivergedRun_IsFetchedAndKept_AndGivesTheLocalTable(string name, string more)
    {
        var file = served.Write($"{name}.yaml", $"{Regression.Replace("fedavg", name)}\n{more}");
        string[] study = ["run", file, "--seeds", "2", "--vary", "local.learning_rate=0.02,30,1e12", "--out"];

        var (code, output, error) = await served.RunAsync([.. study, served.In(name)]);
        await Captured.RunAsync([.. study, served.In($"local-{name}")]);

        Assert.True(code == ExitCode.Done, error);
        Assert.Contains($"6 runs, {Math.Clamp(Environment.ProcessorCount, 4, 6)} at a time", output);
        Assert.Equal(4, error.Split('\n').Count(line => line.Contains("Diverged: ", StringComparison.Ordinal)));
        Assert.Equal(2, Directory.GetFiles(served.In(name), "incomplete.txt", SearchOption.AllDirectories).Length);
        foreach (var table in (string[])["runs.csv", "table.txt"])
            Assert.Equal(File.ReadAllText(served.In($"local-{name}/{table}")), File.ReadAllText(served.In($"{name}/{table}")));
        Assert.Contains("6 kept", (await served.RunAsync([.. study, served.In(name)])).Out);
        Assert.Equal(ExitCode.Done, (await Captured.RunAsync(["verify", served.In(name)])).Code);

        using var server = new ServerConnection(new Uri(served.Url), token: null);
        var all = await server.List(newest: 0, CancellationToken.None).ToArrayAsync();
        Assert.Equal(all[^2..], await server.List(newest: 2, CancellationToken.None).ToArrayAsync());
    }

    [Fact]
    public void APauseOfSeveralRuns_IsWrittenOnce_AndAgainWhenItReturns()
    {
        var observer = new Locations();
        var clock = new ManualClock();
        var pauses = new RecentNotices(clock);
        var experiment = ExperimentFile.Parse(Regression, "e.yaml") with { Seed = 1 };
        RemoteRunDisplay[] runs = [new(observer, observer, experiment, pauses), new(observer, observer, experiment with { Seed = 2 }, pauses)];

        Report(0, new() { State = Api.State.Queued, Message = "Queued." });
        Report(0, new() { State = Api.State.Running, Message = "Disk full.", Silos = { "a", "b", "c" } });
        Report(1, new() { State = Api.State.Running, Message = "Disk full.", Silos = { "d" } });
        Report(0, new() { State = Api.State.Complete });
        clock.Seconds += 60;
        Report(1, new() { State = Api.State.Running, Message = "Disk full." });

        Assert.Equal(["e, seed 1: Disk full.", "e, seed 2: Disk full."], observer.Lines);
        Assert.Equal(["queued", "on a and 2 more", "on d", "on a and 2 more", ""], observer.Seen);

        void Report(int run, Api.Experiment status)
        {
            runs[run].ReportStatus(status);
            if (status.Message != "")
                runs[run].Waits(status.Message);
        }
    }

    private sealed class ManualClock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long GetTimestamp() => Seconds * TimestampFrequency;
    }

    private sealed class Locations : IRemoteRunObserver, IStudyObserver
    {
        public List<string> Lines { get; } = [];

        public List<string> Seen { get; } = [];

        public void Report(string line) => Lines.Add(line);

        public void ReportLocation(string location) => Seen.Add(location);

        public void ReportId(string id) => throw new NotSupportedException();

        public void ReportDivergence(string message) => throw new NotSupportedException();

        public void Started(RunSetup setup, string directory, int roundsDone) => throw new NotSupportedException();

        public void RoundFinished(RoundRecord record) => throw new NotSupportedException();
    }
}
