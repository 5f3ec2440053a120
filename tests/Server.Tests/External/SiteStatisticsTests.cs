using Grpc.Core;
using Grpc.Net.Client;
using Starling.Protos.V1;
using Xunit;

namespace Starling.Server.Tests.External;

[Slow]
public sealed class SiteStatisticsTests(SiteFixture sites) : SiteProject(sites)
{
    private const string Fitted = $"{Named}, normalise: true";
    private const string Metrics = "evaluation: { metrics: [auc, f1, precision, recall, balanced_accuracy] }";

    [Long]
    [Theory(Timeout = 120_000)]
    [InlineData(FedAvg)]
    [InlineData("algorithm: { name: fedau }")]
    [InlineData("algorithm: { name: fedspeed }")]
    [InlineData("algorithm: { name: dfedsam }\ntopology: { kind: ring }")]
    [InlineData("algorithm: { name: onebit_adam, warmup_rounds: 2 }")]
    [InlineData("algorithm: { name: econtrol }\ncompression: { up: { kind: top_k, k: 13 } }")]
    public async Task FittedValuesAndMetrics_AreThoseOfThePooledTables(string algorithm)
    {
        const string weights = ", class_weights: balanced";
        var more = $"{algorithm}\n{Metrics}";
        var id = await Submit(3, more, $"{Fitted}, missing: mean", weights);
        await Sites.JoinAll(id);

        var pooled = "source: csv, path: simulated, test_path: union.csv, normalise: true, missing: mean";
        var file = WriteFile(SiteFixture.WriteExperiment(pooled, $"{more}\noutput: {{ directory: '{Sites["runs"]}' }}", weights), "yaml");
        var expected = Runner.Run(ExperimentFile.Load(file)).Rounds[^1];
        Assert.Equal(expected.TestLoss!.Value, ReadRound(id).TestLoss!.Value, 1e-5);
        Assert.Equal(expected.Extra!["auc"], ReadRound(id).Extra!["auc"], 0.005);
        foreach (var column in new[] { "f1_macro", "precision_weighted", "recall_macro", "balanced_accuracy" })
            Assert.Equal(expected.Extra[column], ReadRound(id).Extra![column], 1e-12);
        Assert.DoesNotContain("test_auc", ReadText(id, "metrics.csv"));
    }

    [Fact(Timeout = 120_000)]
    public async Task GapsAndWithheldColumns_DoNotCount_AndTheWrittenValuesGiveTheSameHash()
    {
        const string data = "source: external, classes: 2, columns: [ward, x], categories: { ward: [a, b] }, missing: mean, normalise: true";
        string[] files = [WriteColumn(10, "1"), WriteColumn(10, "5"), WriteColumn(9, "7731")];
        var id = await Submit(3, data: data);
        var hash = (await JoinWith(id, files))[0].Message;

        Assert.Equal([0, 0, 0, 3], ReadManifest(id).Normalisation!.Mean);
        Assert.Equal([1, 1, 1, 2], ReadManifest(id).Normalisation!.Deviation);
        Assert.Contains("Client 2 withheld the statistics of 'x'", ReadNotes(id));
        Assert.DoesNotContain("7731", await File.ReadAllTextAsync(Sites[$"state/{id}-2/statistics.json"]));
        var written = await Submit(3, data: data.Replace("mean, normalise: true", "{ x: 3 }, normalise: { mean: [3], deviation: [2] }"));
        Assert.Equal(hash, (await JoinWith(written, files))[0].Message);

        var ends = await JoinWith(await Submit(2, data: data), files[1..]);
        Assert.Contains("fewer than two sites sent statistics of 'x'", ends[0].Message);
    }

