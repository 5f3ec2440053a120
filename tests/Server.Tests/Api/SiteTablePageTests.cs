using System.Text.Json;
using Xunit;

namespace Starling.Server.Tests.Api;

/// <summary>The dashboard of an experiment with external clients.</summary>
public sealed class SiteTablePageTests : IDisposable
{
    private const string Markup = "<img src=x onerror=alert(1)>";
    private const string Yaml = """
        name: hospitals
        rounds: 10
        data: { source: external, features: 4, classes: 2, external_clients: 3 }
        model: { kind: linear }
        local: { steps: 1, batch_size: 5, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        federation: { min_clients: 2 }
        """;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Long]
    [BrowserFact]
    public async Task Sites_AreListedFromTheStart_AndTheirNamesErrorsAndMetricsStayText()
    {
        var tokens = new Tokens(_folder.Path, TimeProvider.System);
        var admin = tokens.Create(Role.Admin, null, null);
        await using var host = await FederationHost.Start(_folder.Path);
        await using var browser = await Browser.OpenAsync(host.HttpAddress);
        await browser.EvaluateAsync($"sessionStorage.setItem('token', '{admin}')");
        await browser.EvaluateAsync($"post('', {JsonSerializer.Serialize(new { experiment = Yaml })})");
        await browser.WaitAsync("document.querySelector('#sites p').innerText === '3 never joined'");

        using var declining = new FakeClient(host, admin);
        await declining.Send(new() { Hello = new() { Protocol = 1 } });
        await declining.Send(new() { Declined = new() { Reason = Protos.V1.Declined.Types.Reason.Policy, Key = "data.columns" } });
        await browser.WaitAsync("/1 declined[^]*does not allow[^]*data.columns/.test(document.querySelector('#sites').innerText)");
        await browser.WaitAsync("document.querySelector('.runs td.running')?.innerText === 'waiting'");

        using var first = await JoinWithTestData(host, 0, tokens.Create(Role.Client, 0, null, "Hospital A"));
        using var second = await JoinWithTestData(host, 1, tokens.Create(Role.Client, 1, null, Markup));
        using (var third = await FakeClient.Join(host, 2, tokens.Create(Role.Client, 2, null, "Hospital C")))
        {
            await third.Send(new() { Failure = new() { Order = (await third.NextOrder()).Number, Reason = Markup } });
            await Task.WhenAll(
                TrainAndEvaluate(first, "accuracy", "__proto__"), TrainAndEvaluate(second, "accuracy", Markup, "a", "b", "c", "d"));
        }

        await browser.WaitAsync(
            "/2 connected, 1 disconnected[^]*other metrics[^]*Round 1/.test(document.querySelector('#sites').innerText)");
        await browser.WaitAsync("document.querySelector('#sites tbody tr').cells[4].innerText === '1'");
        var cells = await browser.EvaluateAsync(
            "[...document.querySelectorAll('#sites tr')].map(row => [...row.cells].map(cell => cell.innerText))");
        var rows = cells.Deserialize<string[][]>()!;
        Assert.Equal(["0", "Hospital A", "connected", "", "1", "10", "1", "40", "75.00\u00a0%", "0.75", ""], rows[1][..11]);
        Assert.Equal(["accuracy", "__proto__", Markup], rows[0][8..11]);
        Assert.Equal([Markup, "d 0.75"], [rows[2][1], rows[2][^1]]);
        Assert.Contains(Markup, rows[3][3]);
        Assert.Equal(0, (int?)await browser.EvaluateAsync("document.querySelectorAll('img').length"));
        Assert.DoesNotContain(browser.Errors, error => !error.Contains("401", StringComparison.Ordinal));
        Assert.Empty(await browser.FaultsAsync());

        // Only the sites that were told of the end have finished.
        await browser.EvaluateAsync("post(`/${chosenRuns()[0].id}/cancel`).then(() => 0)");
        await Task.WhenAll(first.Next(message => message.Finished is not null), second.Next(message => message.Finished is not null));
        await browser.WaitAsync("document.querySelector('#sites p').innerText === '2 finished, 1 disconnected'");
    }

    private static async Task<FakeClient> JoinWithTestData(FederationHost host, uint id, string token)
    {
        var client = new FakeClient(host, token);
        await client.Send(new() { Hello = new() { Protocol = 1, Client = id } });
        await client.Next(message => message.Welcome is not null);
        await client.Send(new() { Ready = new() { Samples = 10, Evaluates = true } });
        return client;
    }

    private static async Task TrainAndEvaluate(FakeClient client, params string[] metrics)
    {
        var order = await client.NextOrder();
        await client.Answer(order, new byte[order.Message.Length]);
        var evaluation = new Protos.V1.SiteEvaluation { Samples = 40 };
        evaluation.Metrics.Add(metrics.Select(name => new Protos.V1.SiteMetric { Name = name, Value = 0.75 }));
        await client.Send(new() { Reply = new() { Order = (await client.NextOrder()).Number, Evaluation = evaluation } });
    }
}
