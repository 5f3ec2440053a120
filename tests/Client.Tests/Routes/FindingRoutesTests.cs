using System.Net;
using System.Text.Json.Nodes;
using Starling.Client.Tests.Tabular;

namespace Starling.Client.Tests.Routes;

/// <summary>A leak, a client in other units and an absent site, in every place that shows a result.</summary>
public sealed class FindingRoutesTests : TableWorkspace, IClassFixture<ServedFolder>
{
    private const string Leak = "column 'outcome' alone predicts the label";
    private const string Units = "client 2 (west) in column 'glucose'";
    private const string Absence = "missed";

    private readonly ServedFolder _served;
    private readonly string _file;

    public FindingRoutesTests(ServedFolder served)
    {
        _served = served;
        string[] sites = ["east", "north", "west"];
        WriteTable("site,glucose,outcome,label", 300, i => $"{sites[i % 3]},{(5 + Draw(i)) * (i % 3 == 2 ? 3 : 1)},{i % 2},{i % 2}");
        _file = WriteExperiment("partition: { kind: column, column: site }");
    }

    [Theory]
    [InlineData("algorithm.name=fedavg")]
    [InlineData("algorithm.name=fedau")]
    [InlineData("algorithm.name=fedspeed")]
    [InlineData("algorithm.name=dfedsam", "topology.kind=ring")]
    [InlineData("algorithm={ name: onebit_adam, warmup_rounds: 2 }")]
    [InlineData("algorithm.name=econtrol", "compression.up={ kind: top_k, fraction: 0.5 }")]
    public async Task AQuietRun_RecordsTheSameWarnings_HereAndOnAServer(params string[] sets)
    {
        string[] command = ["run", _file, "--quiet", .. sets.SelectMany(set => new[] { "--set", set })];

        var local = (await Succeed(command)).Trim();
        var remote = (await Succeed([.. command, "--server", _served.Url, "--out", Folder["remote"]])).Trim();

        Assert.Null(RouteResult.Read(remote).DescribeDifferences(RouteResult.Read(local)));
        AssertShownOnce(string.Join(' ', new Run(local).Observations), Leak, Units);
        AssertShownOnce(WebUtility.HtmlDecode(await File.ReadAllTextAsync(Path.Combine(local, "report.html"))), Leak, Units);
    }

    [Theory]
    [InlineData]
    [InlineData("--vary", "local.learning_rate=0.01,0.02")]
    public async Task AStudy_ShowsThemOnce_AndVerifies(params string[] options)
    {
        var study = Folder["study"];

        AssertShownOnce(await Succeed(["run", _file, "--seeds", "2", "--out", study, .. options]), Leak, Units);

        foreach (var name in new[] { "table.txt", "table.md", "table.tex" })
            AssertShownOnce(WebUtility.HtmlDecode(await File.ReadAllTextAsync(Path.Combine(study, name))), Leak, Units);
        AssertShownOnce(await Succeed("compare", study), Leak, Units);
        await Succeed("verify", study);
    }

    [Fact]
    public async Task AComparison_NamesTheRunsThatHaveAFinding()
    {
        var leaking = await Succeed("run", _file, "--quiet", "--set", "name=leaking");
        var clean = await Succeed("run", _file, "--quiet", "--set", "name=clean", "--set", "data.ignore_columns=[outcome]");

        var table = await Succeed("compare", clean.Trim(), leaking.Trim(), "--out", Folder["compared"]);

        AssertShownOnce(table, Leak, "This affects 1 of 2 runs (leaking).", Units);
    }

    [Fact]
    public async Task OnAServer_AnAbsentSiteFollowsThem()
    {
        string[] options =
            ["--set", "rounds=1", "--set", "data.external_clients=1", "--set", "federation.round_deadline_seconds=0.1", "--server", _served.Url];

        AssertShownOnce(await Succeed(["run", _file, "--seeds", "1", "--out", Folder["study"], .. options]), Leak, Units, Absence);

        var run = Directory.GetDirectories(Folder["study/table"]).Single();
        var summary = await Succeed("watch", Path.GetFileName(run), "--server", _served.Url);
        AssertShownOnce(summary, Leak, Units, Absence, "client 3");
        Assert.DoesNotContain("never participated", summary);
        using var http = new HttpClient(new AsOwner()) { BaseAddress = _served.HttpUrl };
        var details = JsonNode.Parse(await http.GetStringAsync($"v1/experiments/{Path.GetFileName(run)}/details"))!;
        AssertShownOnce(string.Join(' ', details["findings"]!.AsArray().Select(one => (string)one!["text"]!)), Leak, Units, Absence);
    }

    [Fact]
    public async Task AResumedRun_KeepsWhatItsWorkersFound()
    {
        var run = (await Succeed("run", _file, "--quiet")).Trim();
        var path = Path.Combine(run, "manifest.json");
        Manifest.Read(path).WithFindings(
        [
            new("warning", "plug_in", "A worker saw this."),
            new("warning", "fitted_by_data", "The data set a buffer."),
            new("advice", "overfits", "Outdated."),
        ]).Write(path);

        await Succeed("resume", run, "--rounds", "6");

        AssertShownOnce(string.Join(' ', new Run(run).Observations), Leak, Units, "A worker saw this.");
        Assert.Contains("The data set a buffer.", new Run(run).Observations);
        Assert.DoesNotContain("Outdated.", new Run(run).Observations);
    }

    [Fact]
    public async Task ATable_OmitsTheTokenOfASiteThatDeclined()
    {
        var run = (await Succeed("run", _file, "--quiet")).Trim();
        var path = Path.Combine(run, "manifest.json");
        Manifest.Read(path).WithFindings([new("warning", "sites", "Client 3 (clinic) declined. It has a rule.")]).Write(path);

        AssertShownOnce(await Succeed("compare", run, "--out", Folder["compared"]), "Client 3 declined.");
    }

    private static void AssertShownOnce(string text, params string[] phrasesInOrder)
    {
        text = string.Join(' ', text.Replace("\\", "").Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries));
        foreach (var phrase in phrasesInOrder)
            Assert.True(text.Split(phrase).Length == 2, $"'{phrase}' should occur once in: {text}");
        Assert.Equal(phrasesInOrder, phrasesInOrder.OrderBy(phrase => text.IndexOf(phrase, StringComparison.Ordinal)));
    }
}