    [Fact(Timeout = 120_000)]
    public async Task ASite_SendsOnlyWhatIsNeeded()
    {
        var id = await Submit(2, $"{FedAvg}\n{Metrics}", $"{SiteFixture.Data}, missing: mean");
        var nine = WriteFile(string.Join('\n', File.ReadLines(Sites["test-1.csv"]).Take(10)));
        await Task.WhenAll(
            SiteFixture.Join(CreateRequest(id, 0) with { TestDataFile = Sites["train-1.csv"] }),
            SiteFixture.Join(CreateRequest(id, 1) with { TestDataFile = nine }));

        var sent = TrainingStatistics.Parser.ParseJson(await File.ReadAllTextAsync(Sites[$"state/{id}-0/statistics.json"]));
        Assert.Equal((3, 0, 0), (sent.Means.Count, sent.SquaredDeviations.Count, sent.ClassCounts.Count));
        Assert.Equal(["loss", "accuracy"], ReadManifest(id).Sites![1].Metrics.Keys);
        Assert.Contains("evaluation.metrics omits client 1", ReadNotes(id));

        // The only counted site has one class.
        Assert.DoesNotContain("auc", ReadManifest(id).Sites![0].Metrics.Keys.Concat(ReadRound(id).Extra!.Keys));
    }

    [Theory]
    [InlineData(true, 20, 1, 1, 5L, 15L)]
    [InlineData(false, -20, 1, 1, 5L, 15L)]
    [InlineData(false, 21, 1, 1, 5L, 15L)]
    [InlineData(false, 9, 1, 1, 5L, 15L)]
    [InlineData(false, 20, double.NaN, 1, 5L, 15L)]
    [InlineData(false, 20, 1e300, 1, 5L, 15L)]
    [InlineData(false, 20, 1, -1, 5L, 15L)]
    [InlineData(false, 20, 1, double.PositiveInfinity, 5L, 15L)]
    [InlineData(false, 20, 1, 1, -5L, 25L)]
    [InlineData(false, 20, 1, 1, 5L, 5L)]
    [InlineData(false, 20, 1, 1, 20L)]
    public void Statistics_AreValidated(bool isValid, long count, double mean, double squares, params long[] classes)
    {
        var text = SiteFixture.WriteExperiment("source: external, features: 1, classes: 2, external_clients: 2, normalise: true", parts: ", class_weights: balanced");
        var needed = Starling.Experiments.Setup.Data.SiteStatistics.FindAwaited(ExperimentFile.Parse(text, "a.yaml"))!;

        Assert.Equal(isValid, needed.AreValid(new([new(count, mean, squares)], classes), 20));
        Assert.False(needed.AreValid(new([], classes), 20));
    }

    [Fact(Timeout = 120_000)]
    public async Task InvalidStatisticsAndCounts_ExcludeOnlyThatSite()
    {
        var id = await Submit(3, $"{FedAvg}\n{Metrics}", Fitted);
        using var channel = ServerChannel.Open(Sites.Running.Server.GrpcUrl);
        var hello = new Hello { Protocol = 1, Experiment = id, Client = 2, SendsStatistics = true, SendsCounts = true };
        var ready = new Ready { Samples = 20, Evaluates = true, LaterKeys = { "data.normalise" }, Statistics = new() { Counts = { 20 } } };
        var others = Sites.JoinAll(id, 2);
        using (var first = await Connect(channel, hello, ready))
            Assert.Equal(StatusCode.Unavailable, (await first.Refusal()).StatusCode);
        using var client = await Connect(channel, hello, ready);
        var evaluation = new SiteEvaluation { Samples = 20, Metrics = { new SiteMetric { Name = "loss" } }, Counts = new() { Outcomes = { -1 } } };
        for (var round = 1; round <= 3; round++)
        {
            var order = await client.NextOrder();
            await client.Answer(order, new byte[order.Message.Length]);
            await client.Send(new() { Reply = new() { Order = (await client.NextOrder()).Number, Evaluation = evaluation } });
        }

        await others;
        Assert.Contains("The statistics lack client 2, which sent invalid ones.", ReadNotes(id));
        Assert.Contains("The last evaluation lacks 1 of 3 clients, including client 2.", ReadNotes(id));
    }

