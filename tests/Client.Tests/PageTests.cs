using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Starling.Client.Tests;

/// <summary>The page as a browser shows it, and what its server refuses.</summary>
[Slow]
public sealed class PageTests : IDisposable
{
    private const string Hostile = "<img src=x onerror=document.title='hit'>";
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [BrowserFact]
    public async Task Numbers_AreThoseOfMetricsCsv()
    {
        var run = await RunAsync();
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await Browser.OpenAsync(server.Url);
        await browser.WaitAsync("document.querySelectorAll('#charts canvas').length === 3");

        var listed = (string?)await browser.EvaluateAsync("document.querySelector('#runs tr').innerText");
        await browser.EvaluateAsync("document.querySelectorAll('#charts details').forEach(table => table.open = true)");
        await browser.WaitAsync("document.querySelectorAll('#charts details tbody tr').length === 9");
        var shown = await browser.EvaluateAsync(
            "[...document.querySelectorAll('#charts figure')].map(chart => [...chart.querySelectorAll('details data')].map(cell => Number(cell.value)))");

        var records = MetricsCsv.Read(run.Metrics);
        double?[][] written =
            [[.. records.Select(r => r.TestAccuracy)], [.. records.Select(r => r.TestLoss)], [.. records.Select(r => r.TrainLoss)]];
        Assert.Equal(JsonSerializer.Serialize(written), shown!.ToJsonString());
        Assert.Contains("3 of 3", listed);
        Assert.Contains("complete", listed);
        Assert.Equal(3, (int?)await browser.EvaluateAsync(ChartsWithALine));
        Assert.Empty(browser.Errors);
        Assert.All(browser.Requests, address => Assert.True(address.StartsWith($"{server.Url}") || address == "data:,", address));
    }

    [BrowserFact]
    public async Task AnAxisThatARunLacks_IsSaidToBeLacking()
    {
        await RunAsync();
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await Browser.OpenAsync(server.Url);
        await browser.WaitAsync("document.querySelectorAll('#charts canvas').length === 3");

        await browser.EvaluateAsync("document.querySelector('[value=bytes]').click()");
        Assert.Equal(3, (int?)await browser.EvaluateAsync(ChartsWithALine));
        await browser.EvaluateAsync("document.querySelector('[value=simulated_seconds]').click()");

        Assert.Equal(
            "No simulated time (the experiment has no devices section): small.",
            (string?)await browser.EvaluateAsync("document.getElementById('lacking').innerText"));
        Assert.True((bool?)await browser.EvaluateAsync("document.getElementById('charts').hidden"));
    }

    [BrowserFact]
    public async Task RoundsAndRunsThatCome_AppearByThemselves()
    {
        var run = await RunAsync();
        var lines = await File.ReadAllLinesAsync(run.Metrics);
        await File.WriteAllTextAsync(run.Metrics, $"{lines[0]}\n{lines[1]}\n");
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await Browser.OpenAsync(server.Url);
        await browser.EvaluateAsync("document.querySelectorAll('#charts details').forEach(table => table.open = true)");
        await browser.WaitAsync("document.querySelectorAll('#charts details tbody tr').length === 3");

        await File.AppendAllTextAsync(run.Metrics, $"{lines[2]}\n{lines[3][..20]}");
        await browser.WaitAsync("document.querySelectorAll('#charts details tbody tr').length === 6");
        await File.AppendAllTextAsync(run.Metrics, $"{lines[3][20..]}\n");
        await browser.WaitAsync("document.querySelectorAll('#charts details tbody tr').length === 9");
        await RunAsync();
        await browser.WaitAsync("document.getElementById('status').innerText.startsWith('2 runs')");

        Assert.Empty(browser.Errors);
    }

