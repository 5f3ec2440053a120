using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Starling.Server.Tests.Api;

/// <summary>A server's dashboard runs what its editor shows, and names the real cause of an error.</summary>
[Slow]
public sealed class ServerEditorTests : IDisposable
{
    private const string Status = "document.getElementById('status').innerText";
    private const string Trees = """
        name: trees
        seed: 1
        rounds: 2
        data: { source: csv, path: inputs/trees.csv, clients: 2 }
        model: { kind: linear }
        local: { steps: 1, batch_size: 4, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        """;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [BrowserFact]
    public async Task Attachments_StayCanBeReplacedAndAreCopied_AndEachVersionHasItsRow()
    {
        await using var server = await RunningServer.Start(RunningServer.Options(_folder["data"]) with { MaxJsonBytes = 40_000 });
        await using var browser = await Browser.OpenAsync(server.Server.HttpUrl, 390, 844);
        await browser.WaitAsync("!content.hidden");
        await browser.EvaluateAsync("document.getElementById('new').open = true");
        await browser.WaitAsync("text.value");
        await browser.ChooseFilesAsync("[name=files]", WriteTrees("my trees (1).csv", 2), WriteTrees("trees.csv", 2), _folder.Write("big.csv", new string('x', 30_000)));
        await browser.WaitAsync("/big.csv was not attached.* 30.kB. Use starling submit/.test(plan.innerText)");
        Assert.Equal(["inputs/my-trees--1.csv", "inputs/trees.csv"], await browser.ReadTextsAsync("#attachments code"));
        await CheckAsync(browser, Trees.Replace("inputs/", ""));
        await browser.WaitAsync("plan.innerText.includes('write inputs/trees.csv')");
        await browser.EvaluateAsync("attachments.querySelector('button').click()");

        // An answer about an earlier text is discarded.
        await browser.EvaluateAsync($"""
            text.value = {JsonValue.Create(Trees).ToJsonString()};
            window.original = checkExperiment;
            checkExperiment = () => window.checking = original();
            submission.requestSubmit();
            text.dispatchEvent(new Event('input'));
            checking.then(() => new Promise(setTimeout)).then(() => checkExperiment = original).then(() => 0)
            """);
        Assert.Equal([""], await browser.ReadTextsAsync("#plan"));
        await CheckAsync(browser, Trees);
        await browser.WaitAsync("plan.querySelector(':scope > button')");
        Assert.DoesNotContain(_folder.Path, (await browser.ReadTextsAsync("#plan"))[0]);
        Assert.Equal(390, (int?)await browser.EvaluateAsync("document.documentElement.scrollWidth"));
        await StartAsync(browser, "document.querySelector('#runs .complete')");

        await browser.ChooseFilesAsync("[name=files]", WriteTrees("trees.csv", 3));
        await CheckAsync(browser, Trees.Replace("seed: 1", "seed: 2"));
        await StartAsync(browser, "document.querySelectorAll('#runs .complete').length === 2");
        Assert.All(await browser.ReadTextsAsync("#runs b"), name => Assert.Matches("version of trees.csv [0-9a-f]{8}$", name));

        // A reload drops the attachments, but neither it nor a copy loses the text.
        await browser.LoadAgainAsync("location.reload()");
        await browser.WaitAsync("document.querySelector('[aria-label=\"Copy trees\"]')");
        await browser.EvaluateAsync("[...document.querySelectorAll('[aria-label=\"Copy trees\"]')].at(-1).click()");
        await browser.WaitAsync("text.value.includes('seed: 1') && attached.size === 1");
        await browser.EvaluateAsync("restore.click(); submission.requestSubmit()");
        await StartAsync(browser, "Object.values(experiments.rows).map(row => row.counted.length).sort().join() === '1,2'");
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task AnUnfinishedRunWithAnotherFile_HasItsOwnRow()
    {
        var yaml = Trees.Replace("rounds: 2", "rounds: 100000");
        await using var server = await RunningServer.Start(_folder["data"]);
        foreach (var (seed, period) in ((int, int)[])[(1, 2), (2, 3), (3, 2)])
        {
            var file = ("trees.csv", File.ReadAllBytes(WriteTrees("trees.csv", period)));
            await server.Experiments.CancelAsync(new() { Id = (await server.Submit(yaml.Replace("seed: 1", $"seed: {seed}"), file)).Id });
        }

        using var http = server.Http();
        var rows = JsonNode.Parse(await http.GetStringAsync("/v1/experiments/newest"))!["rows"]!.AsObject();

        Assert.Equal([1, 2], rows.Select(row => row.Value!["counted"]!.AsArray().Count).Order());
    }

    [Long]
    [BrowserAndPostgresFact]
    public async Task WithPostgresAndTls_AUserSignsInSubmitsCancelsResumesAndDownloads()
    {
        using var postgres = new PostgresServer();
        await using var server = await RunningServer.Start(CreateTlsOptions() with { Database = postgres.NewDatabase() });
        var tokens = server.Server.Services.GetRequiredService<Tokens>();
        var token = tokens.Create(Role.Admin, null, null, "Site office");
        await using var browser = await Browser.OpenAsStrangerAsync(new("about:blank"));
        await browser.AcceptCertificatesAsync();
        await browser.GoAsync(server.Server.HttpUrl);
        await browser.WaitAsync("!signIn.hidden");

        await SignInAsync(browser, $"“{token}”");
        Assert.Equal("true,", (string?)await browser.EvaluateAsync("[signIn.elements.token.validity.patternMismatch, sessionStorage.token].join()"));
        await SignInAsync(browser, token);
        await browser.WaitAsync("!content.hidden");
        await browser.EvaluateAsync("document.getElementById('new').open = true; give = (name, file) => window.saved = [name, file]");
        await browser.WaitAsync("text.value");
        await CheckAsync(browser, Digits.Of("fedavg", rounds: 100_000));
        await StartAsync(browser, "chosenRuns()[0]?.rounds_done > 0");

        // The reply to the second seed is lost.
        await CheckAsync(browser, Digits.Of("fedavg", rounds: 100_000).Replace("seed: 11", "seed: 12"));
        await browser.EvaluateAsync("""
            window.send = fetch;
            fetch = (path, options) => send(path, options).then(reply => path === 'v1/experiments' ? Promise.reject(new TypeError()) : reply); 0
            """);
        await StartAsync(browser, "/the list now has/.test(plan.innerText)");
        await browser.EvaluateAsync("confirm = question => { window.question = question; return true; }; 0");
        await ClickAsync(browser, "Cancel 2");
        Assert.Contains("seed 12 by Site office", (string?)await browser.EvaluateAsync("question"));
        await ClickAsync(browser, "Resume 2");
        await ClickAsync(browser, "Cancel 2");
        await browser.EvaluateAsync("filter.value = 'seed=11'; filter.dispatchEvent(new Event('input'))");
        await ClickAsync(browser, "Download");
        await browser.WaitAsync("window.saved?.[0].endsWith('-incomplete.zip')");
        Assert.Equal("PK", (string?)await browser.EvaluateAsync("saved[1].slice(0, 2).text()"));

        // A list that is still on its way would clear the button's error.
        await browser.EvaluateAsync("fetch = () => Promise.reject(new TypeError()); 0");
        await browser.WaitAsync($"{Status}.includes('not responding')");
        await ClickAsync(browser, "Resume");
        await browser.WaitAsync("document.querySelector('.actions output').innerText === 'Starling is not responding.'");
        await browser.EvaluateAsync("fetch = send; 0");
        await browser.WaitAsync("document.querySelector('.actions output').innerText === ''");

        tokens.Revoke(tokens.All().Single().Id);
        await browser.WaitAsync($"content.hidden && !signIn.hidden && {Status}.includes('revoked')");
    }

    private static Task<JsonNode?> SignInAsync(Browser browser, string token) =>
        browser.EvaluateAsync($"signIn.elements.token.value = '{token}'; signIn.querySelector('button').click()");

    private static Task<JsonNode?> CheckAsync(Browser browser, string yaml) => browser.EvaluateAsync(
        $"text.value = {JsonValue.Create(yaml).ToJsonString()}; text.dispatchEvent(new Event('input')); submission.requestSubmit()");

    private static async Task StartAsync(Browser browser, string outcome)
    {
        await browser.WaitAsync("plan.querySelector(':scope > button')");
        await browser.EvaluateAsync("plan.querySelector(':scope > button').click()");
        await browser.WaitAsync(outcome);
    }

    private static Task ClickAsync(Browser browser, string name) => browser.WaitAsync(
        $"[...document.querySelectorAll('.actions button')].some(button => button.innerText === '{name}' && !button.click())");

    private string WriteTrees(string name, int period) =>
        _folder.Write(name, "x,label\n" + string.Concat(Enumerable.Range(0, 40).Select(i => $"{i % period},{i % 2}\n")));

    private ServerOptions CreateTlsOptions()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        var files = (_folder.Write("cert.pem", certificate.ExportCertificatePem()), _folder.Write("key.pem", key.ExportPkcs8PrivateKeyPem()));
        return RunningServer.Options(_folder["data"]) with
        {
            GrpcUrl = new("https://127.0.0.1:0"),
            HttpUrl = new("https://127.0.0.1:0"),
            Certificate = new(files.Item1, files.Item2, null),
        };
    }

    private sealed class BrowserAndPostgresFactAttribute() : ToolFactAttribute(Browser.Missing ?? PostgresFactAttribute.Missing);
}
