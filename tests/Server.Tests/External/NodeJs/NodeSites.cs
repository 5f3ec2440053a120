using Starling.Algorithms.Randomness;
using Xunit;

namespace Starling.Server.Tests.External.NodeJs;

/// <summary>A server, and the tables of three sites with different sizes and label distributions.</summary>
public sealed class NodeSites : IAsyncLifetime, IDisposable
{
    public const int Count = 3;
    public const string Header = "age,weight,pulse,label";

    private const string Normalise = "normalise: { mean: [55, 80, 78], deviation: [14, 12, 11] }";

    private static readonly string[] _classes = ["mild", "healthy", "severe"];

    internal TempFolder Folder { get; } = new();

    internal RunningServer Server { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        Directory.CreateDirectory(Folder["simulated"]);
        var all = new List<string>();
        for (var site = 0; site < Count; site++)
        {
            var rows = DrawRows(site, seed: 7);
            var tests = DrawRows(site, seed: 8);
            all.AddRange(tests);
            await File.WriteAllLinesAsync(Folder[$"test-{site}.csv"], [Header, .. tests]);
            await File.WriteAllLinesAsync(Folder[$"simulated/{site}.csv"], [Header, .. rows]);

            // The sites' own files have the columns in reverse order, quotes, a byte-order mark and Windows line ends.
            var reversed = rows.Prepend(Header).Select(row => string.Join("\",\"", Enumerable.Reverse(row.Split(','))));
            Folder.Write($"site-{site}.csv", "\uFEFF" + string.Concat(reversed.Select(row => $"\"{row}\"\r\n")));
        }

        await File.WriteAllLinesAsync(Folder["all.csv"], [Header, .. all]);
        Server = await RunningServer.Start(Folder["server"]);
    }

    public async Task DisposeAsync() => await Server.DisposeAsync();

    public void Dispose() => Folder.Dispose();

    /// <summary>Runs an experiment, given without its data section, with simulated clients. The test set is the union of the sites' own.</summary>
    internal RoundRecord[] Simulate(string yaml) => Digits.InProcess(
        $"{yaml}\ndata: {{ source: csv, path: {Folder["simulated"]}, test_path: {Folder["all.csv"]}, {Normalise} }}").Records;

    /// <summary>Submits the same experiment with external clients, and returns its id. The server trains on none of its table.</summary>
    internal async Task<string> Submit(RunningServer server, string yaml)
    {
        const string Data = $"source: csv, path: inputs/all.csv, test_path: inputs/all.csv, {Normalise}, clients: 0";
        var table = await File.ReadAllBytesAsync(Folder["all.csv"]);
        return (await server.Submit($"{yaml}\ndata: {{ {Data}, external_clients: {Count} }}", ("all.csv", table))).Id;
    }

    private static string[] DrawRows(int site, ulong seed)
    {
        var random = new RandomKey(seed, Client: site).Stream(Purpose.Augment);
        return [.. Enumerable.Range(0, 20 + (7 * site)).Select(row => DrawRow(row % 2 == 0 ? site : random.NextInt(_classes.Length)))];

        string DrawRow(int label) =>
            $"{30 + (15 * label) + random.NextInt(20)},{60 + (20 * (label % 2)) + random.NextInt(25)},{60 + random.NextInt(40)},"
            + _classes[label];
    }
}
