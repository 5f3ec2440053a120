using Starling.Client.Remote;
using Starling.Simulation.Tests.TorchModules;
using Starling.Training.Data;
using Api = Starling.Protos.V1;

namespace Starling.Client.Tests.Remote;

/// <summary><c>RunAsync(server)</c>, and TorchSharp tasks on a server.</summary>
[Slow]
public sealed class ServerCallTests : IAsyncLifetime
{
    private readonly ServedFolder _served = new() { Catalogue = TestTask.CreateCatalogue(), Port = FreePort.Next() };

    private Uri Server => new(_served.Url);

    public Task InitializeAsync() => _served.InitializeAsync();

    public Task DisposeAsync() => _served.DisposeAsync();

    [Long]
    [Fact]
    public async Task ATaskWithDropout_HasTheLocalHash_OnAServerAndOnATestBed()
    {
        foreach (var algorithm in new CoreAlgorithms())
        {
            var sets = TestTask.SelectAlgorithm(algorithm);
            var local = Parse(TestTask.CreateCatalogue(), sets).Run();

            var served = await Parse(TestTask.CreateCatalogue(), sets).RunAsync(Server);
            var onDevices = await RunOnDevicesAsync(TestTask.CreateCatalogue(), algorithm, sets);

            Assert.Equal([local.FinalHash, local.FinalHash], [served.FinalHash, onDevices.FinalHash]);
            Assert.Equal(local.Rounds.Select(round => round.TestLoss), served.Rounds.Select(round => round.TestLoss));
            Assert.DoesNotContain(served.Manifest.ListFindings(), finding => finding.Severity != Severities.Advice);
        }
    }

    [Fact]
    public async Task ATaskWithoutALabel_RunsOnATestBed_AndASiteTrainsOnItsOwnDataset()
    {
        var catalogue = TestTask.CreateCatalogue(label: null);
        await _served.RestartAsync(catalogue);

        Assert.Equal(Parse(catalogue).Run().FinalHash, (await RunOnDevicesAsync(catalogue, "devices", [], label: null)).FinalHash);

        var running = Parse(catalogue, "name=site", "data.external_clients=1").RunAsync(Server);
        await JoinAsync("site", client: 3, TestTask.CreateCatalogue(samples: 17, label: null));
        Assert.Equal(1, (await running).Clients[3].Participation);
    }

    [Fact]
    public async Task ARun_SendsItsFile_AndSurvivesARestart()
    {
        _served.Write("rows.csv", $"a,b,label\n{string.Concat(Enumerable.Range(0, 60).Select(i => $"{i % 7},{i % 5},{i % 2}\n"))}");
        var file = _served.Write("table.yaml", TestTask.Text.Replace("source: words", "source: csv, path: rows.csv").Replace("words", "linear"));
        var experiment = Runner.Load(file, [$"output.directory={_served.In("runs")}"]) with { Rounds = 6 };
        var rounds = new System.Collections.Concurrent.ConcurrentQueue<int>();
        _served.Hold.HoldAfter(2);

        var running = experiment.RunAsync(Server, each: round => rounds.Enqueue(round.Round));
        await Wait.Until(() => rounds.Count >= 2, "two rounds are reported");
        await _served.RestartAsync(Catalogue.BuiltIn);
        Assert.False(running.IsCompleted);
        _served.Hold.Release();

        var run = await running;
        Assert.Equal([1, 2, 3, 4, 5, 6], rounds);
        Assert.Equal((await experiment.RunAsync(null)).FinalHash, run.FinalHash);
        Assert.Equal((await experiment.RunAsync(null, CancellationToken.None)).FinalHash, run.FinalHash);
    }

    [Fact]
    public async Task OtherSamples_AreRejected_AndACancellationReachesTheServer()
    {
        using var server = new ServerConnection(Server, token: null);
        using var cancellation = new CancellationTokenSource();

        var failure = await Assert.ThrowsAsync<InputException>(() => Parse(TestTask.CreateCatalogue(samples: 61)).RunAsync(Server));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Parse(TestTask.CreateCatalogue(), "rounds=100000")
            .RunAsync(Server, each: _ => cancellation.Cancel(), cancellation: cancellation.Token));

        Assert.Contains("the server's samples of words differ", failure.Message);
        Assert.Equal(Api.State.Cancelled, Assert.Single(await server.List(newest: 0, CancellationToken.None).ToArrayAsync()).State);
    }

    [Fact]
    public async Task ADivergence_GivesTheExceptionOfALocalRun()
    {
        var experiment = Parse(TestTask.CreateCatalogue(), "local.learning_rate=1e30", "data.clients=1");

        var served = await Assert.ThrowsAsync<DivergedException>(() => experiment.RunAsync(Server));

        var local = Assert.Throws<DivergedException>(() => experiment.Run());
        Assert.NotNull(local.Client);
        Assert.Equal((local.Message, local.Round, local.Client, local.Step), (served.Message, served.Round, served.Client, served.Step));
    }

    private async Task<Run> RunOnDevicesAsync(Catalogue catalogue, string name, string[] sets, string? label = "speaker")
    {
        name = $"bed-{name.Replace('_', '-')}";
        var running = Parse(catalogue, [.. sets, $"name={name}", "federation={ test_bed: true, min_clients: 3 }"]).RunAsync(Server);
        await Task.WhenAll(Enumerable.Range(0, 3).Select(client => JoinAsync(name, client, TestTask.CreateCatalogue(samples: 1, label: label))));
        return await running;
    }

    private async Task JoinAsync(string name, int client, Catalogue catalogue)
    {
        using var server = new ServerConnection(Server, token: null);
        var found = await Wait.Until(
            async () => await server.List(newest: 1, CancellationToken.None).ToArrayAsync(), all => all.Any(one => one.Name == name), $"{name} is submitted");
        var request = new JoinRequest(Server, found[0].Id, client, Dataset.Empty(new(1, 0, null)), _served.In($"state-{client}")) { Catalogue = catalogue };
        Assert.Equal(JoinEndReason.Complete, (await new Joiner(request).Run(CancellationToken.None)).Reason);
    }

    private Experiment Parse(Catalogue catalogue, params string[] sets) =>
        Runner.Parse(TestTask.Text, [$"output.directory={_served.In("runs")}", .. sets], catalogue);
}
