using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Starling.Server.Tests.Storage;

/// <summary>
/// The killed servers of 7d30e77a, with a test bed and a private site. The archive's README has the hashes. Its uploaded code and its study
/// need their own working directory, so test_stored.py finishes them.
/// </summary>
[Long]
public sealed class StoredTestBedTests() : StoredSiteServer("7d30e77a")
{
    private static readonly Dictionary<string, string> _hashes = new()
    {
        ["bed-done"] = "26daa9319a07cefff0f1e610861ac46764233581210b43496b42d50950a337e2",
        ["bed"] = "26daa9319a07cefff0f1e610861ac46764233581210b43496b42d50950a337e2",
        ["served-nodes"] = "5fd22727408a2c4d01278d30adddd8e8d5db1803b9c29c26c9ef7c97964273da",
        ["served-gaps"] = "6424d11e235108dc748f9085611fdf03e6da7b67c23edf034b4fe39fc81ab6da",
        ["served-findings"] = "649d7c5714bccd1cce5df11ddf90b26065e393638e58391cb075d5b8bf76dc53",
    };

    [Fact(Timeout = 240_000)]
    public Task ExperimentsInFiles_EndInTheirHashes_AndTheLedgerContinues() => FinishExperiments(RestoreFiles(), "4.274");

    [PostgresFact(Timeout = 240_000)]
    public Task ExperimentsInADatabase_EndInTheirHashes_AndTheLedgerContinues() => FinishExperiments(RestoreDatabase(), "4.372");

    [Fact(Timeout = 240_000)]
    public async Task TheLedgerContinues_WhenARuleNamesIt()
    {
        await using var server = await RunningServer.Start(RestoreFiles());
        var rules = File.ReadAllText($"{Stored}/experiments/allow.yaml");
        File.WriteAllText(Folder["named.yaml"], rules.Replace("epsilon:", "ledger: site/privacy-ledger, epsilon:"));

        await FinishPrivateSite(server, "4.274", Folder["named.yaml"]);

        Assert.True(File.Exists(Folder["site/named-ledger"]));
    }

    private async Task FinishExperiments(ServerOptions options, string spent)
    {
        var commits = ReadCommitFiles();
        await using var server = await RunningServer.Start(options);
        await server.Server.Services.GetRequiredService<ExperimentControl>().Resume(FindId("served-findings"));

        await Task.WhenAll(FinishDevice(server, 0), FinishDevice(server, 1), FinishPrivateSite(server, spent));

        foreach (var (name, hash) in _hashes)
            Assert.Equal(hash, (await WaitForEnd(server, name)).FinalHash);
        Assert.All(commits, commit => Assert.Equal(commit.Value, File.ReadAllBytes(commit.Key)));
    }

    private Task FinishDevice(RunningServer server, int device) => Join(CreateRequest(server, device) with
    {
        Experiment = FindId("bed"),
        StateFolder = Folder[$"device-{device}"],
        DataFile = null,
        TestDataFile = null,
    });
}
