using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Starling.Server.Tests.External;

/// <summary>A server, and tables of patients for three sites. The column <c>time</c> needs float64, and the labels are text.</summary>
public sealed class SiteFixture : IAsyncLifetime
{
    internal const string Normalise = "normalise: { mean: [5, 70, 1700000020.5], deviation: [3, 10, 12] }";
    internal const string Shape = "source: external, features: 3, classes: 2, class_names: [ill, well]";
    internal const string Data = $"{Shape}, columns: [dose, weight, time], {Normalise}";

    private readonly TempFolder _folder = new();

    internal RunningServer Running { get; private set; } = null!;

    internal ServerClock Clock { get; } = new();

    internal SiloResources Silo => Running.Server.Services.GetRequiredService<SiloResources>();

    internal string this[string name] => Path.Combine(_folder.Path, name);

    public async Task InitializeAsync()
    {
        Running = await RunningServer.Start(RunningServer.Options(this["server"]) with { ReplaceServices = Clock.AddToServices });
        Directory.CreateDirectory(this["simulated"]);
        for (var site = 0; site < 3; site++)
        {
            WriteTable($"simulated/{site}.csv", ListRows(site), [0, 1, 2, 3]);
            WriteTable($"train-{site}.csv", ListRows(site), [3, site, (site + 1) % 3, (site + 2) % 3]);
            WriteTable($"test-{site}.csv", ListRows(3 + site), [2, 1, 3, 0]);
        }

        WriteTable("union.csv", Enumerable.Range(3, 3).SelectMany(ListRows), [0, 1, 2, 3]);
    }

    public async Task DisposeAsync()
    {
        await Running.DisposeAsync();
        _folder.Dispose();
    }

    internal static string WriteExperiment(string data, string more = "algorithm: { name: fedavg }", string parts = "", int rounds = 3) => $$"""
        name: sites
        rounds: {{rounds}}
        data: { {{data}} }
        model: { kind: mlp, hidden: [4]{{parts}} }
        local: { steps: 1, batch_size: 8, learning_rate: 0.2 }
        {{more}}
        """;

    internal async Task<string> Submit(string yaml) => (await Running.Submit(yaml)).Id;

    internal JoinRequest CreateRequest(string id, int site) => new(Running.Server.GrpcUrl, id, site, Dataset.Empty(new(1, 0, null)), this["state"])
    {
        DataFile = this[$"train-{site}.csv"],
        TestDataFile = this[$"test-{site}.csv"],
    };

    internal static Task<JoinEnd> Join(JoinRequest request) => Task.Run(() => new Joiner(request).Run(CancellationToken.None));

    internal Task<JoinEnd[]> JoinAll(string id, int sites = 3) => Task.WhenAll(Enumerable.Range(0, sites).Select(site => Join(CreateRequest(id, site))));

    internal Task<SiteView[]> ListSites(string id) => Running.Server.Services.GetRequiredService<SiteDirectory>().List(id);

    internal Task WaitForConnection(string id, int site) =>
        Wait.Until(async () => (await ListSites(id))[site].Connection == "connected", $"site {site} is connected");

    internal byte[] ReadRunFile(string id, string name) =>
        [.. Silo.Files.Read(id, Table.RunFile, Silo.Store.RunFiles(id)!.Index().Single(file => file.Item.Name == name).Index).SelectMany(piece => piece)];

    // Table 1 has only the second class.
    private static IEnumerable<string[]> ListRows(int table) => Enumerable.Range(17 * table, 10 + (7 * table)).Select(i => new[]
    {
        $"{i * 7 % 11}", $"{55 + (i * 5 % 31)}", $"{1700000000 + (i * 3 % 41)}", table == 1 || i * 7 % 11 > 4 ? "well" : "ill",
    });

    private void WriteTable(string name, IEnumerable<string[]> rows, int[] order) => File.WriteAllLines(
        this[name], rows.Prepend(["dose", "weight", "time", "label"]).Select(row => string.Join(',', order.Select(column => row[column]))));
}
