namespace Starling.Client.Tests;

public sealed class CompareTests : IDisposable
{
    internal const string Experiment =
        """
        name: small
        rounds: 3
        data: { source: digits, clients: 4, train_samples: 200, partition: { kind: iid } }
        model: { kind: linear }
        local: { steps: 2, batch_size: 16, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        """;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Compare_WritesATableAndFiles()
    {
        var (code, output, _) = await Captured.RunAsync(
            "compare", await RunAsync("algorithm.name=fedavg"), await RunAsync("algorithm.name=scaffold"), "--out", In("figures"));

        Assert.Equal(ExitCode.Done, code);
        Assert.Matches(@"\nfedavg .* ×1\.0 +×1\.0\nscaffold .* ×2\.0 +×1\.0\n", output);
        Assert.Matches(@"<td>small fedavg</td>.*<td>62\.40.+kB</td>", File.ReadAllText(In("figures/comparison.html")));
        Assert.Matches(@"<td>small scaffold</td>.*<td>124\.80.+kB</td>", File.ReadAllText(In("figures/comparison.html")));
        Assert.Equal(["comparison.html", "comparison.svg"], Directory.GetFiles(In("figures")).Select(Path.GetFileName).Order());
    }

    [Fact]
    public async Task Compare_OfBadDirectories_NamesEachAndWritesNothing()
    {
        var (code, _, error) = await Captured.RunAsync("compare", In("one"), In("two"), "--out", In("figures"));

        Assert.Equal(ExitCode.BadInput, code);
        Assert.Contains(In("one"), error);
        Assert.Contains(In("two"), error);
        Assert.False(Directory.Exists(In("figures")));
    }

    [Fact]
    public async Task Compare_OfEverythingInAFolder_LeavesOutTheStoreOfMlflow()
    {
        await RunAsync("output.mlflow=true");
        string[] all = [.. Directory.GetDirectories(In("runs")).SelectMany(Directory.GetDirectories)];

        var (code, output, _) = await Captured.RunAsync(["compare", .. all, "--out", In("figures")]);

        Assert.Equal((2, ExitCode.Done), (all.Length, code));
        Assert.Contains("small", output);
    }

    private string In(string name) => Path.Combine(_folder.Path, name);

    private async Task<string> RunAsync(string set)
    {
        var file = _folder.Write("small.yaml", Experiment);
        var (_, output, _) = await Captured.RunAsync("run", file, "--set", set, "--out", In("runs"), "--quiet");
        return output.Trim();
    }
}
