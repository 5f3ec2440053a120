using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Starling.Server.Tests.Storage;

/// <summary>The killed servers of 4f601473, whose sites send statistics and have a policy. The archive's README has the hashes.</summary>
[Integration]
public sealed class StoredSiteStatisticsTests() : StoredSiteServer("4f601473")
{
    private const string SitesHash = "8316bcda76b747bd87d9a11ca162d7d65a598eafd1b37430a1784170507bcfd3";

    [Fact(Timeout = 240_000)]
    public Task ExperimentsInFiles_EndInTheirHashes() => FinishExperiments(RestoreFiles());

    [Long]
    [PostgresFact(Timeout = 240_000)]
    public Task ExperimentsInADatabase_EndInTheirHashes() => FinishExperiments(RestoreDatabase());

    [Long]
    [PyTorchFact(Timeout = 240_000)]
    public Task SubmittedCodeInFiles_EndsInTheModelOfALocalRun() => FinishSubmittedCode(RestoreFiles());

    [Long]
    [PostgresAndPyTorchFact(Timeout = 240_000)]
    public Task SubmittedCodeInADatabase_EndsInTheModelOfALocalRun() => FinishSubmittedCode(RestoreDatabase());

    private async Task FinishExperiments(ServerOptions options)
    {
        var commits = ReadCommitFiles();
        await using var server = await RunningServer.Start(options);
        var control = server.Server.Services.GetRequiredService<ExperimentControl>();
        Assert.Equal(File.ReadAllLines(Folder["ids"]), await control.Ids());

        await Task.WhenAll(FinishSite(server, 0), FinishSite(server, 1));

        foreach (var name in (string[])["sites-done", "sites", "sites-waiting"])
            Assert.Equal(SitesHash, (await WaitForEnd(server, name)).FinalHash);
        Assert.Equal("3c0edc31e07f2415a26fc7637498b5fa0110c66db9f91159cf4af230fd375b7e", (await WaitForEnd(server, "served-table")).FinalHash);
        await Wait.Until(async () => (await control.Get(FindId("sites-declined"))).Status.Message.Contains("declined"), "the refusal is shown");
        Assert.All(commits, commit => Assert.Equal(commit.Value, File.ReadAllBytes(commit.Key)));
    }

    private async Task FinishSite(RunningServer server, int site)
    {
        var joiner = new Joiner(CreateRequest(server, site) with { AllowFile = $"{Stored}/experiments/allow.yaml" });

        var ends = await joiner.Follow(CancellationToken.None).Where(end => end.Reason == JoinEndReason.Complete).Take(2).ToArrayAsync();

        Assert.Equal([SitesHash, SitesHash], ends.Select(end => end.Message));
        Assert.All(ends, end => AssertModelOfCompleteExperiment(end, site));
    }

    private async Task FinishSubmittedCode(ServerOptions options)
    {
        await using var server = await StartAcceptingCode(options);

        await server.Server.Services.GetRequiredService<ExperimentControl>().Resume(FindId("served-module"));

        Assert.Equal("26afbf29a5b33d2c495d4efff3abc1d94df277407c02599e965934933dc8219a", (await WaitForEnd(server, "served-module")).FinalHash);
        await AssertModelOfSubmittedCode(server, "logged");
    }
}
