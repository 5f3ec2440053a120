using Microsoft.Extensions.DependencyInjection;
using Starling.Server.Tests.Hostile;
using Xunit;

namespace Starling.Server.Tests.Assignments;

/// <summary>Two silos, of which one does not get to its assignment until the other is done. The first is the aggregator's.</summary>
[Slow]
public sealed class HandoverTests : IAsyncLifetime, IDisposable
{
    private static readonly TimeSpan _long = TimeSpan.FromMilliseconds(500), _patience = TimeSpan.FromMinutes(1);
    private readonly TempFolder _folder = new();
    private readonly CallLog _log = new();
    private readonly RejectionLog _lines = new();
    private readonly TaskCompletionSource _helped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TestSilo _one = null!;
    private TestSilo _other = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _other.DisposeAsync();
        await _one.DisposeAsync();
        _folder.Dispose();
    }

    public void Dispose() => _lines.Dispose();

    [Theory]
    [InlineData("fedavg", true)]
    [InlineData("fedavg", false)]
    [InlineData("scaffold", true)]
    [InlineData("scaffold", false)]
    public async Task ASiloThatIsDone_TakesOverBlocks_WithTheBitsOfOneProcess(string algorithm, bool isAggregatorLate)
    {
        _log.After = call => Helped(isAggregatorLate ? IsSecondOrder(call) : call.Method == nameof(IAssignmentGrain.HandOver));

        var branches = await FirstRounds(algorithm, isAggregatorLate);

        Assert.True(branches > Orders[0].Blocks.Length + OwnBranches(), $"{branches} branches");
    }

    [Fact]
    public async Task ABroadcastThatNoMessageHolds_IsFetchedAgainForBlocksThatAreTakenOver()
    {
        _log.After = call => Helped(IsSecondOrder(call));

        await FirstRounds("scaffold", isAggregatorLate: true, silo =>
            silo.Services.AddSingleton(provider => ActivatorUtilities.CreateInstance<Transfers>(provider, 700)));

        Assert.Contains(_log.Calls, call => call.Grain is ITransferGrain);
        Assert.Empty(_lines.Lines);
    }

    [Fact]
    public async Task BlocksWhoseHandoverIsLost_AreDoneOnce()
    {
        _log.After = call => Lost(call.Method == nameof(IAssignmentGrain.HandOver));

        var branches = await FirstRounds("scaffold", isAggregatorLate: false);

        Assert.True(branches > Orders[0].Blocks.Length + OwnBranches(), $"{branches} branches");
    }

    [Fact]
    public async Task BlocksThatWereTakenOverByASiloThatFails_AreDoneOnce()
    {
        _log.After = call => Lost(IsSecondOrder(call));

        await FirstRounds("scaffold", isAggregatorLate: true);

        Assert.Equal(2, Orders.Count(order => order.Message!.Round == 1));
    }

    private SiloRequest[] Orders => [.. _log.Calls.Select(call => call.Argument).OfType<SiloRequest>()];

    private bool IsSecondOrder(Call call) => call.Argument is SiloRequest order && !ReferenceEquals(order, Orders[0]);

    // Of the aggregator's silo at the start: it had what the first order left.
    private int OwnBranches()
    {
        var blocks = new Blocks(45);
        var other = Orders[0].Blocks.SelectMany(branch => branch.Participants).Select(who => blocks.Of(who.Client)).ToHashSet();
        return Branch.Covering(block => !other.Contains(block), Enumerable.Range(0, blocks.Count), blocks.Count).Count;
    }

    private Task Helped(bool has)
    {
        if (has)
            _helped.TrySetResult();
        return Task.CompletedTask;
    }

    private Task Lost(bool isLost) => isLost && _helped.TrySetResult() ? throw new OrleansException("lost in a test") : Task.CompletedTask;

    // Compares two rounds with one process: the second starts from the states that the first has left. Returns the first's branches.
    private async Task<int> FirstRounds(string algorithm, bool isAggregatorLate, Action<ISiloBuilder>? more = null)
    {
        _one = await TestSilo.Start(Path.Combine(_folder.Path, "one"), silo => WithLog(silo, more));
        _other = await _one.StartAnother(Path.Combine(_folder.Path, "other"), silo => WithLog(silo, more));
        await _one.Meet(_other);
        var yaml = Digits.Of(algorithm, rounds: 2).Replace("clients: 6", "clients: 45").Replace("count: 4", "count: 45");
        var run = await _one.LoadByHand("held", yaml);
        var rounds = new AssignedRounds(run.Setup, _one.Resources, _one.Grains, _lines);
        var (late, early) = isAggregatorLate ? (_one, _other) : (_other, _one);
        var ordered = new TaskCompletionSource();
        _log.Before = call => Task.FromResult(call.Argument is SiloRequest && ordered.TrySetResult());
        await Hold(late, _helped.Task);
        await Hold(early, ordered.Task.ContinueWith(_ => Wait.Pause((int)_long.TotalMilliseconds), TaskScheduler.Default).Unwrap());

        var first = await Next();
        var second = await Next();

        Assert.True(_helped.Task.IsCompleted);
        Assert.Equal(Digits.InProcess(yaml).Records.Select(record => record.StateHash), [first.Hash, second.Hash]);
        return first.Branches;

        async Task<(string Hash, int Branches)> Next()
        {
            var participants = run.Participants();
            var results = await rounds.Run(run.Open(participants), run.Orders(participants), default);
            return (run.Close(results), results.Length);
        }
    }

    private static async Task Hold(TestSilo silo, Task until)
    {
        var (trainers, experiment) = (silo.Resources.Trainers.First, await silo.Resources.LoadAsync("held"));
        for (var thread = 0; thread < trainers.Threads; thread++)
        {
            var held = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _ = trainers.Run(experiment, int.MaxValue, _ => held.TrySetResult() && until.Wait(_patience));
            await held.Task.WaitAsync(_patience);
        }
    }

    private void WithLog(ISiloBuilder silo, Action<ISiloBuilder>? more)
    {
        silo.Services.AddSingleton<IIncomingGrainCallFilter>(_log);
        more?.Invoke(silo);
    }
}
