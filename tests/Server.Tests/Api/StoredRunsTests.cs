using System.Net;
using System.Text.Json.Nodes;
using Starling.Protos.V1;
using Xunit;

namespace Starling.Server.Tests.Api;

/// <summary>What the APIs offer for experiments that have ended.</summary>
[Slow]
public sealed class StoredRunsTests(ServerFixture server) : IClassFixture<ServerFixture>, IDisposable
{
    private readonly HttpClient _http = server.Running.Http();
    private readonly TempFolder _folder = new();
    private readonly FileRecordStore _records = new(Path.Combine(server.Folder, "experiments"));

    public void Dispose()
    {
        _http.Dispose();
        _folder.Dispose();
    }

    [Fact(Timeout = 120_000)]
    public async Task AfterCleanUp_RoundsAndInputsAreReadable_AndALateClientGetsTheResult()
    {
        var samples = ExternalDigits.Export(Digits.Of("fedavg"), _folder.Path)[0];
        var content = await File.ReadAllBytesAsync(samples);
        const string Yaml = """
            rounds: 2
            data: { source: npz, path: inputs/data.npz, clients: 2, external_clients: 1 }
            model: { kind: linear }
            local: { steps: 1, batch_size: 4, learning_rate: 0.1 }
            algorithm: { name: scaffold }
            """;
        var id = (await server.Running.Submit(Yaml, ("data.npz", content))).Id;
        var first = await CreateJoiner().Run(CancellationToken.None);

        await Wait.Until(() => !_records.Tables(id).Intersect([Table.Input, Table.Server, Table.Client]).Any(), "states are removed");

        Assert.Equal(JoinEndReason.Complete, first.Reason);
        Assert.Equal(first, await CreateJoiner().Run(CancellationToken.None));
        Assert.Equal(2, (await server.Running.Watch(id)).Count(item => item.Round is not null));
        Assert.Equal(content, await _http.GetByteArrayAsync($"/v1/experiments/{id}/files/inputs/data.npz"));
        Assert.False(Directory.Exists(Path.Combine(server.Folder, ".starling", "inputs", id)));

        Joiner CreateJoiner() => new(new(server.Running.Server.GrpcUrl, id, 2, ExternalDigits.Read(samples), _folder["state"]));
    }

    [Fact]
    public async Task Delete_RejectsActiveAndNewerExperiments_AndCanBeRepeated()
    {
        var id = (await server.Running.Submit(Digits.Of("fedspeed", rounds: 100_000))).Id;
        Assert.Equal(HttpStatusCode.Conflict, await Post(id, "delete"));
        await CancelAfter(id, 1);
        var newer = Path.Combine(server.Folder, "experiments", id, "client", "99", "000000001.row");
        Directory.CreateDirectory(Path.GetDirectoryName(newer)!);
        await File.WriteAllTextAsync(newer, "starling-row-99\n");
        Assert.Equal(HttpStatusCode.Conflict, await Post(id, "delete"));
        await File.WriteAllTextAsync(newer, "damaged");

        Assert.Equal(HttpStatusCode.UnsupportedMediaType, (await _http.PostAsync($"/v1/experiments/{id}/delete", null)).StatusCode);
        Assert.Equal(HttpStatusCode.NoContent, await Post(id, "delete"));
        await server.Running.Experiments.DeleteAsync(new DeleteRequest { Id = id }, RunningServer.Call());

        Assert.False(File.Exists(newer));
        Assert.Equal(HttpStatusCode.NotFound, await Post(id, "resume"));
        Assert.Equal(HttpStatusCode.NotFound, await Post("unknown", "delete"));
        Assert.DoesNotContain(id, await _http.GetStringAsync("/v1/experiments"));
    }

