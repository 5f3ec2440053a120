using Starling.Protos.V1;
using Xunit;
using static Starling.Server.Tests.External.SiteFixture;

namespace Starling.Server.Tests.External;

/// <summary>What the server reports about the evaluations of sites.</summary>
[Integration]
public sealed class SiteReportTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Slow]
    [Fact(Timeout = 120_000)]
    public async Task AfterOneSiteHasEvaluated_TheStatusNamesTheNext()
    {
        await using var host = await FederationHost.Start(_folder.Path);
        var id = await host.Begin(WriteExperiment($"{Shape}, external_clients: 2", rounds: 1));
        using var first = await Connect(host, id, 0);
        using var second = await Connect(host, id, 1);
        await Task.WhenAll(Train(first), Train(second));

        await Evaluate(first, "loss");

        var aggregator = host.Service<IGrainFactory>().GetGrain<IAggregatorGrain>(id);
        await Wait.Until(aggregator.Waiting, text => text == "Round 1 is waiting for the evaluation of client 1 (working).", "client 1 is named");
        await Evaluate(second, "loss");
        Assert.Equal(ExperimentPhase.Complete, (await host.End(id)).Phase);
    }

    [Fact(Timeout = 120_000)]
    public async Task AMetricFromBeforeARestart_KeepsItsColumnInClientsCsv()
    {
        string id;
        await using (var host = await FederationHost.Start(_folder.Path))
        {
            id = await host.Begin(WriteExperiment($"{Shape}, external_clients: 1", rounds: 2));
            using var site = await Connect(host, id, 0);
            await Train(site);
            await Evaluate(site, "recall");
            await Wait.Until(() => host.Store.RoundsDone(id) == 1, "round 1 is committed");
        }

        await using var restarted = await FederationHost.Start(_folder.Path);
        using var returned = await Connect(restarted, id, 0);
        await Train(returned);

        // This name is invalid, so the evaluation of round 1 remains the site's last one.
        await Evaluate(returned, "a\nb");
        Assert.Equal(ExperimentPhase.Complete, (await restarted.End(id)).Phase);

        using var http = new HttpClient(new AsOwner()) { BaseAddress = restarted.HttpAddress };
        var lines = (await http.GetStringAsync($"/v1/experiments/{id}/files/clients.csv")).Split('\n');
        Assert.Contains(("test_recall", "0.25"), lines[0].Split(',').Zip(lines[1].Split(',')));
    }

    private static async Task<FakeClient> Connect(FederationHost host, string id, uint number)
    {
        var site = new FakeClient(host);
        await site.Send(new() { Hello = new() { Protocol = 1, Experiment = id, Client = number } });
        await site.Send(new() { Ready = new() { Samples = 10, Evaluates = true } });
        return site;
    }

    private static async Task Train(FakeClient site)
    {
        var order = await site.NextOrder();
        await site.Answer(order, new byte[order.Message.Length]);
    }

    private static async Task Evaluate(FakeClient site, string metric)
    {
        var order = await site.NextOrder();
        Assert.Equal(Order.Types.Kind.Evaluate, order.Kind);
        var evaluation = new SiteEvaluation { Samples = 4, Metrics = { new SiteMetric { Name = metric, Value = 0.25 } } };
        await site.Send(new() { Reply = new() { Order = order.Number, Evaluation = evaluation } });
    }
}
