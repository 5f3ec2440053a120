using Starling.Client.Remote;
using Starling.Simulation.Tests.TorchModules;
using Api = Starling.Protos.V1;

namespace Starling.Client.Tests.Remote;

/// <summary>A server that is restarted without the C# program whose experiments it has.</summary>
[Slow]
public sealed class MissingProgramTests : IAsyncLifetime
{
    private readonly ServedFolder _served = new() { Catalogue = TestTask.CreateCatalogue(), Port = FreePort.Next() };

    private Uri Server => new(_served.Url);

    public Task InitializeAsync() => _served.InitializeAsync();

    public Task DisposeAsync() => _served.DisposeAsync();

    [Fact]
    public async Task ItsExperimentsPause_LeaveTheirPlaces_AndFinishOnceItIsBack()
    {
        using var server = new ServerConnection(Server, token: null);
        var ids = await PauseAsync(server, count: (await server.CountPlaces(CancellationToken.None))!.Value);

        await Parse("data.source=digits", "model.kind=linear").RunAsync(Server);
        var rejection = await Assert.ThrowsAsync<InputException>(() => Parse().RunAsync(Server));
        Assert.Contains("Start the server from that program", rejection.Message);
        Assert.DoesNotContain("pass that file", rejection.Message);

        await _served.RestartAsync(TestTask.CreateCatalogue());
        var expected = Parse().Run().FinalHash;
        foreach (var id in ids)
            Assert.Equal(expected, (await WaitForAsync(server, id, one => one.State == Api.State.Complete)).FinalHash);
    }

    // Without the program, recovery cannot begin, so the readers are certain to meet the damage.
    [Fact]
    public async Task Readers_WaitForTheRecoveryOfADamagedCommit()
    {
        using var server = new ServerConnection(Server, token: null);
        var id = (await PauseAsync(server, count: 1))[0];
        using var http = new HttpClient(new AsOwner()) { BaseAddress = _served.HttpUrl };
        var commits = Directory.GetFiles(_served.Data, "000000002.*", SearchOption.AllDirectories);
        File.WriteAllBytes(Assert.Single(commits, path => path.Contains("commit", StringComparison.OrdinalIgnoreCase)), []);

        var rounds = await http.GetStringAsync(new Uri($"v1/experiments/{id}/rounds", UriKind.Relative));
        Assert.Single(System.Text.Json.Nodes.JsonNode.Parse(rounds)!.AsArray());
        Assert.DoesNotContain("damaged", (await server.Get(id, CancellationToken.None)).Message);
        var watch = _served.Start("watch", id, "--json");
        await Wait.Until(() => watch.Output.Contains("\"event\":\"round\""), "the intact round is shown");
        await _served.RestartAsync(TestTask.CreateCatalogue());

        Assert.Equal(ExitCode.Done, await watch.Code);
        Assert.Contains(Parse().Run().FinalHash, watch.Output);
    }

    private static Task<Api.Experiment> WaitForAsync(ServerConnection server, string id, Func<Api.Experiment, bool> condition) =>
        Wait.Until(() => server.Get(id, CancellationToken.None), condition, $"{id} has the expected status");

    private async Task<List<string>> PauseAsync(ServerConnection server, int count)
    {
        using var fitted = new FittedFiles(server);
        var file = await fitted.Resolve(Parse(), CancellationToken.None);
        List<string> ids = [];
        _served.Hold.HoldAfter(2);
        while (ids.Count < count)
            ids.Add((await server.Submit(file, CancellationToken.None)).Id);
        await WaitForAsync(server, ids[0], one => one.RoundsDone >= 2 && one.Message.Contains("The test holds"));
        await _served.RestartAsync(Catalogue.BuiltIn);
        _served.Hold.Release();
        foreach (var id in ids)
            Assert.Equal(Api.State.Running, (await WaitForAsync(server, id, one => one.Message.Contains("Starling.Client.Tests.dll"))).State);
        return ids;
    }

    private Experiment Parse(params string[] sets) =>
        Runner.Parse(TestTask.Text, [$"output.directory={_served.In("runs")}", .. sets], TestTask.CreateCatalogue());
}
