namespace Starling.Client.Tests.Routes;

/// <summary>An override of each section's kind, against the edited file.</summary>
[Slow]
public sealed class OverrideRoutesTests(ServedFolder served) : IClassFixture<ServedFolder>, IDisposable
{
    private const string Local = "local: { steps: 2, batch_size: 8, learning_rate: 0.1";
    private const string Devices = "devices: { kind: constant, per_sample: 1ms }\n";

    private static readonly string[] _defaults =
    [
        "rounds: 2", "data: { source: digits, clients: 6, train_samples: 120, partition: { kind: iid } }", "model: { kind: linear }", Local + " }",
        "algorithm: { name: fedavg }",
    ];

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Long]
    [Theory]
    [InlineData("algorithm.name=fedavg", "algorithm: { name: @ }", "fedau, interval_cutoff: 5")]
    [InlineData("algorithm.optimizer.kind=sgd", "algorithm: { name: fedopt, server_learning_rate: 1, optimizer: { kind: @ } }", "adam, beta2: 0.9")]
    [InlineData("data.source=digits", "data: { source: @, clients: 4, partition: { kind: iid } }", "csv, path: absent.csv")]
    [InlineData("data.partition.kind=iid", "data: { source: digits, clients: 4, partition: { kind: @ } }", "dirichlet, alpha: 1")]
    [InlineData("model.kind=linear", "model: { kind: @ }", "mlp, hidden: [4]")]
    [InlineData("model.regulariser.kind=none", "model: { kind: linear, regulariser: { kind: @ } }", "l1, lambda: 0.1")]
    [InlineData("local.optimizer.kind=sgd", Local + ", optimizer: { kind: @ } }", "adam, beta2: 0.9")]
    [InlineData("local.schedule.kind=constant", Local + ", schedule: { kind: @ } }", "cosine, total: 9")]
    [InlineData("local.privacy.kind=dp_sgd", Local + ", privacy: { kind: @, clip: 1, noise_multiplier: 1, delta: 0.001 } }", "dicesgd, error_clip: 1")]
    [InlineData("compression.up.kind=sign", "compression: { up: { kind: @ } }", "top_k, k: 5")]
    [InlineData("compression.down.kind=none", "compression: { down: { kind: @ } }", "top_k, k: 5")]
    [InlineData("participation.kind=full", "participation: { kind: @ }", "uniform, count: 2")]
    [InlineData("topology.kind=ring", "algorithm: { name: dfedsam }\ntopology: { kind: @ }", "random-regular, degree: 3")]
    [InlineData("participation.then.kind=full", "participation: { kind: difficulty, then: { kind: @ } }", "uniform, count: 1")]
    [InlineData("algorithm.schedule.kind=constant", "algorithm: { name: fedopt, server_learning_rate: 1, optimizer: { kind: sgd }, schedule: { kind: @ } }", "cosine, total: 9")]
    [InlineData("data.synthetic.kind=logistic", "data: { source: synthetic, clients: 2, synthetic: { kind: @ } }", "fedprox, alpha: 1, beta: 1")]
    [InlineData("bilevel.upper.kind=ridge", "bilevel: { upper: { kind: @ } }", "weights, ridge: 0.01")]
    [InlineData("bilevel.direction.kind=implicit", "bilevel: { upper: { kind: ridge }, direction: { kind: @ } }", "penalty, penalty: 2")]
    [InlineData("aggregation.kind=median", "algorithm: { name: fedavg, weighting: uniform }\naggregation: { kind: @ }", "krum, attackers: 1")]
    [InlineData("attack.kind=label_flip", "attack: { kind: @, count: 1 }", "noise, sigma: 1")]
    [InlineData("devices.kind=constant", "devices: { kind: @, per_sample: 1ms }", "log-normal, sigma: 1")]
    [InlineData("network.kind=constant", Devices + "network: { kind: @, up: 1Mbit, down: 1Mbit }", "log-normal, sigma: 1")]
    [InlineData("availability.kind=always", Devices + "availability: { kind: @ }", "on-off, on: 1s, off: 1s")]
    [InlineData("schedule.kind=rounds", Devices + "schedule: { kind: @ }", "buffered, size: 2")]
    [InlineData("schedule.staleness.kind=none", Devices + "schedule: { kind: buffered, size: 2, staleness: { kind: @ } }", "constant, factor: 0.5")]
    public async Task AnOverride_GivesTheRunOfTheEditedFile_AndAFinding_HereAndOnAServer(string set, string sections, string kind)
    {
        var edited = await RunAsync(sections, set.Split('=')[1]);

        var local = await RunAsync(sections, kind, "--set", set);
        var remote = await RunAsync(sections, kind, "--set", set, "--server", served.Url);
        var submitted = await SubmitAsync(set);

        Assert.Empty(ListNotes(edited));
        foreach (var run in new[] { local, remote, submitted })
        {
            Assert.Equal(ReadManifest(edited).Hashes, ReadManifest(run).Hashes);
            Assert.StartsWith($"{set} ignores the file's ", Assert.Single(ListNotes(run)), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task AResumedRun_KeepsTheFinding()
    {
        var run = await RunAsync("model: { kind: @ }", "mlp, hidden: [4]", "--set", "model.kind=linear");

        var (code, _, error) = await Captured.RunAsync("resume", run, "--rounds", "3");

        Assert.True(code == ExitCode.Done, error);
        Assert.Equal(["model.kind=linear ignores the file's hidden."], ListNotes(run));
    }

    private static Manifest ReadManifest(string run) => Manifest.Read(Path.Combine(run, "manifest.json"));

    private static string[] ListNotes(string run) =>
        RunFinding.ListTexts(ReadManifest(run).ListFindings().Where(finding => finding.Topic == Topics.Overrides));

    private async Task<string> SubmitAsync(string set)
    {
        var (code, output, error) = await served.RunAsync("submit", _folder["experiment.yaml"], "--set", set, "--watch", "--quiet");
        Assert.True(code == ExitCode.Done, error);
        await served.RunAsync("fetch", output.Split('\n')[0].Trim(), "--out", _folder["fetched"]);
        return Path.GetDirectoryName(Directory.GetFiles(_folder["fetched"], "manifest.json", SearchOption.AllDirectories).Single())!;
    }

    private async Task<string> RunAsync(string sections, string kind, params string[] options)
    {
        var lines = sections.Replace("@", kind, StringComparison.Ordinal).Split('\n').UnionBy(_defaults, line => line.Split(':')[0]);
        var file = _folder.Write("experiment.yaml", string.Join('\n', lines));
        var (code, output, error) = await Captured.RunAsync(["run", file, "--quiet", "--out", _folder[$"runs-{options.Length}"], .. options]);
        Assert.True(code == ExitCode.Done, error);
        return output.Trim();
    }
}
