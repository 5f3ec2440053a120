using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Starling.Server.Tests.External;

[Slow]
public sealed class SiteRunTests(SiteFixture sites) : SiteProject(sites)
{
    private const string Gossip = "algorithm: { name: dfedsam }\ntopology: { kind: ring }";

    [Fact(Timeout = 120_000)]
    public async Task AnAbsentNode_IsLeftOutOfTheMeanModel()
    {
        var more = $"{Gossip}\nevaluation: {{ metrics: [rmse] }}\nfederation: {{ min_clients: 2, round_deadline_seconds: 3 }}";
        var id = await RunRegression(3, 0.3, more, dropsThirdNode: true);

        // With the absent node's zeros, the intercept would be 10 instead of 15.
        Assert.Equal(0, ReadRound(id).Extra!["rmse"], 0.1);
        Assert.Equal(0, ReadRound(id).ConsensusDistance!.Value, 0.01);
        Assert.Equal([new(0, 3, 0), new(1, 3, 0), new(2, 0, 3)], ReadManifest(id).SiteUpdates!);
    }

    [Fact(Timeout = 120_000)]
    public async Task ASiteThatNeverJoins_MissesAnUpdate_WithAnAsynchronousSchedule()
    {
        var id = await RunRegression(3, 0.3, "algorithm: { name: fedavg, weighting: uniform }\nschedule: { kind: buffered, size: 2, concurrency: 3 }");

        var manifest = ReadManifest(id);
        Assert.Equal(new(2, 0, 1), manifest.SiteUpdates![^1]);
        Assert.Equal(6, manifest.SiteUpdates.Sum(site => site.Aggregated));
        Assert.DoesNotContain(manifest.Sites!, site => site.Client == 2);
    }

    [Fact(Timeout = 120_000)]
    public async Task ASiteThatIsNeverSelected_MissesNothing()
    {
        var id = await RunRegression(3, 0.3, $"{FedAvg}\nparticipation: {{ kind: bernoulli, probabilities: [1, 1, 1e-9] }}");

        Assert.Equal([new(0, 3, 0), new(1, 3, 0)], ReadManifest(id).SiteUpdates!);
    }

    [Theory(Timeout = 120_000)]
    [InlineData(FedAvg)]
    [InlineData(Gossip)]
    [InlineData("algorithm: { name: fedavg, weighting: uniform }\nschedule: { kind: buffered, size: 2, concurrency: 2 }")]
    public async Task DivergenceAtTheSites_EndsTheRun(string algorithm) =>
        Assert.Equal("diverged", Sites.Silo.Store.Status(await RunRegression(2, 1e9, algorithm)).State);

    [Fact(Timeout = 120_000)]
    public async Task Divergence_AlsoEndsTheRunWhileANodeIsAway()
    {
        var id = await RunRegression(3, 1e9, $"{Gossip}\nfederation: {{ min_clients: 2, round_deadline_seconds: 3 }}");

        Assert.Equal("diverged", Sites.Silo.Store.Status(id).State);
    }

    [Fact]
    public void HashesOfAnotherSecret_DoNotReplaceTheRecordedOnes()
    {
        var before = new ManifestSiteData(1, null, 10, new('a', 80), null);
        var after = before with { FirstRound = 5, TrainHash = new('b', 80) };

        Assert.Equal([before, after], SiteChanges.Append([before], after));
    }

    [Fact(Timeout = 120_000)]
    public async Task ARequestThatWasOvertaken_DoesNotReplaceTheNewerOne()
    {
        var id = await Submit(3, Gossip);
        var services = Sites.Running.Server.Services.GetRequiredService<SessionServices>();
        using var session = new ClientSession(new("", 0), new(await Sites.Silo.LoadAsync(id), 0), services);
        var older = new RemoteRequest(new(id, 1, 1), RemoteWork.Send, 0, 0, null, [], 10, false) { Sender = 1, Number = 1 };
        var newer = older with { At = new(id, 1, 2), Number = 2 };

        await session.Orders.Deliver(newer);
        await session.Orders.Deliver(older);
        Assert.True(session.Orders.Knows(newer));

        // A new activation of the grain counts from 1 again.
        await session.Orders.Deliver(older with { Sender = 2 });
        Assert.True(session.Orders.Knows(older));
        await Control.Cancel(id);
    }

    [Fact(Timeout = 120_000)]
    public async Task Runs_AreComparedOnlyOnTheSameTestSamples()
    {
        var edited = WriteFile((await File.ReadAllTextAsync(Sites["test-1.csv"])).Replace("ill", "well"));
        var ids = await Task.WhenAll(Submit(2), Submit(2), Submit(2), Submit(2));
        foreach (var (id, test) in ids.Zip([Sites["test-1.csv"], Sites["test-1.csv"], null, edited]))
            await Task.WhenAll(SiteFixture.Join(CreateRequest(id, 0)), SiteFixture.Join(CreateRequest(id, 1) with { TestDataFile = test }));

        var table = await Compare(ids);
        Assert.DoesNotContain("arm1 cannot", table);
        Assert.Contains("arm2 cannot be compared with arm0: client 1 evaluated only one of them", table);
        Assert.Contains("arm3 cannot be compared with arm0: client 1 evaluated them on different samples", table);
    }

