namespace Starling.Client.Tests.Remote;

[Slow]
public sealed class RemoteWatchTests(ServedFolder served) : IClassFixture<ServedFolder>
{
    [Fact]
    public async Task RoundsThatEndedEarlier_CountWithTheirOwnTime()
    {
        var (_, id, _) = await served.RunAsync("submit", served.Write("earlier.yaml", CompareTests.Experiment));
        await served.RunAsync("watch", id.Trim());
        using var server = new Client.Remote.ServerConnection(new Uri(served.Url), null);
        using var display = new EstimatedTime();
        var terminal = new Terminal(TextWriter.Null, TextWriter.Null, IsInteractive: false);
        var watch = new Client.Remote.RemoteWatch(display, server);

        Assert.Equal(ExitCode.Done, await watch.FollowAsync(id.Trim(), root: null, terminal.Error, CancellationToken.None));

        Assert.Equal(1, display.ReplayedShare);
        Assert.InRange(display.Plan!.ChanceAccuracy!.Value, 0.1, 0.2);
    }

    [Theory]
    [InlineData("algorithm={ name: zero, node_size: 2 }")]
    [InlineData("network={ kind: constant, up: 1Mbit, down: 1Mbit, all_reduce: ring }")]
    public async Task RunOnAServer_CountsMessagesBetweenWorkersOnce(string set)
    {
        var file = served.Write("workers.yaml", """
            rounds: 2
            data: { source: digits, clients: 4 }
            model: { kind: linear }
            local: { steps: 1, batch_size: 8, learning_rate: 0.1 }
            algorithm: { name: fedavg }
            devices: { kind: constant, per_sample: 1ms }
            """);

        var (_, here, _) = await Captured.RunAsync("run", file, "--set", set, "--out", served.In("here"));
        var (_, there, _) = await served.RunAsync("run", file, "--set", set, "--out", served.In("there"));

        Assert.Contains(" sent ", there);
        Assert.Equal(Sizes(here), Sizes(there));

        static IEnumerable<string> Sizes(string text) => System.Text.RegularExpressions.Regex.Matches(text, @"[\d.]+ kB").Select(size => size.Value);
    }

    private sealed class EstimatedTime : IRunDisplay
    {
        public double ReplayedShare { get; private set; }

        public PlanView? Plan { get; private set; }

        public void Started(PlanView plan) => Plan = plan;

        public void Ended(RunEnd end, RunProgress progress) => ReplayedShare = progress.ReplayedSeconds / end.WallSeconds;
    }
}
