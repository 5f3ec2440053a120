using System.CommandLine;
using Starling.Client.Remote;

namespace Starling.Client.Tests.Remote;

/// <summary>What becomes of commands whose connection breaks, or falls silent without being closed.</summary>
[Slow]
public sealed class BrokenConnectionTests(ServedFolder served) : IClassFixture<ServedFolder>
{
    private const string Long =
        """
        name: long
        seed: 5
        rounds: 2000
        data: { source: digits, clients: 4, train_samples: 200, partition: { kind: iid } }
        model: { kind: linear }
        local: { steps: 2, batch_size: 16, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        evaluation: { every: 0 }
        """;

    private static readonly TimeSpan _patience = TimeSpan.FromSeconds(1);

    [Fact]
    public async Task AConnectionThatFallsSilent_IsMadeAgain_AndNoRoundIsMissing()
    {
        using var relay = new Relay(new(served.Url));
        using var server = new ServerConnection(relay.Address, AsOwner.FindToken(new(served.Url)), _patience);
        var (_, id, _) = await served.RunAsync("submit", served.Write("silent.yaml", Long));
        using var errors = new CapturedText();
        using var display = new Recorded(whenRound: 20, relay.FallSilent);
        var terminal = new Terminal(TextWriter.Null, errors, IsInteractive: false);

        var code = await new RemoteWatch(display, server).FollowAsync(id.Trim(), served.In("silent"), terminal.Error, CancellationToken.None);

        Assert.Equal((ExitCode.Done, ""), (code, errors.ToString()));
        Assert.Equal(Enumerable.Range(1, 2000), display.Rounds);
        Assert.Contains(display.Told, text => text.StartsWith($"Lost the connection to {relay.Address}; reconnecting.", StringComparison.Ordinal));
    }

    [Fact]
    public async Task ADownloadOverAConnectionThatIsSilent_BeginsAgain()
    {
        using var relay = new Relay(new(served.Url));
        using var server = new ServerConnection(relay.Address, AsOwner.FindToken(new(served.Url)), _patience);
        var (_, id, _) = await served.RunAsync("submit", served.Write("short.yaml", Long.Replace("2000", "2").Replace("long", "short")));
        await served.RunAsync("watch", id.Trim());
        var experiment = await server.Get(id.Trim(), CancellationToken.None);
        List<string> told = [];

        relay.FallSilent();
        var folder = await FetchedRun.FetchAsync(server, experiment, served.In("fetched"), told.Add, CancellationToken.None);

        Assert.True(File.Exists(Path.Combine(folder, "model.npz")));
        Assert.StartsWith("The download was interrupted and is restarting.", Assert.Single(told));
        Assert.Empty(Directory.GetDirectories(served.In("fetched"), "*.tmp", SearchOption.AllDirectories));
    }

    // Whether the upload or the response notices the break first varies, so this is repeated.
    [Fact(Timeout = 120_000)]
    public async Task AConnectionThatBreaksDuringAnUpload_IsReportedAsALostServer()
    {
        served.Write("large.csv", "a,label\n" + string.Concat(Enumerable.Repeat("0.1234567890123,0\n0.9876543210987,1\n", 60_000)));
        var experiment = ExperimentFile.Load(served.Write("upload.yaml", Long.Replace("source: digits", "source: csv, path: large.csv")));
        var file = ExperimentSetup.Load(experiment).File;
        for (var attempt = 0; attempt < 20; attempt++)
        {
            using var relay = new Relay(new(served.Url)) { MaxUploadBytes = 100_000 };
            using var server = new ServerConnection(relay.Address, AsOwner.FindToken(new(served.Url)));

            var failure = await Assert.ThrowsAsync<ServerException>(() => server.Submit(file, CancellationToken.None));

            Assert.True(failure.IsAway, failure.Message);
        }
    }

    [Fact]
    public void WhatIsAdvised_NamesTheTokenFileToo()
    {
        var (option, token) = (new ServerOption(), served.Write("my token", "abc"));
        var command = new Command("watch") { option.All[0], option.All[1] };

        using var server = option.Connect(command.Parse(["--server", "https://starling.example:5080", "--token-file", token]));

        Assert.Equal($"--server https://starling.example:5080/ --token-file '{token}'", server.Options);
    }

    private sealed class Recorded(int whenRound, Action then) : IRunDisplay
    {
        public List<int> Rounds { get; } = [];

        public List<string> Told { get; } = [];

        public void Finished(RoundRecord round, RunProgress progress)
        {
            Rounds.Add(round.Round);
            if (round.Round == whenRound)
                then();
        }

        public void Waits(string why) => Told.Add(why);

        public void Ended(RunEnd end, RunProgress progress)
        {
        }

        public void Dispose()
        {
        }
    }
}
