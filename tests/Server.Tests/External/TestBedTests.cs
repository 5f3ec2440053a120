using Starling.Protos.V1;
using Starling.Runs.Studies.Comparisons;
using Starling.Training.Partitioning;
using Xunit;

namespace Starling.Server.Tests.External;

[Slow]
public sealed class TestBedTests(SiteFixture sites) : SiteProject(sites)
{
    private const string Data = "source: digits, clients: 3, train_samples: 90, partition: { kind: dirichlet, alpha: 1 }, normalise: true";

    [Fact(Timeout = 120_000)]
    public async Task DevicesWithoutFiles_GiveTheSimulationsResults_AndKeepNoTemporaryFiles()
    {
        string[] settings =
        [
            $"{FedAvg}\nseed: 5", "algorithm: { name: fedau }\nparticipation: { kind: uniform, count: 2 }", "algorithm: { name: fedspeed }",
            "algorithm: { name: dfedsam }\ntopology: { kind: ring }", "algorithm: { name: onebit_adam, warmup_rounds: 1, epsilon: 0.1 }",
            "algorithm: { name: econtrol, eta: 0.1 }\ncompression: { up: { kind: top_k, fraction: 0.1 } }", $"{FedAvg}\nsecure_aggregation: {{}}",
        ];

        await Task.WhenAll(settings.Select(async setting =>
        {
            var yaml = WriteTestBed(setting);
            var simulated = Digits.InProcess(yaml);
            var id = await Sites.Submit(yaml);
            var ends = await Task.WhenAll(Enumerable.Range(0, 3).Select(client => SiteFixture.Join(CreateDevice(id, client))));

            Assert.All(ends, end => Assert.Equal(simulated.FinalHash, end.Message));
            var (expected, real) = (simulated.Records[^1], ReadRound(id));
            Assert.Equal((expected.TrainLoss, expected.BytesDown, expected.Gradients), (real.TrainLoss, real.BytesDown, real.Gradients));
            Assert.Equal(3, ReadManifest(id).SiteUpdates!.Count);
            Assert.All(Sites.Silo.Store.Commit(id, 3)!.Measured!, time => Assert.True(time.Compute > 0));
            Assert.Contains("compute_seconds", ReadText(id, "clients.csv"));
            Assert.True(new RunRepetition(Fetch(id), "verify", catalogue: null).VerifyComplete(share: null, default).Agrees);
            var kept = Directory.GetFileSystemEntries(Sites[$"state/{id}-0"]).Select(Path.GetFileName).Where(name => name != "3.masked");
            Assert.Equal(["experiment.yaml", "lock", "samples.sha256"], kept.Order());
        }));
    }

    [Fact(Timeout = 120_000)]
    public async Task ShuffledShards_ReachTheDevicesThatTrainOnThemInTheSimulation()
    {
        const string Setting = "algorithm: { name: fedau }\nparticipation: { kind: bernoulli, probabilities: [1, 1, 0.5] }";
        var yaml = WriteTestBed(Setting, $"{Data}, order: random");
        var id = await Sites.Submit(yaml);

        var ends = await Task.WhenAll(Enumerable.Range(0, 3).Select(client => SiteFixture.Join(CreateDevice(id, client))));

        Assert.Equal([Digits.InProcess(yaml).FinalHash], ends.Select(end => end.Message).Distinct());
        Assert.NotEqual(Digits.InProcess(WriteTestBed(Setting)).FinalHash, ends[0].Message);
    }

    [Fact(Timeout = 120_000)]
    public async Task Seconds_AreComparedOnlyAmongRealRuns()
    {
        var id = await Sites.Submit(WriteTestBed(FedAvg));
        await Task.WhenAll(Enumerable.Range(0, 3).Select(client => SiteFixture.Join(CreateDevice(id, client))));
        var real = ScoredRun.Read(Fetch(id));
        string[] settings = [$"devices={{kind: durations, path: '{Sites[$"{id}/events.npz"]}'}}", $"output.directory='{Sites["runs"]}'"];
        var simulated = ScoredRun.Read(Runner.Run(ExperimentFile.Parse(WriteTestBed(FedAvg), "bed.yaml", settings)).Folder);
        var options = new ComparisonOptions { At = Budget.Seconds };

        Assert.True(new ArmComparison([new("a", [real]), new("b", [real])], options).HasRealTime);
        var mixed = Assert.Throws<InputException>(() => new ArmComparison([new("a", [real]), new("b", [simulated])], options));
        Assert.Contains("a has real times, but b has not", mixed.Message);
    }

