using System.Net;
using Xunit;
using static Starling.Server.Tests.External.SiteFixture;

namespace Starling.Server.Tests.Api;

[Slow]
public sealed class SiteResultFilterTests(SiteFixture sites) : IClassFixture<SiteFixture>
{
    [Fact(Timeout = 120_000)]
    public async Task AClientToken_ReadsAllSeries_ExceptTheResultsOfSites()
    {
        var testedBySite = await sites.Submit(WriteExperiment($"{Data}, external_clients: 1"));
        await sites.JoinAll(testedBySite, 1);
        var yaml = WriteExperiment("source: csv, path: inputs/a.csv, test_path: inputs/b.csv, clients: 1, external_clients: 1, normalise: true");
        var training = ("a.csv", File.ReadAllBytes(sites["train-0.csv"]));
        var test = ("b.csv", File.ReadAllBytes(sites["train-2.csv"]));
        var testedByServer = (await sites.Running.Submit(yaml, training, test)).Id;
        await Join(sites.CreateRequest(testedByServer, 1));
        var tokens = new Tokens(sites["server"], TimeProvider.System);
        var client = tokens.Create(Role.Client, 7, null);
        string[] hidden = [NameSeries("test_loss", testedBySite), NameSeries("test_accuracy", testedBySite)];

        var all = await ListSeries(tokens.Create(Role.Admin, null, null));

        Assert.All(hidden, series => Assert.Contains(series, all));
        Assert.Contains(NameSeries("test_accuracy", testedByServer), all);
        Assert.Equal(all, await ListSeries(tokens.Create(Role.Metrics, null, null)));
        Assert.Equal(all.Except(hidden), await ListSeries(client));
        Assert.Equal(all.Except(hidden), await ListSeries(client, "application/openmetrics-text; version=1.0.0; escaping=dots"));
    }

    [Fact]
    public void ASiteResult_StaysHidden_InRoundsWithoutEvaluation()
    {
        var rounds = new LastRounds();
        rounds.Add("simulated", new() { Round = 1, TestAccuracy = 0.5 });
        rounds.Add("sites", new() { Round = 1, TestAccuracy = 0.5 }, hasSiteResults: true);
        rounds.Add("sites", new() { Round = 2 });

        Assert.Equal(["simulated"], rounds.ListWithoutSiteResults());
    }

    private static string NameSeries(string metric, string id) => $"starling_{metric}{{experiment=\"{id}\"}}";

    private async Task<string[]> ListSeries(string token, string format = "text/plain")
    {
        using var handler = new HttpClientHandler { AutomaticDecompression = DecompressionMethods.GZip };
        using var http = new HttpClient(new AsOwner(handler)) { BaseAddress = sites.Running.Server.HttpUrl };
        http.DefaultRequestHeaders.Authorization = new("Bearer", token);
        http.DefaultRequestHeaders.Accept.ParseAdd(format);
        var lines = (await http.GetStringAsync("/metrics")).Split('\n');
        return [.. lines.Where(line => line.StartsWith("starling", StringComparison.Ordinal)).Select(line => line.Split(' ')[0]).Order()];
    }
}