    [BrowserFact]
    public async Task ThePrintedAddress_SignsTheOwnerIn_AlsoAfterARestart()
    {
        Directory.CreateDirectory(_folder["runs"]);
        var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await Browser.OpenAsStrangerAsync(new(server.Owner.SignIn(server.Url)));
        await browser.WaitAsync("document.getElementById('status')?.innerText.startsWith('No runs yet') && !location.href.includes('token')");

        await server.DisposeAsync();
        await browser.WaitAsync("document.getElementById('status').innerText.startsWith('Starling is not responding')");
        await RunAsync();
        await using var next = await PageServer.StartAsync(_folder["runs"], server.Url.Port);
        await browser.WaitAsync("!document.getElementById('sign-in').hidden");
        await browser.GoAsync(new(next.Owner.SignIn(next.Url)));

        await browser.WaitAsync("document.getElementById('status')?.innerText.startsWith('1 run,')");
    }

    [BrowserFact]
    public async Task HostileNames_AreText()
    {
        var run = await RunAsync();
        var manifest = JsonNode.Parse(await File.ReadAllTextAsync(run.Manifest))!;
        manifest["name"] = Hostile;
        await File.WriteAllTextAsync(run.Manifest, manifest.ToJsonString());
        await File.WriteAllTextAsync(run.Experiment, (await File.ReadAllTextAsync(run.Experiment)).Replace("name: fedavg", $"name: {Hostile}2"));
        Directory.Move(run.Path, Path.Combine(_folder["runs"], Hostile));
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await Browser.OpenAsync(server.Url);
        await browser.WaitAsync("document.querySelectorAll('#charts canvas').length === 3");

        await browser.EvaluateAsync("document.querySelectorAll('#charts details').forEach(table => table.open = true)");
        await browser.WaitAsync("document.querySelectorAll('#charts details tbody tr').length === 9");
        var listed = (string?)await browser.EvaluateAsync("document.querySelector('#runs tr').innerText");

        Assert.Equal(4, listed!.Split(Hostile).Length);
        Assert.Equal("Starling: runs", (string?)await browser.EvaluateAsync("document.title"));
        Assert.Equal(0, (int?)await browser.EvaluateAsync("document.querySelectorAll('img').length"));
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task WhoKnowsTheList_GetsTheNextOne()
    {
        Directory.CreateDirectory(_folder["runs"]);
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        var (id, runs) = await NextListAsync(server.Url);

        var next = NextListAsync(server.Url, id);
        await RunAsync();

        Assert.Empty(runs);
        Assert.Single((await next).Runs);
    }

    [Fact]
    public async Task Links_AreNotFollowed()
    {
        var run = await RunAsync();
        Directory.CreateDirectory(_folder["page"]);
        Directory.CreateSymbolicLink(Path.Combine(_folder["page"], "linked"), run.Path);
        var copy = Directory.CreateDirectory(Path.Combine(_folder["page"], "copy")).FullName;
        File.Copy(run.Manifest, Path.Combine(copy, "manifest.json"));
        File.Copy(run.Experiment, Path.Combine(copy, "experiment.yaml"));
        File.CreateSymbolicLink(Path.Combine(copy, "metrics.csv"), run.Metrics);
        await using var server = await PageServer.StartAsync(_folder["page"], 0);

        var listed = Assert.Single((await NextListAsync(server.Url)).Runs);

        Assert.Equal(("copy", "unreadable"), ((string?)listed!["folder"], (string?)listed["state"]));
        Assert.Contains("does not follow symbolic links", (string?)listed["message"]);
    }

    [Theory]
    [InlineData("null")]
    [InlineData("{}")]
    [InlineData("[1")]
    public async Task AFileThatIsNoManifest_DoesNotHideTheOtherRuns(string content)
    {
        var (good, bad) = (await RunAsync(), await RunAsync());
        await File.WriteAllTextAsync(bad.Manifest, content);
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);

        var (_, runs) = await NextListAsync(server.Url);

        Assert.Equal(["complete", "unreadable"], runs.Select(run => (string)run!["state"]!).Order());
        Assert.Contains(runs, run => ((string)run!["folder"]!).EndsWith(Path.GetFileName(good.Path), StringComparison.Ordinal));
    }