    [Fact(Timeout = 120_000)]
    public async Task AClientWithData_DeclinesATestBed_AndOneWithoutDeclinesTheOthers()
    {
        var (testBed, other) = (await Sites.Submit(WriteTestBed(FedAvg)), await Submit(2));

        var withData = await Assert.ThrowsAsync<InputException>(() => SiteFixture.Join(CreateRequest(testBed, 0)));
        var withoutData = await Assert.ThrowsAsync<InputException>(() => SiteFixture.Join(CreateDevice(other, 0)));

        Assert.Contains("join without --data", withData.Message);
        Assert.Contains("not a test bed", withoutData.Message);
        Sites.Clock.Advance(seconds: 7);
        await WaitForStatus(testBed, "samples of its own");
        await WaitForStatus(other, "started without --data");
        await Task.WhenAll(Control.Cancel(testBed), Control.Cancel(other));
    }

    [Fact(Timeout = 120_000)]
    public async Task ADevice_GetsOnlyItsOwnSamples_AndMustTrainOnThem()
    {
        await using var host = await FederationHost.Start(Sites["other-server"]);
        var id = await host.Begin(WriteTestBed(FedAvg));
        using FakeClient first = new(host), second = new(host);
        var (own, foreign) = (await Greet(first, 0), await Greet(second, 1));

        await first.Send(new() { Want = new() { Sha256 = foreign.Samples.Sha256 } });
        await first.Send(new() { Want = new() { Sha256 = own.Samples.Sha256 } });
        Assert.Equal(own.Samples.Sha256, (await first.Next(message => message.Chunk is not null)).Chunk.Sha256);

        // Devices that are still loading hold the first round.
        var aggregator = host.Service<IGrainFactory>().GetGrain<IAggregatorGrain>(id);
        host.Clock.Advance(seconds: 7);
        await Wait.Until(aggregator.Waiting, text => text == "Sending the samples to clients 0, 1.", "the run waits for the downloads");

        await first.Send(new() { Ready = new() { Samples = 1000, LaterKeys = { own.LaterKeys } } });
        await second.Send(new() { Ready = new() { Samples = 1000, LaterKeys = { "data.normalise" } } });
        Assert.Contains("but it reports 1000", (await first.Refusal()).Message);
        Assert.Contains("requires federation.test_bed", (await second.Refusal()).Message);

        async Task<Welcome> Greet(FakeClient fake, uint client)
        {
            await fake.Send(new() { Hello = new() { Protocol = 1, Experiment = id, Client = client } });
            return (await fake.Next(message => message.Welcome is not null)).Welcome;
        }
    }

    [Fact(Timeout = 120_000)]
    public async Task AFolderOfAnEarlierVersion_KeepsItsSteps()
    {
        var id = await Submit(1);
        var home = Directory.CreateDirectory(Sites[$"state/{id}-0"]);

        await Sites.JoinAll(id, sites: 1);

        Assert.NotEmpty(home.GetFiles("*.step"));
    }

    [Fact(Timeout = 120_000)]
    public async Task AClient_WaitsForTheSecretThatAnotherProcessIsCreating()
    {
        var id = await Submit(1);
        var folder = Directory.CreateDirectory(Sites["shared-state"]).FullName;
        var secret = new byte[32];
        Task joined;
        using (var file = new FileStream(Path.Combine(folder, ".secret-0"), FileMode.CreateNew, FileAccess.Write, FileShare.None))
        {
            joined = SiteFixture.Join(CreateRequest(id, 0) with { StateFolder = folder });
            await Wait.Until(() => File.Exists(Path.Combine(folder, $"{id}-0", "samples.sha256")), "the client needs the secret");
            file.Write(secret);
        }

        await joined;

        Assert.StartsWith(Convert.ToHexStringLower(System.Security.Cryptography.SHA256.HashData(secret))[..16], ReadManifest(id).Sites![0].Data[0].TrainHash);
    }

