using System.Text;
using Xunit;
using static Starling.Server.Tests.External.SiteFixture;

namespace Starling.Server.Tests.External;

[Slow]
public sealed class RealSiteTests(SiteFixture sites) : IClassFixture<SiteFixture>
{
    private const string FedAvg = "algorithm: { name: fedavg }\n";
    private const string Sharing = "\nfederation: { share_model: true }";

    [Theory(Timeout = 120_000)]
    [InlineData(FedAvg)]
    [InlineData("algorithm: { name: fedau }")]
    [InlineData("algorithm: { name: fedspeed }")]
    [InlineData("algorithm: { name: dfedsam }\ntopology: { kind: ring }")]
    [InlineData("algorithm: { name: onebit_adam, warmup_rounds: 2 }")]
    [InlineData("algorithm: { name: econtrol }\ncompression: { up: { kind: top_k, k: 2 } }")]
    public async Task Sites_GetTheModelAndTheMetrics_OfASimulationOnTheirData(string algorithm)
    {
        // A simulated test bed is evaluated in float64, as sites are.
        var expected = Digits.InProcess(WriteExperiment(
            $"source: csv, path: '{sites["simulated"]}', test_path: '{sites["union.csv"]}', {Normalise}", algorithm + "\nfederation: { test_bed: true }\n"));
        var id = await sites.Submit(WriteExperiment($"{Data}, external_clients: 3", algorithm + Sharing));

        var ends = await sites.JoinAll(id);

        Assert.All(ends, end => Assert.Equal(expected.FinalHash, end.Message));
        Assert.All(ends, end => Assert.Equal(sites.ReadRunFile(id, "model.safetensors"), File.ReadAllBytes(end.FinalModelFile!)));
        foreach (var simulated in expected.Records)
        {
            var record = sites.Silo.Store.Commit(id, simulated.Round)!.Record;
            Assert.Equal(simulated.TestAccuracy!.Value, record.TestAccuracy!.Value, 1e-12);
            Assert.Equal(simulated.TestLoss!.Value, record.TestLoss!.Value, 1e-9 * simulated.TestLoss.Value);
        }

        var listed = (await sites.ListSites(id)).Select(site => $"{site.Connection} {site.LastRound} {site.Samples} {site.Evaluation!.Samples}");
        Assert.Equal(["finished 3 10 31", "finished 3 17 38", "finished 3 24 45"], listed);
    }

    [Fact(Timeout = 120_000)]
    public async Task AServerWithData_LendsItsColumnsClassesAndStatistics_AndKeepsItsTestColumns()
    {
        var yaml = WriteExperiment("source: csv, path: inputs/a.csv, test_path: inputs/b.csv, clients: 1, external_clients: 1, normalise: true");
        var training = ("a.csv", File.ReadAllBytes(sites["train-2.csv"]));
        var test = ("b.csv", File.ReadAllBytes(sites["train-0.csv"]));
        var id = (await sites.Running.Submit(yaml, training, test)).Id;

        var end = await Join(sites.CreateRequest(id, 1) with { TestDataFile = sites["simulated/0.csv"] });

        var record = sites.Silo.Store.Commit(id, 3)!.Record;
        Assert.Equal(record.TestLoss, record.Extra!["site_loss"]);
        Assert.Null(end.FinalModelFile);
    }

    [Fact(Timeout = 120_000)]
    public async Task TheFinalModel_HasThePersonalTensors_AlsoIfItIsFetchedLater()
    {
        // With one client, it makes no difference which tensors are personal.
        var whole = await sites.JoinAll(await sites.Submit(WriteExperiment($"{Data}, external_clients: 1", FedAvg + Sharing)), 1);
        var id = await sites.Submit(WriteExperiment($"{Data}, external_clients: 1", FedAvg + Sharing, ", parts: { personal: ['*.bias'] }"));
        File.Delete((await sites.JoinAll(id, 1))[0].FinalModelFile!);

        var path = (await sites.JoinAll(id, 1))[0].FinalModelFile!;

        Assert.NotEqual(sites.ReadRunFile(id, "model.safetensors"), File.ReadAllBytes(path));
        Assert.Equal(ReadValues(whole[0].FinalModelFile!), ReadValues(path), (a, b) => Math.Abs(a - b) < 1e-6);
        Assert.Contains("test_personal_accuracy", Encoding.UTF8.GetString(sites.ReadRunFile(id, "clients.csv")));

        static float[] ReadValues(string file) => [.. SafeTensorsReader.Read(file).SelectMany(tensor => tensor.Data.ToArray())];
    }

