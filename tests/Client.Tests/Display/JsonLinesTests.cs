using System.Text.Json.Nodes;

namespace Starling.Client.Tests.Display;

/// <summary>What commands print with <c>--json</c>, on a terminal too.</summary>
public sealed class JsonLinesTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task PlanAndCompare_HaveTheNamesAndSumsOfMetricsCsv()
    {
        var file = _folder.Write("small.yaml", CompareTests.Experiment);
        string[] runs = [await RunAsync(file, "fedavg"), await RunAsync(file, "scaffold")];

        var plan = Assert.Single(await PrintAsync("plan", file));
        var compared = await PrintAsync(["compare", .. runs, "--out", _folder["figures"]]);

        var records = MetricsCsv.Read(Path.Combine(runs[0], "metrics.csv"));
        Assert.Equal(runs, compared.Select(run => (string)run["directory"]!));
        Assert.Equal(["fedavg", "scaffold"], compared.Select(run => (string)run["algorithm"]!));
        Assert.Equal(records.Sum(r => r.BytesUp), (long)compared[0]["bytes_up"]!);
        Assert.Equal(records.Sum(r => r.BytesUp), (long)plan["bytes_up"]!);
        Assert.Equal(records.Sum(r => r.BytesDown), (long)plan["bytes_down"]!);
        Assert.Equal((records[^1].TrainLoss, records[^1].TestAccuracy), ((double)compared[0]["train_loss"]!, (double)compared[0]["test_accuracy"]!));
        Assert.Equal((long)plan["memory"]!["server_state"]!, (long)plan["resources"]!["states_per_round"]!);
        Assert.Equal((650, 3), ((int)plan["parameters"]!, (int)plan["rounds"]!));
        Assert.True(File.Exists(_folder["figures/comparison.html"]));
    }

    [Fact]
    public async Task Topology_HasItsFigures()
    {
        var ring = Assert.Single(await PrintAsync("topology", "ring", "--nodes", "16"));

        Assert.Equal((16, 32, 2), ((int)ring["nodes"]!, (int)ring["messages"]!, (int)ring["max_degree"]!));
        Assert.Equal(0.05075, (double)ring["spectral_gap"]!, 1e-5);
    }

    [Fact]
    public async Task Data_ListsEverySet()
    {
        var sets = await PrintAsync("data", "list");

        Assert.Equal(["digits", "shakespeare", "fashion-mnist", "mnist", "cifar10", "cifar100", "svhn", "emnist"], sets.Select(set => (string)set["name"]!));
        Assert.Equal("digits", (string)Assert.Single(await PrintAsync("data", "fetch", "digits"))["name"]!);
    }

    [Fact]
    public async Task DataShow_HasALineForAllClientsAndOneForEach()
    {
        var lines = await PrintAsync("data", "show", _folder.Write("small.yaml", CompareTests.Experiment));

        Assert.Equal([0, 1, 2, 3], lines.Skip(1).Select(client => (int)client["client"]!));
        Assert.Equal((4, 200, 50.0), ((int)lines[0]["clients"]!, (int)lines[0]["train_samples"]!, (double)lines[0]["samples_per_client"]!["median"]!));
        Assert.All(lines.Skip(1), client => Assert.Equal((int)client["samples"]!, client["class_counts"]!.AsArray().Sum(count => (int)count!)));
    }

    private static async Task<string> RunAsync(string file, string algorithm) =>
        (await Captured.RunAsync("run", file, "--set", $"algorithm.name={algorithm}", "--out", Path.GetDirectoryName(file)! + "/runs", "--quiet"))
            .Out.Trim();

    // Every line is an object: no text beside them, no colours.
    private static async Task<IReadOnlyList<JsonObject>> PrintAsync(params string[] command)
    {
        var (output, error) = (new CapturedText(), new CapturedText());
        Assert.Equal(ExitCode.Done, await CommandLine.RunAsync([.. command, "--json"], new Terminal(output, error, IsInteractive: true)));
        Assert.Equal("", error.ToString());
        return [.. output.ToString().TrimEnd('\n').Split('\n').Select(line => JsonNode.Parse(line)!.AsObject())];
    }
}