    [BrowserFact]
    public async Task RunsWithOneName_AreNotTakenForEachOther()
    {
        var (one, other) = (await RunAsync(), await RunAsync("--set", "local.learning_rate=0.01"));
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await Browser.OpenAsync(server.Url);
        await browser.WaitAsync("document.querySelectorAll('#charts canvas').length === 3");
        await browser.EvaluateAsync("document.querySelectorAll('#charts details').forEach(table => table.open = true)");

        foreach (var run in new[] { one, other, one })
        {
            await browser.EvaluateAsync("document.querySelectorAll('#runs input:checked').forEach(box => box.click())");
            await browser.EvaluateAsync($"[...document.querySelectorAll('#runs tr')].find(row => row.innerText.includes('{Path.GetFileName(run.Path)}')).querySelector('input').click()");
            var loss = MetricsCsv.Read(run.Metrics)[^1].TrainLoss!.Value.ToString("R", System.Globalization.CultureInfo.InvariantCulture);
            await browser.WaitAsync($"[...document.querySelectorAll('[data-chart=train_loss] data')].at(-1)?.value === '{loss}'");
        }
    }

    [Theory]
    [InlineData(HttpStatusCode.MisdirectedRequest, "elsewhere.example", "/")]
    [InlineData(HttpStatusCode.MisdirectedRequest, "elsewhere.example", "/v1/experiments/events")]
    [InlineData(HttpStatusCode.NotFound, "localhost", "/v1/experiments/..%2f..%2fsecret/details")]
    [InlineData(HttpStatusCode.NotFound, "localhost", "/..%2f..%2fetc%2fpasswd")]
    [InlineData(HttpStatusCode.OK, "localhost", "/")]
    public async Task Requests_AreForThisServerAndItsRuns(HttpStatusCode expected, string host, string path)
    {
        await using var server = await PageServer.StartAsync(_folder.Path, 0);
        using var http = new HttpClient(new AsOwner());
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(server.Url, path)) { Headers = { Host = host } };

        using var reply = await http.SendAsync(request);

        Assert.Equal(expected, reply.StatusCode);
        Assert.Equal(expected == HttpStatusCode.OK, reply.Headers.Contains("Content-Security-Policy"));
    }

    [Fact]
    public async Task APortThatIsTaken_IsBadInput()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();

        var (code, output, error) = await Captured.RunAsync("page", _folder.Path, "--port", $"{((IPEndPoint)other.LocalEndpoint).Port}");

        Assert.Equal((ExitCode.BadInput, ""), (code, output));
        Assert.Contains("choose another port with --port", error);
    }

    [Theory]
    [InlineData("there is no such directory", "nowhere")]
    [InlineData("--port", ".", "--port", "70000")]
    public async Task WhatCannotBeServed_IsBadInput(string why, params string[] args)
    {
        var (code, _, error) = await Captured.RunAsync(["page", .. args]);

        Assert.Equal(ExitCode.BadInput, code);
        Assert.Contains(why, error);
    }

    // How many charts have pixels in the colour of the first curve.
    private const string ChartsWithALine =
        """
        [...document.querySelectorAll('#charts canvas')].filter(canvas => {
          const data = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height).data;
          let count = 0;
          for (let i = 0; i < data.length; i += 4)
            count += data[i] === 0x25 && data[i + 1] === 0x63 && data[i + 2] === 0xeb;
          return count > 100;
        }).length
        """;

    private async Task<RunFolder> RunAsync(params string[] more)
    {
        var file = _folder.Write("small.yaml", CompareTests.Experiment);
        var (code, output, _) = await Captured.RunAsync(["run", file, "--out", _folder["runs"], "--quiet", .. more]);
        Assert.Equal(ExitCode.Done, code);
        return new(output.Trim());
    }

    // The next event of the stream.
    private static async Task<(string Id, JsonArray Runs)> NextListAsync(Uri server, string last = "")
    {
        using var http = new HttpClient(new AsOwner()) { DefaultRequestHeaders = { { "Last-Event-ID", last } } };
        using var reader = new StreamReader(await http.GetStreamAsync(new Uri(server, "/v1/experiments/events")));
        // Comments may come first.
        while (await reader.ReadLineAsync() != "event: runs")
        {
        }

        var (id, data) = (await reader.ReadLineAsync(), await reader.ReadLineAsync());
        return (id!["id: ".Length..], JsonNode.Parse(data!["data: ".Length..])!["runs"]!.AsArray());
    }
}