    [Theory]
    [InlineData("data.external_clients=1", "data.external_clients: federation.test_bed already")]
    [InlineData("attack={kind: label_flip, count: 1}", "attack: only simulated clients")]
    [InlineData("devices={kind: durations, seconds: [1, 2, 3]}", "remove federation.test_bed")]
    [InlineData("evaluation.per_client=true", "federation.test_bed moves them")]
    [InlineData("federation.sites=[a, b]", "federation.sites: the test bed has 3 clients")]
    public void WhatDevicesCannotDo_IsRejected_ButCanBeSimulated(string setting, string expected)
    {
        var experiment = ExperimentFile.Parse(WriteTestBed(FedAvg), "bed.yaml", [setting]);

        Assert.Contains(expected, Assert.Throws<InputException>(() => ExperimentSetup.Load(experiment)).Message);
        if (experiment.Data.ExternalClients == 0)
            Assert.DoesNotContain("test_bed", Simulator.Load(experiment).File.Text);
    }

    [Fact]
    public void FeaturesThatNeedFloat64_AreRejected()
    {
        var yaml = WriteTestBed(FedAvg, $"source: csv, path: '{Sites["union.csv"]}', clients: 2, normalise: true");

        var failure = Assert.Throws<InputException>(() => ExperimentSetup.Load(ExperimentFile.Parse(yaml, "bed.yaml")));

        Assert.Contains("feature 2 needs float64", failure.Message);
    }

    [Fact]
    public void AnAsynchronousSchedule_NeedsDevicesOnlyInASimulation_AndIsNoLaterKey()
    {
        var experiment = ExperimentFile.Parse(WriteTestBed($"{FedAvg}\nschedule: {{ kind: buffered, size: 2 }}"), "bed.yaml");

        Assert.Equal(["data.normalise", "federation.test_bed"], ExternalConfiguration.LaterKeys(ExperimentSetup.Load(experiment)));
        Assert.StartsWith("schedule.kind: ", Assert.Throws<InputException>(() => Simulator.Load(experiment)).Message);
    }

    [Theory]
    [InlineData(3, 2, 0f, "the model expects (n, 3)")]
    [InlineData(2, 1, 0f, "not one of the classes 0 to 0")]
    [InlineData(2, 2, float.NaN, "infinite or NaN")]
    public void SamplesThatDoNotFit_AreRejectedByTheDevice(int features, int classes, float value, string expected)
    {
        var samples = new DeviceSamples(Dataset.OfFloats([1, 2, 3, value], 2, [0, 1], 2), ClientPartition.FromOwners([0, 0], 1));
        using var file = new MemoryStream(samples.Encode(0).ToArray());

        Assert.Contains(expected, Assert.Throws<InputException>(() => DeviceSamples.Decode(file, new(features, classes, null))).Message);
    }

    [Fact]
    public void APart_HasAtMost2GB() => Assert.Equal((true, false), (DeviceSamples.Fit(500_000, 999), DeviceSamples.Fit(500_001, 999)));

    private static string WriteTestBed(string more, string data = Data) =>
        SiteFixture.WriteExperiment(data, $"{more}\nfederation: {{ test_bed: true }}");

    private string Fetch(string id)
    {
        Directory.CreateDirectory(Sites[id]);
        foreach (var file in Sites.Silo.Store.RunFiles(id)!)
            File.WriteAllBytes(Sites[$"{id}/{file.Name}"], Sites.ReadRunFile(id, file.Name));
        return Sites[id];
    }

    private JoinRequest CreateDevice(string id, int client) => CreateRequest(id, client) with { DataFile = null, TestDataFile = null };
}
