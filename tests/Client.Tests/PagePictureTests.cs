namespace Starling.Client.Tests;

/// <summary>The pictures in docs/guides/dashboard.md: with UPDATE_SNAPSHOTS=1 they are made anew.</summary>
[Slow]
public sealed class PagePictureTests : IDisposable
{
    private const int MaxBytes = 120_000;

    // A view, and an example that has something to show in it.
    private static readonly (string View, string Example)[] _views =
    [
        ("participation", "asynchrony/fedbuff"),
        ("labels", "fedau-vs-fedavg/fedau"),
        ("clients", "personal-models/ditto"),
        ("graph", "slow-edge/ring-slow-edge"),
        ("timeline", "asynchrony/fedbuff"),
        ("traffic", "asynchrony/fedbuff"),
    ];

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [BrowserFact]
    public async Task Pictures_OfThePageAndOfEachView_AreSmall()
    {
        if (Environment.GetEnvironmentVariable("UPDATE_SNAPSHOTS") == "1")
        {
            await DrawAsync();
            await DrawNodesAsync();
        }

        string[] expected = ["list", "curves", "nodes", "phone", "sites", "sweep", .. _views.Select(view => $"{view.View}-light")];
        var pictures = new DirectoryInfo(Path.Combine(SourceTree.Root, "docs/page")).GetFiles("*.png");
        Assert.Equal(expected.Order(StringComparer.Ordinal), pictures.Select(picture => Path.GetFileNameWithoutExtension(picture.Name)).Order(StringComparer.Ordinal));
        Assert.All(pictures, picture => Assert.InRange(picture.Length, 1, MaxBytes));
    }

    private async Task DrawAsync()
    {
        var compared = ((string[])["fedavg", "fedprox, mu: 0.1", "fedspeed", "scaffold"]).Select(algorithm => _folder.Write(
            $"{algorithm.Split(',')[0]}.yaml",
            $$"""
            rounds: 60
            data: { source: digits, clients: 20, partition: { kind: dirichlet, alpha: 0.1 } }
            model: { kind: mlp, hidden: [32] }
            local: { epochs: 2, batch_size: 16, learning_rate: 0.1 }
            algorithm: { name: {{algorithm}} }
            participation: { kind: uniform, count: 5 }
            """)).ToArray();
        await Captured.RunAsync(["run", .. compared, "--seeds", "5", "--out", _folder["list"], "--quiet"]);
        await using (var server = await PageServer.StartAsync(_folder["list"], 0))
        {
            await using var browser = await OpenAsync(server, 1440, 628);
            await browser.WaitAsync("document.querySelectorAll('#better tbody tr').length === 4");
            await WriteAsync("list", await browser.PictureAsync());
            await browser.ResizeAsync(1440, 2400, isDark: false);
            await WriteAsync("curves", await browser.PictureAsync("#curves"));
            await browser.ResizeAsync(360, 800, isDark: true);
            await WriteAsync("phone", await browser.PictureAsync());
        }

        foreach (var example in _views.GroupBy(view => view.Example, view => view.View))
        {
            await Captured.RunAsync("run", Path.Combine(SourceTree.Root, $"examples/{example.Key}.yaml"), "--out", _folder[example.Key], "--quiet");
            await using var server = await PageServer.StartAsync(_folder[example.Key], 0);
            await using var browser = await OpenAsync(server, 1200, 6000);
            foreach (var view in example)
                await WriteAsync($"{view}-light", await browser.PictureAsync($"[data-view={view}]"));
        }
    }

    private async Task DrawNodesAsync()
    {
        var file = _folder.Write(
            "dfedsam.yaml",
            """
            rounds: 40
            data: { source: digits, clients: 12, partition: { kind: dirichlet, alpha: 0.1 } }
            model: { kind: mlp, hidden: [64] }
            local: { steps: 5, batch_size: 16, learning_rate: 0.1 }
            algorithm: { name: dfedsam }
            topology: { kind: grid }
            evaluation: { per_client: true }
            """);
        await Captured.RunAsync("run", file, "--out", _folder["nodes"], "--quiet");
        await using var server = await PageServer.StartAsync(_folder["nodes"], 0);
        await using var browser = await OpenAsync(server, 1700, 790);
        await WriteAsync("nodes", await browser.PictureAsync());
    }

    private static async Task<Browser> OpenAsync(PageServer server, int width, int height)
    {
        var browser = await Browser.OpenAsync(server.Url, width, height);
        await browser.WaitAsync("document.querySelectorAll('[data-view]').length > 5");
        return browser;
    }

    private static Task WriteAsync(string name, byte[] picture) =>
        File.WriteAllBytesAsync(Path.Combine(SourceTree.Root, $"docs/page/{name}.png"), picture);
}
