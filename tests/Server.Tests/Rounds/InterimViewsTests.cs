using Xunit;

namespace Starling.Server.Tests.Rounds;

[Slow]
public sealed class InterimViewsTests
{
    [Fact]
    public async Task Views_OfAStalledExperiment_ShowItsLastRound_AndItCanContinue()
    {
        using var folder = new TempFolder();
        await using var host = await FederationHost.Start(folder.Path);
        var id = await host.Begin(
            """
            rounds: 6
            data: { source: external, features: 4, classes: 2, external_clients: 1 }
            model: { kind: linear }
            local: { steps: 1, batch_size: 5, learning_rate: 0.1 }
            algorithm: { name: fedavg }
            """);
        using var early = await FakeClient.Join(host, 0);
        for (var round = 1; round <= 4; round++)
            await early.Answer(await early.NextOrder(), early.Update(0.01f));

        await Wait.Until(() => host.Store.Details(id)?.Views!.Participation.Taken.Columns == 4, "round 4 is shown");

        using var late = await FakeClient.Join(host, 0);
        Assert.Equal("complete", (await late.TakePart()).State);
    }
}
