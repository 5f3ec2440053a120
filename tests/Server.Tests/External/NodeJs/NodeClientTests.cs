using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Starling.Server.Tests.External.NodeJs;

/// <summary>The Node.js client shares no code with the simulator, so their agreement also checks docs/reference/wire-format.md.</summary>
public sealed class NodeClientTests(NodeSites sites) : IClassFixture<NodeSites>
{
    private const double Tolerance = 1e-5;
    private const string Sgd = "steps: 3, momentum: 0.5";
    private const string Sampled = "participation: { kind: uniform, count: 2 }\n";

    [Long]
    [NodeTheory]
    [InlineData("fedavg", Sgd, Sampled + "compression: { up: { kind: sign, error_feedback: true } }")]
    [InlineData("fedau, interval_cutoff: 2", Sgd, "participation: { kind: uniform, count: 1 }")]
    [InlineData("fedspeed", Sgd, Sampled + "compression: { up: { kind: top_k, fraction: 0.5 } }")]
    [InlineData("fedspeed, alpha: 0.6, dual_average: active, clip: official", "epochs: 2", Sampled)]
    [InlineData("dfedsam, rho: 0.2", Sgd, "topology: { kind: star }")]
    [InlineData("dfedsam, gossip_steps: 2, order: combine_then_adapt", Sgd, "topology: { kind: one-peer-exponential }")]
    [InlineData("econtrol", "steps: 1", "compression: { up: { kind: top_k, k: 1 } }")]
    [InlineData("econtrol, eta: 0.2, start: compressed", "steps: 1", Sampled + "compression: { up: { kind: top_k, k: 2 } }")]
    [InlineData("onebit_adam, warmup_rounds: 3, epsilon: 0.01", "steps: 1", "")]
    [InlineData("onebit_adam, warmup_rounds: 2, epsilon: 0.01, bias_correction: true", "steps: 1", "")]
    public async Task CoreAlgorithms_HaveTheLossOfTheSimulationInEveryRound(string algorithm, string local, string more)
    {
        var yaml = CreateExperiment(algorithm, local, more);
        var id = await sites.Submit(sites.Server, yaml);

        await Task.WhenAll(Enumerable.Range(0, NodeSites.Count).Select(site => TakePart(sites.Server, id, site)));

        AssertSameLosses(sites.Simulate(yaml), ReadRecords(sites.Server, id));
    }

    [NodeFact]
    public async Task Sites_TrainOnMiniBatches_Evaluate_AndSaveTheModel()
    {
        var yaml = CreateExperiment("fedavg", "epochs: 2", "federation: { share_model: true }").Replace("size: full", "size: 8");
        var id = await sites.Submit(sites.Server, yaml);

        await Task.WhenAll(Enumerable.Range(0, NodeSites.Count).Select(site => TakePart(
            sites.Server, id, site, "--test-data", sites.Folder[$"test-{site}.csv"], "--model-out", sites.Folder[$"{site}.safetensors"])));

        var last = ReadRecords(sites.Server, id)[^1];
        Assert.Equal(sites.Simulate(yaml)[^1].TestLoss!.Value, last.TestLoss!.Value, 0.02);
        Assert.Equal(last.TestLoss.Value, last.Extra!["site_loss"], Tolerance);
        Assert.Equal(last.TestAccuracy!.Value, last.Extra["site_accuracy"], Tolerance);
        var silo = sites.Server.Server.Services.GetRequiredService<SiloResources>();
        var (number, _) = silo.Store.RunFiles(id)!.Index().Single(file => file.Item.Name == "model.safetensors");
        var model = silo.Files.Read(id, Table.RunFile, number).SelectMany(piece => piece).ToArray();
        for (var site = 0; site < NodeSites.Count; site++)
            Assert.Equal(model, await File.ReadAllBytesAsync(sites.Folder[$"{site}.safetensors"]));
    }

