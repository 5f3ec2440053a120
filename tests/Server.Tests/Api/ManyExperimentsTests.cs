using System.Text.Json.Nodes;
using Starling.Protos.V1;
using Xunit;

namespace Starling.Server.Tests.Api;

/// <summary>A server that has been used for a long time: gRPC clients take messages of 4 MiB, and people look at what is new.</summary>
[Slow]
public sealed class ManyExperimentsTests : IDisposable
{
    private const int Count = 5000;
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Long]
    [BrowserFact]
    public async Task FiveThousandExperiments_AreListedInPages()
    {
        var store = new ExperimentStore(new FileRecordStore(_folder["experiments"]));
        var yaml = Digits.Of("fedavg");
        string[] ids = [.. Enumerable.Range(0, Count).Select(number => $"many-20260101-000000-{number:x8}")];
        foreach (var (number, id) in ids.Index())
        {
            store.Add(id, new(yaml, "many", 4, DateTimeOffset.UnixEpoch.AddSeconds(number), []) { Notes = [new string('n', 1000)], Algorithm = "fedavg" });
            store.SetStatus(id, new(ExperimentPhase.Complete, "", new('0', 64)));
        }

        await using var server = await RunningServer.Start(_folder.Path);
        var request = new ListRequest { PageSize = 700 };
        List<string> listed = [];
        var pages = 0;
        do
        {
            var page = await server.Experiments.ListAsync(request, RunningServer.Call());
            listed.AddRange(page.Experiments.Select(experiment => experiment.Id));
            request.PageToken = page.NextPageToken;
            pages++;
        }
        while (request.PageToken != "");
        using var http = server.Http();
        var some = await http.GetFromJsonAsync<JsonArray>($"/v1/experiments?after={ids[2999]}&limit=10");
        var all = await http.GetFromJsonAsync<JsonArray>("/v1/experiments");
        using var none = await http.GetAsync("/v1/experiments?limit=0");
        using var processes = new StarlingProcesses();
        var (list, lines) = processes.Start("list", "--json", "--server", $"{server.Server.GrpcUrl}");
        await list.WaitForExitAsync();

        Assert.Equal(ids, listed);
        Assert.InRange(pages, 8, 20);
        Assert.Equal(ids[3000..3010], some!.Select(experiment => (string)experiment!["id"]!));
        Assert.Equal(Count, all!.Count);
        Assert.Equal(System.Net.HttpStatusCode.BadRequest, none.StatusCode);
        Assert.Equal(Count, $"{lines}".Split('\n').Count(line => line.Contains("\"complete\"", StringComparison.Ordinal)));
        await using var browser = await Browser.OpenAsync(server.Server.HttpUrl);
        await browser.WaitAsync("runs.size === 500 && document.getElementById('status').innerText.startsWith('5,000 runs; of the 500 listed')");
        Assert.Equal(ids[^1], (string?)await browser.EvaluateAsync("chosenRuns()[0].id"));
    }
}
