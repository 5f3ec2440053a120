using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Starling.Server.Tests.Grains;

[Slow]
public sealed class QueueTests : IDisposable
{
    private static readonly int _places = Math.Max(4, Environment.ProcessorCount);
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact(Timeout = 120_000)]
    public async Task ExperimentsBeyondThePlaces_BeginInTheirOrder_AndSaySo()
    {
        await using var silo = await TestSilo.Start(_folder.Path);
        string[] ids = [.. Enumerable.Range(0, _places + 2).Select(number => Submit(silo, number))];
        await Wait.Until(() => Running().Length == _places, "all places are taken");

        var (next, last) = (ids[^2], ids[^1]);
        Assert.Equal(ids[..^2], Running());
        Assert.EndsWith("at a time; this one is next.", await Waiting(next));
        Assert.EndsWith("at a time; 1 ahead of this one in the queue.", await Waiting(last));

        await silo.Grains.GetGrain<IExperimentGrain>(ids[1]).Cancel();
        await Wait.Until(() => Running().Contains(next), "the next one has begun");

        Assert.Equal(ExperimentPhase.Queued, silo.Store.Status(last).Phase);
        Assert.Equal("", await Waiting(next));

        string[] Running() => Array.FindAll(ids, id => silo.Store.Status(id).Phase == ExperimentPhase.Running);

        Task<string> Waiting(string id) => silo.Grains.GetGrain<IAggregatorGrain>(id).Waiting();
    }

    [Fact(Timeout = 120_000)]
    public async Task ShortExperiments_ThatFollowEachOther_DoNotWait()
    {
        await using var silo = await TestSilo.Start(_folder.Path);
        for (var number = 0; number < 3 * _places; number++)
        {
            var id = silo.Submit(Digits.Of("fedavg", rounds: 1));
            await silo.Grains.GetGrain<IExperimentGrain>(id).Touch();
            Assert.NotEqual(ExperimentPhase.Queued, silo.Store.Status(id).Phase);
            await silo.End(id);
        }
    }

    // With clients from outside, and of a program that this silo has not.
    [Fact(Timeout = 120_000)]
    public async Task ExperimentsThatWaitForOthers_TakeNoPlace()
    {
        await using var silo = await TestSilo.Start(_folder.Path);
        for (var number = 0; number < 2 * _places; number++)
            Submit(silo, number, submission => submission with { Program = "abc", ExternalClients = number % 2 });

        var id = Submit(silo, 2 * _places);

        await silo.Reach(id, 1);
        Assert.Equal(ExperimentPhase.Running, silo.Store.Status(id).Phase);
    }

    [Fact(Timeout = 120_000)]
    public async Task AnInterruption_IsAPause_UnlessTheExperimentWasCancelled()
    {
        await using var silo = await TestSilo.Start(_folder.Path);
        using var log = new Hostile.RejectionLog();
        var id = await silo.Begin(Digits.Of("fedavg", rounds: 100_000));
        var context = new AggregatorContext(id, silo.Resources with { Time = new FakeTimeProvider() }, silo.Grains, log);

        await context.PauseIfActive("first");
        await context.Experiment.Cancel();
        await context.PauseIfActive("second");

        Assert.Contains("first", Assert.Single(log.Lines));
    }

    private static string Submit(TestSilo silo, int number, Func<Submission, Submission>? change = null)
    {
        var submission = new Submission(Digits.Of("fedavg", rounds: 100_000), "fedavg", 100_000, DateTimeOffset.UnixEpoch.AddSeconds(number), []);
        silo.Store.Add($"fedavg-{number:D2}", change?.Invoke(submission) ?? submission);
        return $"fedavg-{number:D2}";
    }
}
