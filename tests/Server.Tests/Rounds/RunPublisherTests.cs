using System.Text;
using Starling.Runs.Page;
using Starling.Server.Tests.Hostile;
using Xunit;

namespace Starling.Server.Tests.Rounds;

[Slow]
public sealed class RunPublisherTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    // After the last round, what is shown of an experiment that goes on is what a complete one leaves.
    [Theory]
    [InlineData("fedavg")]
    [InlineData("dfedsam")]
    public async Task Views_OfAnExperimentThatGoesOn_AreThoseOfItsRounds(string algorithm)
    {
        await using var silo = await TestSilo.Start(_folder.Path);
        var id = silo.Submit(Digits.Of(algorithm));
        await silo.End(id);
        silo.Store.Records.Delete(new(id, Table.Details));
        var (number, _) = silo.Store.RunFiles(id)!.Index().Single(file => file.Item.Name == "views.json");
        byte[] views = [.. silo.Resources.Files.Read(id, Table.RunFile, number).SelectMany(piece => piece)];

        RunPublisher.PublishInterim(silo.Resources, await LoadAsync(silo, id));

        Assert.Equal(Encoding.UTF8.GetString(views), Encoding.UTF8.GetString(ViewsJson.BytesOf(silo.Store.Details(id)!.Views!)));
    }

    [Fact(Timeout = 60_000)]
    public async Task Views_OfACancelledExperiment_AreThoseAfterItsLastRound()
    {
        await using var silo = await TestSilo.Start(_folder.Path);
        var id = silo.Submit(Digits.Of("fedavg", rounds: 100_000));
        await silo.Reach(id, 5);

        await silo.Grains.GetGrain<IExperimentGrain>(id).Cancel();

        await Wait.Until(
            () => silo.Store.Details(id)?.Views!.Participation.Taken.Columns == silo.Store.RoundsDone(id), "the last round is shown");
    }

    [Fact]
    public async Task Views_OfAsynchronousRounds_HaveStaleness()
    {
        await using var silo = await TestSilo.Start(_folder.Path);
        var id = silo.Submit(Digits.Asynchronous(rounds: 100_000));
        await silo.Reach(id, 20);
        await silo.Grains.GetGrain<IExperimentGrain>(id).Cancel();
        var run = await LoadAsync(silo, id);

        RunPublisher.PublishInterim(silo.Resources, run);

        var views = silo.Store.Details(id)!.Views!;
        Assert.Equal((6, run.Commits.Count), (views.Participation.Taken.Rows, views.Participation.Taken.Columns));
        Assert.True(views.Participation.Staleness!.Max >= 1);
        Assert.NotEmpty(views.Timeline);
    }

    private static async Task<CommittedRun> LoadAsync(TestSilo silo, string id)
    {
        using var damaged = new RejectionLog();
        var run = await silo.Load(id, damaged);
        Assert.Empty(damaged.Lines);
        return run;
    }
}
