using System.IO.Compression;
using Microsoft.Extensions.DependencyInjection;
using Starling.Python;
using Starling.Python.Workers;
using Xunit;

namespace Starling.Server.Tests.Storage;

/// <summary>A copy of a killed server and its two sites, as an earlier version left them.</summary>
public abstract class StoredSiteServer(string version) : IDisposable
{
    private PostgresServer? _postgres;

    protected string Stored { get; } = StoredData.Locate(version);

    protected TempFolder Folder { get; } = new();

    public void Dispose()
    {
        _postgres?.Dispose();
        Folder.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected static Task<RunningServer> StartAcceptingCode(ServerOptions options) => RunningServer.Start(options with
    {
        Catalogue = Catalogue.BuiltIn with { CodeLoader = (path, code) => new PlugInWorkers(path, PlugInOrigin.Submission, code) },
    });

    private protected JoinRequest CreateRequest(RunningServer server, int site) =>
        new(server.Server.GrpcUrl, "", site, Dataset.Empty(new(1, 0, null)), Folder[$"state-{site}"])
        {
            Token = File.ReadAllText(Folder[$"token-{site}"]).Trim(),
            DataFile = $"{Stored}/experiments/site{site}-train.csv",
            TestDataFile = $"{Stored}/experiments/site{site}-test.csv",
        };

    private protected void AssertModelOfCompleteExperiment(JoinEnd end, int site)
    {
        var earlierModel = Folder[$"state-{site}/{FindId("sites-done")}-{site}/model.safetensors"];
        Assert.NotEqual(earlierModel, end.FinalModelFile);
        Assert.Equal(File.ReadAllBytes(earlierModel), File.ReadAllBytes(end.FinalModelFile!));
    }

    // The hash depends on the build of PyTorch, so the models are compared within a tolerance.
    private protected async Task AssertModelOfSubmittedCode(RunningServer server, string localName, string servedName = "served-code")
    {
        await WaitForEnd(server, servedName);
        var model = Folder.Write("model.safetensors", await Download(server, servedName, "model.safetensors"));
        var localRun = Directory.GetDirectories($"{Stored}/python/complete/{localName}").Single();
        Assert.Equal(ReadValues($"{localRun}/model.safetensors"), ReadValues(model), (a, b) => Math.Abs(a - b) < 1e-4);
    }

    private protected ServerOptions RestoreFiles()
    {
        Folder.Copy($"{Stored}/server");
        return RunningServer.Options(Folder["data"]);
    }

    private protected ServerOptions RestoreDatabase()
    {
        Folder.Copy($"{Stored}/postgres");
        using var dump = File.Exists($"{Stored}/postgres.sql")
            ? File.OpenText($"{Stored}/postgres.sql")
            : new StreamReader(new GZipStream(File.OpenRead($"{Stored}/postgres.sql.gz"), CompressionMode.Decompress));
        _postgres = new();
        _postgres.Load(Folder.Write("dump.sql", dump.ReadToEnd()));
        return RunningServer.Options(Folder["data"]) with { Database = _postgres.ConnectionString };
    }

    // A server that lost its rounds would reach the same hashes, but these records would have other times.
    private protected Dictionary<string, byte[]> ReadCommitFiles() => Directory.GetDirectories(Folder.Path, "commit", SearchOption.AllDirectories)
        .SelectMany(table => Directory.GetFiles(table, "*.row", SearchOption.AllDirectories))
        .ToDictionary(file => file, File.ReadAllBytes);

    private protected string FindId(string name) => File.ReadLines(Folder["ids"]).Single(id => id.StartsWith($"{name}-20", StringComparison.Ordinal));

    private protected async Task<ExperimentStatus> WaitForEnd(RunningServer server, string name)
    {
        var store = server.Server.Services.GetRequiredService<SiloResources>().Store;
        var id = FindId(name);
        await Wait.Until(() => !store.Status(id).IsActive, $"{name} ends");
        var status = store.Status(id);
        Assert.True(status.Phase == ExperimentPhase.Complete, $"{name}: {status}");
        Assert.Empty(SiloComparison.ReadInputs(store, id, store.Submission(id)).Warnings);
        return status;
    }

    private protected async Task<byte[]> Download(RunningServer server, string name, string file)
    {
        using var http = server.Http();
        http.DefaultRequestHeaders.Authorization = new("Bearer", File.ReadAllText(Folder["token-admin"]).Trim());
        return await http.GetByteArrayAsync($"/v1/experiments/{FindId(name)}/files/{file}");
    }

    private protected async Task FinishPrivateSite(RunningServer server, string spent, string? rules = null)
    {
        List<string> lines = [];

        await Join(CreateRequest(server, 0) with
        {
            Experiment = FindId("private"),
            StateFolder = Folder["site"],
            DataFile = $"{Stored}/experiments/site-train.csv",
            TestDataFile = $"{Stored}/experiments/site-test.csv",
            AllowFile = rules ?? Folder.Write("allow.yaml", File.ReadAllText($"{Stored}/experiments/allow.yaml")),
            Report = lines.Add,
        });

        var budgets = lines.FindAll(line => line.StartsWith("privacy: epsilon", StringComparison.Ordinal));
        Assert.StartsWith($"privacy: epsilon {spent} of 8", budgets[0]);
        Assert.StartsWith("privacy: epsilon 7.039 of 8", budgets[^1]);
    }

    private protected static async Task Join(JoinRequest request) =>
        Assert.Equal(JoinEndReason.Complete, (await new Joiner(request).Run(CancellationToken.None)).Reason);

    private protected static float[] ReadValues(string file) => [.. SafeTensorsReader.Read(file).SelectMany(tensor => tensor.Data.ToArray())];

    private protected sealed class PostgresAndPyTorchFactAttribute() : ToolFactAttribute(PostgresFactAttribute.Missing ?? PyTorch.Missing);
}
