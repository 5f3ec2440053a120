using Starling.Client.Remote;
using Starling.Simulation.Tests.TorchModules;
using Starling.Training.Data;
using Starling.Training.Models;
using Starling.Training.Natives;
using static TorchSharp.torch;

namespace Starling.Client.Tests.Joining;

/// <summary>A site with a TorchSharp module and samples in memory, on a server without that code.</summary>
[Slow]
public sealed class SiteProgramTests : IAsyncLifetime
{
    private const string Text =
        """
        rounds: 3
        device: cpu
        data: { source: external, features: 2, classes: 2, external_clients: 1 }
        model: { kind: net }
        local: { steps: 2, batch_size: 8, learning_rate: 0.5 }
        algorithm: { name: fedavg }
        federation: { share_model: true }
        """;

    private static readonly Catalogue _catalogue = Catalogue.BuiltIn.AddModel("net", _ => new AliasedModule(2, 2));
    private static readonly float[] _values = [.. Enumerable.Range(0, 80).Select(i => (i * i % 17) / 17f)];
    private static readonly int[] _labels = [.. _values.Chunk(2).Select(sample => sample[0] > sample[1] ? 1 : 0)];
    private static readonly Dataset _train = Dataset.OfFloats(_values[..60], features: 2, _labels[..30], classes: 2);
    private static readonly Dataset _test = Dataset.OfFloats(_values[60..], features: 2, _labels[30..], classes: 2);

    private readonly ServedFolder _served = new();

    public Task InitializeAsync() => _served.InitializeAsync();

    public Task DisposeAsync() => _served.DisposeAsync();

    [Fact]
    public async Task TestSamples_GiveTheLossOfTheFinalModel_WhichHasEveryName()
    {
        var request = await SubmitAsync(_catalogue);

        var end = await new Joiner(request).Run(CancellationToken.None);

        var run = new Run((await _served.RunAsync("fetch", request.Experiment, "--out", _served.In("runs"))).Out.Trim());
        using var module = TorchGenerator.RunExclusively(() => new AliasedModule(2, 2));
        Assert.Equal(module.state_dict().Keys.Order(), SafeTensorsReader.Read(end.FinalModelFile!).Select(one => one.Name).Order());
        module.LoadWeights(end.FinalModelFile!);
        module.eval();
        var loss = nn.functional.cross_entropy(module.call(tensor(_values[60..]).view(-1, 2)), tensor(_labels[30..]).to_type(int64));
        Assert.Equal(loss.item<float>(), run.Rounds[^1].TestLoss!.Value, tolerance: 1e-6);
    }

    [Theory]
    [InlineData("TestDataFile is set too")]
    [InlineData("the dataset is empty")]
    [InlineData("the samples have 1 features")]
    [InlineData("the privacy rule needs a file of test rows")]
    [InlineData("the server of a test bed has the test samples")]
    [InlineData("the task words has its own samples")]
    [InlineData("uses secure_aggregation")]
    public async Task TestSamples_AreRejected(string expected)
    {
        var request = expected switch
        {
            "TestDataFile is set too" => await SubmitAsync(_catalogue) with { TestDataFile = "test.csv" },
            "the dataset is empty" => await SubmitAsync(_catalogue) with { TestSamples = Dataset.Empty(new(2, 2, null)) },
            "the samples have 1 features" => await SubmitAsync(_catalogue) with { TestSamples = Dataset.OfFloats([0], 1, [0], 2) },
            "the privacy rule needs a file of test rows" => await SubmitAsync(_catalogue) with
            {
                DataFile = _served.Write("train.csv", "a,b,label\n0,1,0\n"),
                AllowFile = _served.Write("allow.yaml", "privacy: { epsilon: 8, delta: 0.00001, samples: 200, ledger: ledger }"),
            },
            "the server of a test bed has the test samples" =>
                await SubmitAsync(_catalogue, "data={ source: digits, clients: 1 }", "model.kind=linear", "federation.test_bed=true"),
            "the task words has its own samples" =>
                await SubmitAsync(TestTask.CreateCatalogue(), "model.kind=words", "data.features=9", "data.classes=3") with { Samples = Dataset.Empty(new(1, 0, null)) },
            _ => await SubmitAsync(_catalogue, "model.kind=linear", "data.external_clients=3", "secure_aggregation={ max_samples: 100 }"),
        };

        Assert.Contains(expected, (await Assert.ThrowsAsync<InputException>(() => new Joiner(request).Run(CancellationToken.None))).Message);
    }

    [Fact]
    public async Task AnInfiniteRetry_WaitsForAnExperiment_AndOtherNegativeTimesAreRejected()
    {
        var isWaiting = new TaskCompletionSource();
        var request = new JoinRequest(new(_served.Url), "", 0, _train, _served.In("state"))
        {
            Catalogue = _catalogue,
            Retry = Timeout.InfiniteTimeSpan,
            Report = _ => isWaiting.TrySetResult(),
        };

        var joining = new Joiner(request).Run(CancellationToken.None);
        await Task.WhenAny(joining, isWaiting.Task);
        await SubmitAsync(_catalogue);

        Assert.Equal(JoinEndReason.Complete, (await joining).Reason);
        Assert.Throws<ArgumentOutOfRangeException>(() => request with { Retry = TimeSpan.FromSeconds(-1) });
    }

    // File.ReadAllText keeps the line break, which is not allowed in a header.
    [Fact]
    public async Task ATokenWithALineBreak_ReachesTheServer()
    {
        var request = await SubmitAsync(_catalogue) with { Token = "wrong\n", Retry = TimeSpan.Zero };

        var end = await new Joiner(request).Run(CancellationToken.None);
        var failure = await Assert.ThrowsAsync<ServerException>(() => Runner.Parse(Text, catalogue: _catalogue).RunAsync(request.Server, request.Token));

        Assert.All([end.Message, failure.Message], message => Assert.Contains("The token is unknown", message));
    }

    private async Task<JoinRequest> SubmitAsync(Catalogue catalogue, params string[] sets)
    {
        using var server = new ServerConnection(new Uri(_served.Url), token: null);
        using var fitted = new FittedFiles(server);
        var file = await fitted.Resolve(Runner.Parse(Text, sets, catalogue), CancellationToken.None);
        var submitted = await server.Submit(file, CancellationToken.None);
        return new(new(_served.Url), submitted.Id, 0, _train, _served.In("state")) { Catalogue = catalogue, TestSamples = _test };
    }
}
