using System.Text.Json.Nodes;

namespace Starling.Client.Tests.Commands.Remote;

[Slow]
public sealed class ManageExperimentsTests(ServedFolder served) : IClassFixture<ServedFolder>
{
    private const string Endless =
        """
        rounds: 100000
        data: { source: digits, clients: 4 }
        model: { kind: linear }
        local: { steps: 2, batch_size: 16, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        """;

    [Fact(Timeout = 120_000)]
    public async Task SeveralExperiments_AreCancelledListedFetchedAndDeleted()
    {
        var file = served.Write("endless.yaml", Endless);
        var (_, submitted, _) = await served.RunAsync("submit", file, file);
        var ids = submitted.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        await Wait.Until(async () => !(await ListAsync("rounds_done")).Contains("0"), "each experiment has a round");

        var cancelled = await served.RunAsync("cancel", ids[0], "unknown", ids[1]);
        Assert.Equal(ExitCode.BadInput, cancelled.Code);
        Assert.StartsWith("error: There is no experiment unknown;", cancelled.Error);
        Assert.Equal(ids, await ListAsync("id", "--state", "failed", "--state", "cancelled"));
        Assert.Equal(ids[1], Assert.Single(await ListAsync("id", "--limit", "1")));
        Assert.Empty(await ListAsync("id", "--state", "running"));

        var (_, directory, note) = await served.RunAsync("fetch", ids[0], "--out", served.In("runs"));
        var manifest = JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(directory.Trim(), "manifest.json")))!;
        Assert.EndsWith($"{ids[0]}-round-{manifest["rounds"]}", directory.Trim());
        Assert.Contains("is not complete (cancelled)", note);
        Assert.Contains("not complete", (await Captured.RunAsync("verify", directory.Trim())).Error);

        Assert.Equal(ExitCode.Done, (await served.RunAsync(["delete", .. ids])).Code);
        Assert.Empty(await ListAsync("id"));
    }

    [Theory]
    [InlineData("--state", "done")]
    [InlineData("--limit", "0")]
    public async Task AnInvalidFilter_IsBadInput(string option, string value)
    {
        var (code, _, error) = await served.RunAsync("list", option, value);

        Assert.Equal(ExitCode.BadInput, code);
        Assert.StartsWith($"error: {option}: ", error);
    }

    private async Task<string[]> ListAsync(string field, params string[] options)
    {
        var (code, output, _) = await served.RunAsync(["list", "--json", .. options]);
        Assert.Equal(ExitCode.Done, code);
        return [.. output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => $"{JsonNode.Parse(line)![field]}")];
    }
}
