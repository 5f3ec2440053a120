using System.Text.Json.Nodes;
using Starling.Client.Remote;
using Starling.Simulation.Tests.TorchModules;
using Starling.Training.Devices;
using static TorchSharp.torch;
using Api = Starling.Protos.V1;

namespace Starling.Client.Tests.Remote;

/// <summary>One build of a program, whose model depends on a value that it gets at run time.</summary>
[Slow]
public sealed class ModuleSettingsTests : IAsyncLifetime
{
    private const string Digits = "source: digits, train_samples: 120";

    private static readonly Dictionary<string, Func<bool, Catalogue>> _settings = new()
    {
        ["dropout"] = isOther => AddNet(() => nn.Dropout(isOther ? 0.95 : 0)),
        ["activation"] = isOther => AddNet(() => isOther ? nn.Tanh() : nn.ReLU()),
        ["momentum"] = isOther => AddNet(() => nn.BatchNorm1d(8, momentum: isOther ? 0.9 : 0.1)),
        ["loss weight"] = isOther => Catalogue.BuiltIn.AddTask(
            "words", () => new TestTask(), new TestDataset(60, TestTask.CreateSample), (net, batch) => TestTask.ComputeLosses(net, batch).Times(isOther ? 3f : 1f)),
    };

    private readonly ServedFolder _served = new() { Catalogue = _settings["dropout"](false) };

    public static TheoryData<string> Settings => [.. _settings.Keys];

    private Uri Server => new(_served.Url);

    public Task InitializeAsync() => _served.InitializeAsync();

    public Task DisposeAsync() => _served.DisposeAsync();

    [Theory]
    [MemberData(nameof(Settings))]
    public async Task AStudyTrainsAgain_AndAServerWithTheOtherValueIsRejected(string setting)
    {
        var (before, now) = (_settings[setting](false), _settings[setting](true));
        var file = WriteFile(isTask: setting == "loss weight");
        var first = await RunStudyAsync(before, file, "study");
        await _served.RestartAsync(before);

        Assert.Equal(first.RunFolders, (await RunStudyAsync(_settings[setting](false), file, "study")).RunFolders);
        var changed = await RunStudyAsync(now, file, "study");
        Assert.Equal((await RunStudyAsync(now, file, "fresh")).Result, changed.Result);
        Assert.NotEqual(first.Result, changed.Result);

        var failure = await Assert.ThrowsAsync<StarlingException>(() => Runner.Load(file, catalogue: now).RunAsync(Server));
        Assert.Contains("other settings", failure.Message);
        await Assert.ThrowsAsync<StarlingException>(() => RunStudyAsync(now, file, "served", Server));
        Assert.Equal(first.Result, (await RunStudyAsync(before, file, "served", Server)).Result);
    }

    [Fact]
    public async Task ACommandFails_AnAllowedRunHasAFinding_AndAStudyTrainsAgainAfterARestart()
    {
        var (file, now) = (WriteFile(isTask: false), _settings["dropout"](true));
        string[] study = ["run", file, "--seeds", "2", "--measure", "test_loss", "--out", _served.In("study"), "--server", _served.Url];

        var allowed = await Runner.Load(file, catalogue: now).RunAsync(Server, allowOtherCode: true);
        using var error = new CapturedText();
        var code = await CommandLine.RunAsync(study, new Terminal(TextWriter.Null, error, IsInteractive: false), now);

        Assert.Equal(Severities.Misleading, Assert.Single(allowed.Manifest.ListFindings(), one => one.Topic == Topics.OtherBuild).Severity);
        Assert.NotEqual(ExitCode.Done, code);
        Assert.StartsWith("error: The server's net computes other results", error.ToString());
        await now.StudyAsync([file], seeds: 2, measure: "test_loss", folder: _served.In("study"), server: Server, allowOtherCode: true);

        await _served.RestartAsync(now);
        Assert.Equal((await RunStudyAsync(now, file, "local")).Result, (await RunStudyAsync(now, file, "study", Server)).Result);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("another processor")]
    public async Task ARunWithoutAComparableTrial_IsKept(string? conditions)
    {
        var (file, catalogue) = (WriteFile(isTask: false), _settings["dropout"](true));
        var first = await RunStudyAsync(catalogue, file, "study");
        foreach (var path in first.RunFolders.Select(folder => Path.Combine(folder, "manifest.json")))
        {
            var manifest = JsonNode.Parse(File.ReadAllText(path))!;
            Assert.True(manifest["inputs"]!.AsObject().Remove("trial"));
            if (conditions is not null)
                manifest["inputs"]!["trial"] = new JsonObject { ["conditions"] = conditions, ["sha256"] = "other" };
            File.WriteAllText(path, manifest.ToJsonString());
        }

        Assert.Equal(first.RunFolders, (await RunStudyAsync(catalogue, file, "study")).RunFolders);
    }

    [Fact]
    public async Task ASubmitterOnAnotherKindOfMachine_CausesNoFinding()
    {
        using var server = new ServerConnection(Server, token: null);
        var experiment = Runner.Load(WriteFile(isTask: false), catalogue: _settings["dropout"](false));

        var submitted = await server.Submit(new(experiment) { Trial = new(new('0', 64), new('1', 64)) }, CancellationToken.None);

        var ended = await Wait.Until(() => server.Get(submitted.Id, CancellationToken.None), one => one.State == Api.State.Complete, "it is complete");
        Assert.DoesNotContain("other settings", ended.Message);
        await Assert.ThrowsAsync<InputException>(() => server.Submit(new(experiment) { Trial = new("x", "y") }, CancellationToken.None));
    }

    [Fact]
    public async Task TheRunFoldersOfASweep_GiveItsResults_HereAndOnAServer()
    {
        foreach (var server in (Uri?[])[null, Server])
        {
            var rows = await _settings["dropout"](false).StudyAsync(
                [WriteFile(isTask: false)], seeds: 2, vary: new() { ["local.learning_rate"] = [0.1, 0.5] },
                folder: _served.In(server is null ? "here" : "there"), server: server);

            Assert.Equal(4, rows.SelectMany(row => row.RunFolders).Distinct().Count());
            foreach (var row in rows)
            {
                Run[] runs = [.. row.RunFolders.Select(folder => new Run(folder))];
                Assert.True(runs[0].Manifest.Seed < runs[1].Manifest.Seed);
                Assert.Equal(row.Result, runs.Average(run => run.Rounds[^1].TestAccuracy!.Value), precision: 6);
            }
        }
    }

    private static Catalogue AddNet(Func<nn.Module<Tensor, Tensor>> createLayer) =>
        Catalogue.BuiltIn.AddModel("net", task => nn.Sequential(nn.Flatten(), nn.Linear(64, 8), createLayer(), nn.Linear(8, task.Outputs)));

    private string WriteFile(bool isTask)
    {
        var text = isTask ? TestTask.Text : TestTask.Text.Replace("source: words", Digits).Replace("words", "net");
        return _served.Write("net.yaml", text + "output: { directory: runs }");
    }

    private async Task<StudyRow> RunStudyAsync(Catalogue catalogue, string file, string folder, Uri? server = null) =>
        (await catalogue.StudyAsync([file], seeds: 2, folder: _served.In(folder), measure: "test_loss", server: server))[0];
}
