using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Starling.Server.Tests.Storage;

/// <summary>The killed servers of 5385dcb8, whose experiments rely on its defaults. The archive's README has the hashes.</summary>
[Long]
public sealed class StoredPlacementsTests() : StoredSiteServer("5385dcb8")
{
    private const string SitesHash = "dd276f68e04b9fb5975fbfe4011e9220cd6d26cd77a1cca0059c10f4c9520642";

    private static readonly Dictionary<string, string> _hashes = new()
    {
        ["served-done"] = "ee68904f8c612495c35885598b812d9e3b5a5d24e9c21a6c6afaa683171dc7c8",
        ["served-dfedsam-kept"] = "71ae65df2371d6489776c6c817b5149ab58b5c74ac71f17baba6057fc55a5c68",
        ["served-dfedsam-momentum"] = "44f534a79859f4b881e1a6a30fc26ef9558220e55f65984335fabe85e34c9b86",
        ["served-dfedsam-placed"] = "a3e135d20bf913c910020c2e51d7bd53dba89880b5649d2d69f2296ae0c1e5a1",
        ["served-dfedsam-shuffled"] = "3866ac14ca70080fe948830f686fbbc97474291f2f890928322787d87f2f7722",
        ["served-econtrol"] = "95d1849ffafba395d6b65bf4e9ea2112399ce952a10c6770417538392370049f",
        ["served-fedau-order"] = "190677876bc260b5775df9d9d86f62455838fea3dd09c4d2318258869b61273b",
        ["served-fedavg-index"] = "8064bf81dcbef527965dd96ff4c56ce00d447d435cee4bbf2d9a1b771436e369",
        ["served-fedspeed"] = "dfe769c771c74493faa98b81c1c11dbb414fc5d74a6e67b60db884846aa08d4e",
        ["served-onebit-adam"] = "48f3d14c4f4729adcffceebe707e76f2e8b19ed5f7b617393982ade235c563a5",
    };

    [Fact(Timeout = 240_000)]
    public Task ExperimentsInFiles_EndInTheirHashes() => FinishExperiments(RestoreFiles());

    [PostgresFact(Timeout = 240_000)]
    public Task ExperimentsInADatabase_EndInTheirHashes() => FinishExperiments(RestoreDatabase());

    private async Task FinishExperiments(ServerOptions options)
    {
        await using var server = await RunningServer.Start(options);
        await server.Server.Services.GetRequiredService<ExperimentControl>().Resume(FindId("served-onebit-adam"));

        var ends = await Task.WhenAll(JoinSite(server, 0), JoinSite(server, 1));

        Assert.All(ends, end => Assert.Equal((JoinEndReason.Complete, SitesHash), (end.Reason, end.Message)));
        foreach (var (name, hash) in _hashes)
            Assert.Equal(hash, (await WaitForEnd(server, name)).FinalHash);
        var manifest = Manifest.Read(Folder.Write("manifest.json", await Download(server, "served-fedspeed", "manifest.json")));
        Assert.True(Releases.IsBefore(manifest.Version, "0.5.0"), manifest.Version);
        Assert.DoesNotContain(manifest.Findings, finding => finding.Topic == Topics.EarlierVersion);
    }

    private Task<JoinEnd> JoinSite(RunningServer server, int site)
    {
        var id = File.ReadAllLines(Folder["ids"])[2];
        var request = new JoinRequest(server.Server.GrpcUrl, id, site, Dataset.Empty(new(1, 0, null)), Folder[$"site-{site}"])
        {
            Token = File.ReadAllText(Folder[$"token-site-{site}"]).Trim(),
            DataFile = $"{Stored}/sites/tables/train-{site}.csv",
            TestDataFile = $"{Stored}/sites/tables/test-{site}.csv",
        };
        return new Joiner(request).Run(CancellationToken.None);
    }
}