    [Long]
    [NodeFact]
    public async Task WithTlsAndTokens_ClientStatesSurviveAServerRestart()
    {
        var yaml = CreateExperiment("fedspeed", Sgd, "").Replace("rounds: 8", "rounds: 40");
        var options = RunningServer.Options(sites.Folder["restarted"]);
        string id;
        await using (var plain = await RunningServer.Start(options))
            id = await sites.Submit(plain, yaml);
        var tokens = new Tokens(options.Data, TimeProvider.System);
        var files = Enumerable.Range(0, NodeSites.Count)
            .Select(site => sites.Folder.Write($"token-{site}", tokens.Create(Role.Client, site, null))).ToArray();
        var certificate = WriteCertificate();
        options = options with { GrpcUrl = new($"https://localhost:{FreePort.Next()}"), Certificate = certificate };

        Task clients;
        await using (var first = await RunningServer.Start(options))
        {
            clients = Task.WhenAll(
                files.Select((token, site) => TakePart(first, id, site, "--token-file", token, "--ca", certificate.Path)));
            await Wait.Until(() => clients.IsCompleted || ReadRecords(first, id).Length >= 2, "two rounds are committed");
        }

        await using var second = await RunningServer.Start(options);
        await clients;

        AssertSameLosses(sites.Simulate(yaml), ReadRecords(second, id));
    }

    [NodeTheory]
    [InlineData("", "age,weight,height,label\n1,2,3,mild", "the experiment needs the columns pulse")]
    [InlineData("", NodeSites.Header + "\n1,2,3,mild\n1,,3,mild", "bad.csv:3: column weight must be a finite number")]
    [InlineData("", NodeSites.Header + "\n1,2,3,unknown", "bad.csv:2: the label must be one of healthy, mild, severe")]
    [InlineData("compression: { down: { kind: sign } }", NodeSites.Header + "\n1,2,3,mild", "compression.down.kind: this client does not")]
    public async Task InvalidDataAndUnsupportedExperiments_AreRejected(string more, string table, string message)
    {
        var id = await sites.Submit(sites.Server, CreateExperiment("fedavg", Sgd, more));

        var (code, output) = await NodeClient.Join(sites.Server.Server.GrpcUrl, id, 0, sites.Folder.Write("bad.csv", table));
        await sites.Server.Experiments.CancelAsync(new() { Id = id });

        Assert.True(code == 2 && output.Contains(message, StringComparison.Ordinal), $"{code}: {output}");
    }

    private static string CreateExperiment(string algorithm, string local, string more) => $$"""
        name: node
        seed: 5
        rounds: 8
        model: { kind: linear }
        local: { {{local}}, batch_size: full, learning_rate: 0.2, learning_rate_decay: 0.9, weight_decay: 0.02, clip_norm: 0.7 }
        algorithm: { name: {{algorithm}} }
        {{more}}
        """;

    private static RoundRecord[] ReadRecords(RunningServer server, string id)
    {
        var store = server.Server.Services.GetRequiredService<SiloResources>().Store;
        return [.. Enumerable.Range(1, store.RoundsDone(id)).Select(round => store.Commit(id, round)!.Record)];
    }

    private static void AssertSameLosses(RoundRecord[] expected, RoundRecord[] actual)
    {
        Assert.Equal(expected.Select(round => round.BytesUp), actual.Select(round => round.BytesUp));
        Assert.All(expected.Zip(actual), pair => Assert.Equal(pair.First.TestLoss!.Value, pair.Second.TestLoss!.Value, Tolerance));
        Assert.True(actual[^1].TestLoss < actual[0].TestLoss - 0.05, $"The loss went from {actual[0].TestLoss} to {actual[^1].TestLoss}.");
    }

    private async Task TakePart(RunningServer server, string id, int site, params string[] options)
    {
        var (code, output) = await NodeClient.Join(server.Server.GrpcUrl, id, site, sites.Folder[$"site-{site}.csv"], options);
        Assert.True(code == 0, output);
    }

    private CertificateFiles WriteCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256);
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        var path = sites.Folder.Write("cert.pem", certificate.ExportCertificatePem());
        return new(path, sites.Folder.Write("key.pem", key.ExportPkcs8PrivateKeyPem()), null);
    }
}