    [Theory(Timeout = 120_000)]
    [InlineData("algorithm: { name: fedspeed }")]
    [InlineData("algorithm: { name: dfedsam }\ntopology: { kind: ring }")]
    public async Task RoundsOfAbsentClients_AreSkipped_AndTheyGetNoModel(string algorithm)
    {
        const string sampling = "\nparticipation: { kind: uniform, count: 2 }\nfederation: { min_clients: 2, round_deadline_seconds: 3, share_model: true }";
        using var stopped = sites.Clock.Stop();
        var id = await sites.Submit(WriteExperiment($"{Data}, external_clients: 3", algorithm + sampling, rounds: 12));
        var joined = sites.JoinAll(id, 2);
        await Task.WhenAll(sites.WaitForConnection(id, 0), sites.WaitForConnection(id, 1));
        await sites.Clock.WaitUntilOnlyAwaited(id, client: 2, isNode: algorithm.Contains("topology"));

        sites.Clock.Advance(seconds: 1);
        var ends = await joined;

        Assert.All(ends, end => Assert.NotNull(end.FinalModelFile));
        var skipped = Enumerable.Range(1, 12).Count(round => sites.Silo.Store.Commit(id, round)!.Participants is []);
        Assert.InRange(skipped, 1, 11);
        Assert.Contains($"{skipped} of 12 rounds had no participants", sites.Silo.Store.Status(id).Message);
        Assert.Equal(new(JoinEndReason.Complete, ends[0].Message), await Join(sites.CreateRequest(id, 2)));
        Assert.Equal("never_joined", (await sites.ListSites(id))[2].Connection);
    }

    [Fact(Timeout = 120_000)]
    public async Task AnAsynchronousExperiment_IsEvaluatedAfterItsLastRound()
    {
        const string buffered = "algorithm: { name: fedavg, weighting: uniform }\nschedule: { kind: buffered, size: 2, concurrency: 2 }";
        var id = await sites.Submit(WriteExperiment($"{Data}, external_clients: 2", buffered));

        await sites.JoinAll(id, 2);

        Assert.Equal([31, 38], sites.Silo.Store.Commit(id, 3)!.Evaluations!.Select(result => result.Samples));
    }

    [Fact(Timeout = 120_000)]
    public async Task WithoutListedColumns_ASiteWithAnotherOrder_IsRejected()
    {
        var id = await sites.Submit(WriteExperiment($"{Shape}, {Normalise}, external_clients: 2"));
        var first = Join(sites.CreateRequest(id, 0) with { TestDataFile = null });
        await sites.WaitForConnection(id, 0);

        var second = sites.CreateRequest(id, 1) with { TestDataFile = null };
        var rejected = await Join(second);

        Assert.Contains("Client 0 joined with the same columns in another order", rejected.Message);
        Assert.Equal(await Join(second with { DataFile = sites["simulated/1.csv"] }), await first);
    }

    [Fact(Timeout = 120_000)]
    public async Task AFollower_ServesTheOldestFirst_AndPassesOverWhatDoesNotFit()
    {
        var ids = await SubmitQueue();
        var joiner = new Joiner(sites.CreateRequest("", 0) with { Retry = TimeSpan.FromSeconds(1) });

        var ends = await joiner.Follow(CancellationToken.None).ToArrayAsync();
        await sites.Running.Experiments.CancelAsync(new() { Id = ids[1] });

        Assert.Equal([LocateModel(ids[0]), null, LocateModel(ids[2])], ends.Select(end => end.FinalModelFile));
        Assert.Contains("the model needs the columns 'height'", ends[1].Message);

        // This is what a follower leaves if it is killed just before the end.
        File.Move(LocateModel(ids[0]), Path.Combine(sites["state"], $"{ids[0]}-0", "following"));
        Assert.Equal(ends[0], Assert.Single(await joiner.Follow(CancellationToken.None).ToArrayAsync()));
    }

    [PythonFact(Timeout = 120_000)]
    public async Task TheStandalonePythonClient_FollowsEvaluatesAndSavesTheModel()
    {
        var ids = await SubmitQueue();
        var yaml = WriteExperiment($"source: csv, path: inputs/a.csv, test_path: inputs/a.csv, clients: 0, external_clients: 1, {Normalise}");
        var tested = (await sites.Running.Submit(yaml, ("a.csv", File.ReadAllBytes(sites["simulated/2.csv"])))).Id;
        using var client = PythonClient.Join(
            sites.Running.Server.GrpcUrl, 0, sites["train-0.csv"], sites["state"], "--test-data", sites["train-2.csv"], "--follow", "--retry-seconds", "1");

        var (_, _, errors) = await client.End();
        await sites.Running.Experiments.CancelAsync(new() { Id = ids[1] });

        Assert.True(errors.Contains($"skipping {ids[1]}", StringComparison.Ordinal), errors);
        Assert.All([ids[0], ids[2]], id => Assert.Equal(sites.ReadRunFile(id, "model.safetensors"), File.ReadAllBytes(LocateModel(id))));
        var record = sites.Silo.Store.Commit(tested, 3)!.Record;
        Assert.Equal(record.TestLoss!.Value, record.Extra!["site_loss"], 1e-5);
        Assert.Equal(record.TestAccuracy!.Value, record.Extra["site_accuracy"], 1e-12);
    }

    private string LocateModel(string id) => Path.Combine(sites["state"], $"{id}-0", "model.safetensors");

    private async Task<string[]> SubmitQueue()
    {
        var yaml = WriteExperiment($"{Data}, external_clients: 1", FedAvg + Sharing);
        return [await sites.Submit(yaml), await sites.Submit(yaml.Replace("weight", "height", StringComparison.Ordinal)), await sites.Submit(yaml)];
    }
}
