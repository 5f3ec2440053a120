using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Starling.Algorithms.Federated;
using Xunit;
using static TorchSharp.torch;

namespace Starling.Server.Tests.Storage;

/// <summary>
/// The killed servers of d3be95b8, with records of losses, best models and assemblies. The archive's README has the hashes.
/// </summary>
[Long]
public sealed class StoredBestModelsTests() : StoredSiteServer("d3be95b8")
{
    private static readonly Dictionary<string, string> _hashes = new()
    {
        ["served-done"] = "eed3fc5bf675736e1f78855da9cbedc29e0c73f8b1750bb9485895a8f5693172",
        ["lost-thrice"] = "0edc7db6cb50fd4c4e59063a037c7acba85519b920b6ca848e6b190376850e67",
        ["lost-once"] = "0edc7db6cb50fd4c4e59063a037c7acba85519b920b6ca848e6b190376850e67",
        ["served-best"] = "b42bd050f9a1dd46483d29defc204c43968d3fa40ff6612b48055ba2a7c55455",
        ["served-names"] = "95a4efca51565c89ed6ef06291711768614c15bd157e97fa21e0b54eab1e99db",
        ["served-landscape"] = "7949ec3393798d46c106a655d889b1197de0f586b1ec7b90f5b4d2dad0e71d4e",
        ["served-override"] = "435a6c5e7b45becc21ea81aeaf58cec6665127df6b67d376212d4f2cd7ab8d7f",
    };

    [Fact(Timeout = 240_000)]
    public Task ExperimentsInFiles_EndInTheirHashes_AndKeepTheirRecords() => FinishExperiments(RestoreFiles());

    [PostgresFact(Timeout = 240_000)]
    public Task ExperimentsInADatabase_EndInTheirHashes_AndKeepTheirRecords() => FinishExperiments(RestoreDatabase());

    // The components of the archive's net.cs. Its algorithm `held` computes what FedAvg does.
    private static Catalogue CreateCatalogue()
    {
        var held = FedAvg.Entry with { Name = "held", Options = [], Create = (_, settings) => FedAvg.Entry.Create(FedAvg.Entry.Values(), settings) };
        return (Catalogue.BuiltIn with { Algorithms = [.. Catalogue.BuiltIn.Algorithms, held] })
            .AddTask("coder", () => nn.Sequential(nn.Linear(6, 3), nn.Tanh(), nn.Linear(3, 6)), new Points(), (net, batch) =>
                (net.call(batch["point"]) - batch["point"]).square().mean([1]))
            .AddDataset("points", new Points())
            .AddModel("small", task => nn.Sequential(nn.Flatten(), nn.Linear(6, 4), nn.ReLU(), nn.Linear(4, task.Outputs)));
    }

    private async Task FinishExperiments(ServerOptions options)
    {
        await using var server = await RunningServer.Start(options with { Catalogue = CreateCatalogue() });
        var store = server.Server.Services.GetRequiredService<SiloResources>().Store;
        var control = server.Server.Services.GetRequiredService<ExperimentControl>();
        Assert.Equal(ExperimentPhase.Failed, store.Status(FindId("lost-thrice")).Phase);
        Assert.NotEmpty(store.Submission(FindId("served-task"))!.Assemblies!);

        await control.Resume(FindId("lost-thrice"));
        await control.Resume(FindId("served-override"));

        foreach (var (name, hash) in _hashes)
            Assert.Equal(hash, (await WaitForEnd(server, name)).FinalHash);
        Assert.Equal(18, (int)(await ReadManifest(server, "served-best"))["best"]!["round"]!);
        Assert.Equal(TrainModelOfRound(18), ReadValues(Folder.Write("best.safetensors", await Download(server, "served-best", "best.safetensors"))));
        Assert.Contains(Topics.OtherBuild, (await ReadManifest(server, "other-build"))["findings"]!.ToJsonString());
        Assert.DoesNotContain(Topics.OtherBuild, (await ReadManifest(server, "served-task")).ToJsonString());
    }

    private async Task<JsonNode> ReadManifest(RunningServer server, string name)
    {
        await WaitForEnd(server, name);
        return JsonNode.Parse(await Download(server, name, "manifest.json"))!;
    }

    private float[] TrainModelOfRound(int round)
    {
        var run = Runner.Load($"{Stored}/experiments/served-best.yaml", [$"rounds={round}", $"output.directory={Folder["runs"]}"]).Run();
        return ReadValues($"{run.Folder}/model.safetensors");
    }

    private sealed class Points : utils.data.Dataset
    {
        public override long Count => 120;

        public override Dictionary<string, Tensor> GetTensor(long index)
        {
            float[] values = [.. Enumerable.Range(0, 6).Select(field => ((((index + 3) * (index + 7 + (5 * field))) % 31) - 15) / 16f)];
            return new() { ["point"] = tensor(values), ["label"] = tensor(values[0] > values[1] ? 1L : 0L) };
        }
    }
}