    [Fact(Timeout = 120_000)]
    public async Task OtherUnits_AreRecordedButNotSentToSites_AndASitesOwnNotesStayThere()
    {
        var id = await Submit(3, data: Fitted);
        var rows = Enumerable.Range(0, 60).Select(i => $"{i % 2},{55_500 + (i * 500 % 3100)},{1700000000 + (i * 13 % 41)},{(i % 2 == 0 ? "ill" : "well")}");
        var inGrams = CreateRequest(id, 2) with { DataFile = WriteFile(string.Join('\n', rows.Prepend("dose,weight,time,label"))) };

        await Task.WhenAll(Sites.JoinAll(id, 2), SiteFixture.Join(inGrams));

        Assert.Contains("the values of client 2 in column 'weight' are far", ReadNotes(id));
        Assert.DoesNotContain("weight", (await Control.Get(id)).Status.Message);
        Assert.Contains(Printed, line => line.Contains("column 'dose' alone predicts"));
        Assert.DoesNotContain("dose", ReadNotes(id));
    }

    [Theory(Timeout = 120_000)]
    [InlineData("data.normalise", Fitted, "", "")]
    [InlineData("evaluation.metrics", SiteFixture.Data, Metrics, "")]
    [InlineData("model.parts", SiteFixture.Data, "", ", parts: { personal: '*' }")]
    public async Task AnEarlierClient_IsRejectedWithTheKey(string key, string data, string more, string model)
    {
        var id = await Submit(2, $"{FedAvg}\n{more}", data, model);
        using var channel = ServerChannel.Open(Sites.Running.Server.GrpcUrl);
        using var client = new FakeClient(null!, channel: channel);
        await client.Send(new() { Hello = new() { Protocol = 1, Experiment = id } });

        Assert.Contains(key, (await client.Refusal()).Status.Detail);
        Assert.Contains(key, (await Sites.ListSites(id))[0].LastError!.Message);
        await Control.Cancel(id);
    }

    [Theory]
    [InlineData("secure_aggregation does not mask", 3, "secure_aggregation={ max_samples: 99 }")]
    [InlineData("computes statistics", 3, "local.privacy={ kind: dp_sgd, clip: 1, noise_multiplier: 1, accounting: none }")]
    [InlineData("at least two sites", 1, "seed=1")]
    public void FittedValues_AreRejectedWhereTheyWouldLeak(string expected, int clients, string set)
    {
        var file = WriteFile(SiteFixture.WriteExperiment($"{Fitted}, external_clients: {clients}"), "yaml");

        Assert.Contains(expected, Assert.Throws<InputException>(() => ExperimentFile.Load(file, [set])).Message);
    }

    [PythonFact(Timeout = 120_000)]
    public async Task ThePythonClient_SendsTheSameStatisticsAndCounts()
    {
        var text = SiteFixture.WriteExperiment($"{Fitted}, external_clients: 2", $"{FedAvg}\n{Metrics}").Replace("batch_size: 8", "batch_size: full");
        var expected = await Sites.Submit(text);
        await Sites.JoinAll(expected, 2);
        var id = await Sites.Submit(text);
        using var python = PythonClient.Join(
            Sites.Running.Server.GrpcUrl, 1, Sites["train-1.csv"], Sites["python"], "--experiment", id, "--test-data", Sites["test-1.csv"]);
        await Sites.JoinAll(id, 1);

        Assert.Equal(0, (await python.End()).Code);
        var untimed = ReadRound(expected).Extra!.Where(column => column.Key is not ("idle_share" or "critical_client"));
        Assert.All(untimed, column => Assert.Equal(column.Value, ReadRound(id).Extra![column.Key], 1e-3));
        Assert.All(ReadManifest(expected).Sites![1].Metrics, own => Assert.Equal(own.Value, ReadManifest(id).Sites![1].Metrics[own.Key], 1e-5));
    }

    private static async Task<FakeClient> Connect(GrpcChannel channel, Hello hello, Ready ready)
    {
        var client = new FakeClient(null!, channel: channel);
        await client.Send(new() { Hello = hello });
        await client.Send(new() { Ready = ready });
        return client;
    }

    private string WriteColumn(int values, string value) =>
        WriteFile("x,ward,label\n" + string.Concat(Enumerable.Range(0, 14).Select(i => $"{(i < values ? value : "?")},{"ab"[i % 2]},{i % 2}\n")));

    private Task<JoinEnd[]> JoinWith(string id, string[] files) =>
        Task.WhenAll(files.Select((file, site) => SiteFixture.Join(CreateRequest(id, site) with { DataFile = file, TestDataFile = null })));
}
