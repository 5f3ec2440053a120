using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Starling.Server.Tests.Storage;

/// <summary>The killed servers of 5864ecd0, with submissions of versions 23 to 26 and a named ledger. The archive's README has the hashes.</summary>
[Long]
public sealed class StoredUploadMetricsTests() : StoredSiteServer("5864ecd0")
{
    private static readonly Dictionary<string, string> _hashes = new()
    {
        ["served-done"] = "35da4631940d197d679d15daf50a7281b98cc4245f0d58eba0fe49d1ce33b6b8",
        ["served-float32"] = "0c291ee41746b3735354366a6f550a1856fe330c4f31a555b2e83ba3772723b9",
        ["served-partial"] = "34fa33413c0d0ede3e532e0be47b79dca39b253c94ea8afacf3f0b2e847f51b7",
        ["served-uploads"] = "34087790f466702af8e770eacd11fe7dd9f10c42f08b732a4454e80022f77d3f",
    };

    [PyTorchFact(Timeout = 240_000, OnEveryPython = false)]
    public async Task ExperimentsInFiles_EndInTheirHashes_AndTheUploadedCodeRuns()
    {
        await using var server = await StartAcceptingCode(RestoreFiles());

        await FinishExperiments(server);

        await AssertModelOfSubmittedCode(server, "feedback", "served-feedback");
        await AssertModelOfSubmittedCode(server, "task", "served-task");
    }

    [PostgresFact(Timeout = 240_000)]
    public async Task ExperimentsInADatabase_EndInTheirHashes()
    {
        await using var server = await RunningServer.Start(RestoreDatabase());

        await FinishExperiments(server);
    }

    private async Task FinishExperiments(RunningServer server)
    {
        await server.Server.Services.GetRequiredService<ExperimentControl>().Resume(FindId("served-uploads"));
        await FinishPrivateSite(server, "4.274", Folder["allow.yaml"]);
        foreach (var (name, hash) in _hashes)
            Assert.Equal(hash, (await WaitForEnd(server, name)).FinalHash);
    }
}
