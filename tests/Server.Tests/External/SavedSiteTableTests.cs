using Xunit;

namespace Starling.Server.Tests.External;

[Slow]
public sealed class SavedSiteTableTests(SiteFixture sites) : SiteProject(sites)
{
    private const string Wards = "source: external, columns: [x, ward], categories: { ward: [general, surgery] }, classes: 2, class_names: [ill, well]";

    [Fact(Timeout = 120_000)]
    public async Task ASiteThatWritesCapitals_TrainsAsInLowerCase()
    {
        var table = WriteTable("x,ward,label", i => $"{i % 3},{(i % 2 == 0 ? "general,ill" : "surgery,well")}");

        var ends = await Task.WhenAll(new[] { table, table.ToUpperInvariant() }.Select(async text => await Join(await Submit(1, data: Wards), 0, text)));

        Assert.Equal(JoinEndReason.Complete, ends[0].Reason);
        Assert.Equal(ends[0], ends[1]);
    }

    [Theory(Timeout = 120_000)]
    [InlineData(Wards, "1,gen", "none of the experiment's categories")]
    [InlineData(Wards, "500,general", "column 'x' has values of magnitude 500")]
    [InlineData("source: external, features: 2, classes: 2, class_names: [ill, well]", "ROW,1", "column 'x' counts the rows")]
    public async Task ATableThatWouldMislead_IsRejectedAtTheSite(string data, string cells, string expected)
    {
        var id = await Submit(1, data: data);

        var error = await Assert.ThrowsAsync<InputException>(() => Join(id, 0, WriteTable("x,ward,label", i => $"{cells.Replace("ROW", $"{i}")},ill")));

        Assert.Contains(expected, error.Message);
    }

    [Fact(Timeout = 120_000)]
    public async Task WithNormaliseFalse_ASiteTrainsOnAnyScale() => Assert.Equal(
        JoinEndReason.Complete,
        (await Join(await Submit(1, data: $"{Wards}, normalise: false"), 0, WriteTable("x,ward,label", _ => "40,general,ill"))).Reason);

    [Fact(Timeout = 120_000)]
    public async Task TheTargetsOfSites_AreStandardised_AsThoseOfThePooledTables()
    {
        const string Loss = ", loss: half_squared_error", More = $"{FedAvg}\nevaluation: {{ metrics: [rmse] }}";
        string[] tables = [.. Enumerable.Range(0, 2).Select(site => WriteTable("x,label", i => $"{(i % 7) + site},{250_000 + (9000 * (i % 7))}"))];
        var id = await Submit(2, More, "source: external, columns: [x], classes: 0, normalise: true", Loss);

        await Task.WhenAll(tables.Select((table, site) => Join(id, site, table)));

        Directory.CreateDirectory(Sites["prices"]);
        foreach (var (site, table) in tables.Index())
            await File.WriteAllTextAsync(Sites[$"prices/{site}.csv"], table);
        var pooled = SiteFixture.WriteExperiment("source: csv, path: prices, test_path: prices", $"{More}\noutput: {{ directory: '{Sites["runs"]}' }}", Loss);
        var expected = Runner.Run(ExperimentFile.Load(WriteFile(pooled, "yaml"))).Rounds[^1];
        Assert.InRange(expected.Extra!["rmse"], 1e3, 3e4);
        Assert.Equal(expected.Extra["rmse"], ReadRound(id).Extra!["rmse"], 1.0);
        Assert.Equal(1, ReadRound(id).TestLoss!.Value / expected.TestLoss!.Value, 1e-4);
    }

    private static string WriteTable(string header, Func<int, string> writeRow) =>
        string.Join('\n', Enumerable.Range(0, 40).Select(writeRow).Prepend(header));

    private Task<JoinEnd> Join(string id, int site, string table) =>
        SiteFixture.Join(CreateRequest(id, site) with { DataFile = WriteFile(table), TestDataFile = WriteFile(table) });
}