    [Fact(Timeout = 120_000)]
    public async Task Runs_GetNoVerdict_AfterASiteHasEditedItsTrainingSamples()
    {
        var edited = WriteFile((await File.ReadAllTextAsync(Sites["train-0.csv"])).Replace("ill", "well"));
        var ids = await Task.WhenAll(Submit(2), Submit(2));
        foreach (var (id, train) in ids.Zip([Sites["train-0.csv"], edited]))
            await Task.WhenAll(SiteFixture.Join(CreateRequest(id, 0) with { DataFile = train }), SiteFixture.Join(CreateRequest(id, 1)));

        Assert.Contains("arm1 cannot be compared with arm0: client 0 trained them on different samples", await Compare(ids));
    }

    [Fact(Timeout = 120_000)]
    public async Task TrainingAlone_IsAFederationOfOne_AndNeedsItsState()
    {
        var single = await Submit(1);
        await Sites.JoinAll(single, 1);
        var together = await Submit(2);
        var alone = await Submit(2, $"{FedAvg}\nfederation: {{ share_model: true }}", model: ", parts: { personal: '*' }");
        await Task.WhenAll(Sites.JoinAll(together, 2), Sites.JoinAll(alone, 2));

        Assert.Equal(ReadRound(single).TestLoss!.Value, ReadManifest(alone).Sites![0].Metrics["personal_loss"], 1e-6);
        Assert.Equal(0, ReadRound(alone).BytesUp);
        Assert.Equal(ReadRound(alone, 2).StateHash, ReadRound(alone, 3).StateHash);
        var table = await Compare(together, alone);
        Assert.StartsWith("| final accuracy by site | client 0 | client 1 |", table);
        Assert.Contains($"| arm1 | {100 * ReadRound(single).TestAccuracy:f1} |", table);

        await SiteFixture.Join(CreateRequest(alone, 0));
        Assert.Empty(Printed);
        await SiteFixture.Join(CreateRequest(alone, 0) with { StateFolder = Sites["empty"] });
        await SiteFixture.Join(CreateRequest(together, 0));
        Assert.Matches("personal tensors are missing.*does not set federation.share_model", string.Concat(Printed));
    }

    [Fact(Timeout = 120_000)]
    public async Task ABusySiteIsNamed_AndAChangeOfItsSamplesIsRecorded()
    {
        var id = await Submit(2);
        var second = await Submit(1);
        using var stop = new CancellationTokenSource();
        var before = Task.Run(() => new Joiner(CreateRequest(id, 0)).Run(stop.Token));
        await WaitForStatus(second, $"Busy with {id}: client 0;");
        await Control.Cancel(second);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => before);

        var edited = WriteFile((await File.ReadAllTextAsync(Sites["train-0.csv"])).Replace("ill", "well"));
        await Task.WhenAll(SiteFixture.Join(CreateRequest(id, 0) with { DataFile = edited }), SiteFixture.Join(CreateRequest(id, 1)));

        Assert.Contains("Client 0 changed its training samples in round 1.", ReadNotes(id));
        Assert.Single(Printed, line => line.Contains("the samples differ"));
        Assert.Equal([2, 1], ReadManifest(id).Sites!.Select(site => site.Data.Count));
        Assert.Contains("\n1,17,", ReadText(id, "clients.csv"));
    }

    [Fact(Timeout = 120_000)]
    public async Task OfSitesWithDifferentHeaders_TheSecondIsRejected_UntilItRenamesThem()
    {
        var id = await Submit(2, data: SiteFixture.Shape);
        string[] files = [WriteFile("a,b,c,label\n1,2,3,ill\n"), WriteFile("b_kg,a,c,label\n1,2,3,well\n")];
        Task<JoinEnd>[] joins = [Join(0, files[0]), Join(1, files[1])];

        var rejected = Array.IndexOf(joins, await Task.WhenAny(joins));

        Assert.Contains("other column names", (await joins[rejected]).Message);
        Assert.Equal(await Join(rejected, files[1 - rejected]), await joins[1 - rejected]);

        Task<JoinEnd> Join(int site, string file) =>
            SiteFixture.Join(CreateRequest(id, site) with { DataFile = file, TestDataFile = null });
    }

    private async Task<string> RunRegression(int clients, double learningRate, string more, bool dropsThirdNode = false)
    {
        using var stopped = Sites.Clock.Stop();
        var id = await Sites.Submit($$"""
            rounds: 3
            data: { source: external, external_clients: {{clients}}, columns: [x], classes: 0 }
            model: { kind: linear, loss: half_squared_error, init: zeros }
            local: { steps: 10, batch_size: full, learning_rate: {{learningRate}} }
            {{more}}
            """);
        var file = WriteFile("x,label\n" + string.Concat(Enumerable.Repeat("-1,13.5\n1,16.5\n", 6)));
        var test = WriteFile(await File.ReadAllTextAsync(file));
        var joined = Task.WhenAll(Enumerable.Range(0, 2).Select(site => SiteFixture.Join(CreateRequest(id, site) with { DataFile = file, TestDataFile = test })));
        if (dropsThirdNode)
        {
            await Sites.Clock.WaitUntilOnlyAwaited(id, client: 2, isNode: true);
            Sites.Clock.Advance(seconds: 1);
        }

        await joined;
        return id;
    }
}