    [Theory]
    [InlineData("fedspeed")]
    [InlineData("dfedsam")]
    [InlineData("fedasync")]
    public async Task ACancelledExperiment_HasTheModelOfItsLastRound_AlsoAfterAResume(string algorithm)
    {
        var id = (await server.Running.Submit(CreateYaml(100_000))).Id;
        await CancelAfter(id, 2);
        var first = await ReadManifest(id);
        await Post(id, "resume");
        Assert.Equal(HttpStatusCode.Conflict, (await _http.GetAsync(FileUrl(id, "model.npz"))).StatusCode);
        await CancelAfter(id, (uint)first["rounds"]! + 2);

        await System.IO.Compression.ZipFile.ExtractToDirectoryAsync(
            await _http.GetStreamAsync($"/v1/experiments/{id}/archive?allow_incomplete=true"), _folder.Path);

        var run = new RunFolder(_folder[id]);
        var manifest = Manifest.Read(run.Manifest);
        var shorter = await server.Running.End((await server.Running.Submit(CreateYaml(manifest.Rounds))).Id);
        Assert.True(manifest.Rounds > (int)first["rounds"]!);
        Assert.Equal("interrupted", manifest.Status);
        Assert.Equal(manifest.Rounds + 1, File.ReadLines(run.Metrics).Count());
        Assert.Equal(await _http.GetByteArrayAsync(FileUrl(shorter.Id, "model.npz")), await File.ReadAllBytesAsync(run.Model));
        Assert.Equal(HttpStatusCode.Conflict, (await _http.GetAsync($"/v1/experiments/{id}/files")).StatusCode);

        string CreateYaml(int rounds) => algorithm == "fedasync" ? Digits.Asynchronous(rounds) : Digits.Of(algorithm, rounds);
    }

    [Fact]
    public async Task AFailedExperimentWithoutItsState_HasItsMetrics_AndKeepsItsRounds()
    {
        var store = new ExperimentStore(_records);
        store.SetStatus("failed", new(ExperimentPhase.Failed, "It failed.", null));
        store.Add("failed", new(Digits.Of("fedavg"), "failed", 4, DateTimeOffset.UnixEpoch, []));
        Assert.Contains("no committed round", await (await _http.GetAsync(FileUrl("failed", "metrics.csv"))).Content.ReadAsStringAsync());
        store.Add("failed", [new(new() { Round = 1, TrainLoss = 0.25 }, [], [], [], [], false)], null);

        Assert.Contains("\n1,0.25,", await _http.GetStringAsync(FileUrl("failed", "metrics.csv")));
        Assert.Contains("model cannot be loaded: The Server record", await _http.GetStringAsync(FileUrl("failed", "incomplete.txt")));
        Assert.Equal(1, store.RoundsDone("failed"));
    }

    [Fact]
    public async Task AnExperimentThatAnotherCommitAccepted_ListsThatCommit()
    {
        var store = new ExperimentStore(_records);
        var same = (await server.Running.End((await server.Running.Submit(Digits.Of("fedavg", rounds: 1))).Id)).Id;
        store.SetStatus("upgraded", new(ExperimentPhase.Cancelled, "", null));
        store.Add("upgraded", store.Submission(same)! with { SourceCommit = "earlier" });

        await Post("upgraded", "resume");
        await server.Running.End("upgraded");

        var manifest = await ReadManifest("upgraded");
        Assert.Equal(BuildIdentity.Commit, (string?)manifest["commit"]);
        Assert.Equal("earlier", (string?)Assert.Single(manifest["earlier_commits"]!.AsArray()));
        Assert.Null((await ReadManifest(same))["earlier_commits"]);
    }

    [Fact]
    public async Task ADownloadWhoseRecordsDisappear_Fails()
    {
        var id = (await server.Running.Submit(Digits.Of("fedavg", rounds: 1))).Id;
        await server.Running.End(id);
        _records.DeleteAll(id, Table.RunFile);

        using var call = server.Running.Experiments.FetchRun(new FetchRunRequest { Id = id }, RunningServer.Call());

        var failure = await Assert.ThrowsAsync<Grpc.Core.RpcException>(() => call.ResponseStream.MoveNext(CancellationToken.None));
        Assert.Contains("is missing", failure.Status.Detail);
        await Assert.ThrowsAsync<HttpRequestException>(() => _http.GetByteArrayAsync($"/v1/experiments/{id}/archive"));
    }

    private static string FileUrl(string id, string name) => $"/v1/experiments/{id}/files/{name}?allow_incomplete=true";

    private async Task<JsonNode> ReadManifest(string id) => JsonNode.Parse(await _http.GetStringAsync(FileUrl(id, "manifest.json")))!;

    private async Task<HttpStatusCode> Post(string id, string action) =>
        (await _http.PostAsJsonAsync($"/v1/experiments/{id}/{action}", new { })).StatusCode;

    private async Task CancelAfter(string id, uint rounds)
    {
        await server.Running.Reach(id, rounds);
        Assert.Equal(HttpStatusCode.OK, await Post(id, "cancel"));
    }
}
