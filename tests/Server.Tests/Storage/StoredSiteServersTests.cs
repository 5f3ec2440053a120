using System.IO.Compression;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Starling.Server.Tests.Storage;

/// <summary>The killed servers and sites in tests/stored/dadfd328. Its README describes them and has the hashes.</summary>
[Integration]
public sealed class StoredSiteServersTests() : StoredSiteServer("dadfd328")
{
    private static readonly Dictionary<string, string> _hashes = new()
    {
        ["sites-done"] = "d86da59b25f4e25b589b98232948bcf8b62d1626b096d577303b3d590ff2789c",
        ["sites"] = "d86da59b25f4e25b589b98232948bcf8b62d1626b096d577303b3d590ff2789c",
        ["served-gml"] = "b3f4c64498a8437eb90fa295a179d5f3a7b738d919bd94cb231eb889bfb246d1",
        ["served-cancelled"] = "38aef9ebf22c8ca89278d1c878b4c5ec77e4148375d189c132e49d4f2d18fbab",
    };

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

    [Slow]
    [Fact]
    public async Task RoundsThatWereCommittedAsAGroup_AreKept_AndEndInTheirHash()
    {
        await ZipFile.ExtractToDirectoryAsync($"{Stored}/grouped/data.zip", Folder.Path);
        var id = File.ReadAllText($"{Stored}/grouped/ids").Trim();
        var commits = ReadCommitFiles();
        await using var silo = await TestSilo.Start(Folder.Path);

        Assert.Equal("737f6ec95df57a944711368f2fac81390302c6b531b69c67abb5b421dc041cb1", (await silo.End(id, seconds: 120)).FinalHash);
        Assert.Equal(12, commits.Count);
        Assert.All(commits, commit => Assert.Equal(commit.Value, File.ReadAllBytes(commit.Key)));
    }

    private async Task FinishExperiments(ServerOptions options)
    {
        var commits = ReadCommitFiles();
        await using var server = await RunningServer.Start(options);
        var control = server.Server.Services.GetRequiredService<ExperimentControl>();
        Assert.Equal(File.ReadAllLines(Folder["ids"]), await control.Ids());
        Assert.NotEmpty(await Download(server, "served-cancelled", "model.safetensors?allow_incomplete=true"));

        await control.Resume(FindId("served-cancelled"));
        await Task.WhenAll(FinishSite(server, 0), FinishSite(server, 1));

        foreach (var (name, hash) in _hashes)
            Assert.Equal(hash, (await WaitForEnd(server, name)).FinalHash);
        Assert.Equal(await Download(server, "sites-done", "model.safetensors"), await Download(server, "sites", "model.safetensors"));
        Assert.All(commits, commit => Assert.Equal(commit.Value, File.ReadAllBytes(commit.Key)));
    }

    private async Task FinishSite(RunningServer server, int site)
    {
        var end = await new Joiner(CreateRequest(server, site)).Follow(CancellationToken.None).FirstAsync();

        Assert.Equal(_hashes["sites"], end.Message);
        AssertModelOfCompleteExperiment(end, site);
    }

    private async Task FinishSubmittedCode(ServerOptions options)
    {
        await using var server = await StartAcceptingCode(options);

        Assert.Equal("48c2fefeca52b5df7d406d0dd6a6443d0a06c723e97a3b260a25bb05519fedcd", (await WaitForEnd(server, "served-module")).FinalHash);
        await AssertModelOfSubmittedCode(server, "gossip");
    }
}
