using System.IO.Compression;
using System.Net;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using Xunit;

namespace Starling.Server.Tests.Api;

/// <summary>The page that a server shows: it asks for a token, takes experiments, and gives their results.</summary>
[Slow]
public sealed class ServerPageTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [BrowserFact]
    public async Task AnExperiment_IsSubmittedWatchedAndDownloaded_ByWhoHasAToken()
    {
        var token = new Tokens(_folder.Path, TimeProvider.System).Create(Role.Admin, null, null);
        await using var server = await RunningServer.Start(_folder.Path);
        await using var browser = await Browser.OpenAsStrangerAsync(server.Server.HttpUrl);

        // Without a token there is nothing to see.
        await browser.WaitAsync("!document.getElementById('sign-in').hidden && /token/.test(document.getElementById('status').innerText)");
        Assert.True((bool?)await browser.EvaluateAsync("document.getElementById('submit').hidden"));
        await browser.EvaluateAsync($"document.querySelector('#sign-in input').value = '{token}'; document.querySelector('#sign-in button').click()");
        await browser.WaitAsync("!document.getElementById('submit').hidden && document.getElementById('sign-in').hidden");

        // The editor begins with an example. A fault is named at its line, and leads there.
        await browser.EvaluateAsync("document.getElementById('new').open = true");
        await browser.WaitAsync("document.querySelector('textarea').value.includes('rounds:')");
        await SubmitAsync(browser, Digits.Of("fedavg").Replace("rounds: 4", "rouds: 4"));
        await browser.WaitAsync("document.querySelector('#plan li button')");
        await browser.EvaluateAsync("[...document.querySelectorAll('#plan li button')].find(button => /rouds/.test(button.innerText)).click()");
        Assert.Equal("rouds: 4", (string?)await browser.EvaluateAsync(
            "(area => area.value.slice(area.selectionStart, area.selectionEnd))(document.querySelector('textarea'))"));

        await SubmitAsync(browser, Digits.Of("fedavg"));
        await browser.WaitAsync("[...document.querySelectorAll('#plan button')].some(button => button.innerText === 'Start')");
        Assert.Contains("6 clients", ((string?)await browser.EvaluateAsync("document.getElementById('plan').innerText"))!.Replace("clients\t6", "6 clients"));
        Assert.Empty(await browser.FaultsAsync());
        await browser.EvaluateAsync("document.querySelector('#plan button').click()");
        await browser.WaitAsync("document.querySelector('#runs .complete') && document.querySelectorAll('[data-view]').length === 7");

        var id = (string)(await browser.EvaluateAsync("document.querySelector('#runs input').value"))!;
        Assert.Equal(4u, (await server.Experiments.GetAsync(new() { Id = id }, RunningServer.Call(token))).RoundsDone);
        Assert.Equal("Download", (string?)await browser.EvaluateAsync("document.querySelector('#runs .actions button').innerText"));
        Assert.DoesNotContain(browser.Errors, error => !error.Contains("401", StringComparison.Ordinal));
        using var http = server.Http();
        Assert.Equal(HttpStatusCode.Unauthorized, (await http.GetAsync($"/v1/experiments/{id}/archive")).StatusCode);
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        using var zip = new ZipArchive(new MemoryStream(await http.GetByteArrayAsync($"/v1/experiments/{id}/archive")));
        Assert.Contains(zip.Entries, entry => entry.FullName == $"{id}/report.html");
        Assert.Contains(zip.Entries, entry => entry.FullName == $"{id}/model.npz" && entry.Length > 1000);
    }

    [Long]
    [BrowserFact]
    public async Task ARunningExperiment_IsCancelledAndResumed_AndOutlivesItsServer()
    {
        var options = RunningServer.Options(_folder.Path);
        var server = await RunningServer.Start(options);
        await using var browser = await Browser.OpenAsync(server.Server.HttpUrl);
        await server.Submit(Digits.Of("fedavg", rounds: 100_000));
        await browser.WaitAsync("document.querySelector('#runs .running') && document.querySelector('#runs .actions button')");

        await browser.EvaluateAsync("document.querySelector('#runs .actions button').click()");
        await browser.WaitAsync("document.querySelector('#runs .cancelled') && document.querySelector('#runs .actions button').innerText === 'Resume'");
        var url = server.Server.HttpUrl;
        await server.DisposeAsync();
        await browser.WaitAsync("document.getElementById('status').innerText.startsWith('Starling is not responding')");
        await using var next = await RunningServer.Start(options with { HttpUrl = url });
        await browser.GoAsync(new(next.Server.Owner.SignIn(url)));
        await browser.WaitAsync("document.getElementById('status').innerText.startsWith('1 run,')");
        await browser.EvaluateAsync("document.querySelector('#runs .actions button').click()");

        await browser.WaitAsync("document.querySelector('#runs .running')");
    }

    [BrowserFact]
    public async Task ACopyWithAnotherLearningRate_IsSelected_AndHasTheLocalHash()
    {
        var file = SourceTree.Path("examples/quickstart.yaml");
        await using var server = await RunningServer.Start(_folder["data"]);
        await server.Submit(new ResolvedFile(ExperimentFile.Load(file)).Text);
        await using var browser = await Browser.OpenAsync(server.Server.HttpUrl);
        await browser.WaitAsync("document.querySelector('#runs .complete')");
        var original = (string)(await browser.EvaluateAsync("[...chosen][0]"))!;

        await browser.EvaluateAsync("document.querySelector('[aria-label=\"Copy quickstart\"]').click()");
        await browser.WaitAsync("document.getElementById('new').open");
        var copy = (string)(await browser.EvaluateAsync("document.querySelector('textarea').value"))!;
        await SubmitAsync(browser, copy.Replace("learning_rate: 0.2", "learning_rate: 0.05"));
        await browser.WaitAsync("document.querySelector('#plan > button')");
        await browser.EvaluateAsync("document.querySelector('#plan > button').click()");
        await browser.WaitAsync($"!chosen.has('{original}') && chosenRuns()[0]?.state === 'complete'");
        await browser.WaitAsync("/learning_rate 0.05\\s+complete[^]*fedavg · 20 clients .* 30 rounds · seed 1$/.test(document.getElementById('title').innerText)");

        var id = (string)(await browser.EvaluateAsync("[...chosen].join()"))!;
        var expected = Undisturbed.FinalHash(File.ReadAllText(file).Replace("learning_rate: 0.2", "learning_rate: 0.05"));
        Assert.Equal(expected, (await server.Experiments.GetAsync(new() { Id = id })).FinalHash);
        Assert.DoesNotContain("momentum", copy);
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task APlan_SaysWhatIsWrongOrWhatItCosts_AndStoresNothing()
    {
        await using var server = await RunningServer.Start(_folder.Path);
        using var http = server.Http();

        var plan = await PlanAsync(http, Digits.Of("fedavg"));
        var faults = await PlanAsync(http, Digits.Of("fedavg").Replace("seed: 11", "sed: 11\nrounds: 0"));

        Assert.Contains(plan["lines"]!.AsArray(), line => (string?)line![0] == "parameters" && ((string?)line[1])!.StartsWith("1,"));
        Assert.Empty(plan["faults"]!.AsArray());
        Assert.True(faults["faults"]!.AsArray().Count >= 2, faults.ToJsonString());
        Assert.Empty((await http.GetFromJsonAsync<JsonArray>("/v1/experiments"))!);
    }

    private static async Task SubmitAsync(Browser browser, string yaml)
    {
        await browser.EvaluateAsync($"document.querySelector('textarea').value = {JsonValue.Create(yaml).ToJsonString()}");
        await browser.EvaluateAsync("document.querySelector('#submission button').click()");
    }

    private static async Task<JsonNode> PlanAsync(HttpClient http, string experiment) =>
        (await (await http.PostAsJsonAsync("/v1/experiments/plan", new { experiment })).Content.ReadFromJsonAsync<JsonNode>())!;
}
