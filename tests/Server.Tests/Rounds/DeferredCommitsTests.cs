using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Starling.Server.Tests.Rounds;

/// <summary>Experiments whose rounds change more than 16 MB of states, on two silos.</summary>
[Slow]
public sealed class DeferredCommitsTests : IAsyncLifetime, IDisposable
{
    private const int Rounds = 6;
    private const int HeldRound = 3;
    private readonly TempFolder _folder = new();
    private readonly CommitRequests _requests = new();
    private WatchedRows _rows = null!;
    private TestSilo _one = null!;
    private TestSilo _other = null!;

    public static TheoryData<string> Experiments => ["fedspeed", "dfedsam", "asynchronous"];

    public async Task InitializeAsync()
    {
        _rows = new(new FileRecordStore(Path.Combine(_folder.Path, "records")));

        // As grains, the nodes hold states on both silos.
        var options = new ExecutionOptions(UsesClientGrains: false) { UsesNodeGrains = true };
        _one = await TestSilo.Start(
            Path.Combine(_folder.Path, "one"),
            silo => silo.Services.AddSingleton<IRecordStore>(_rows).AddSingleton<IIncomingGrainCallFilter>(_requests).AddSingleton(options));
        _other = await _one.StartAnother(
            Path.Combine(_folder.Path, "other"), silo => silo.Services.AddSingleton<IIncomingGrainCallFilter>(_requests).AddSingleton(options));
        await _one.Meet(_other);
    }

    public async Task DisposeAsync()
    {
        _rows.Released.TrySetResult();
        await _other.DisposeAsync();
        await _one.DisposeAsync();
    }

    public void Dispose() => _folder.Dispose();

    [Long]
    [Theory]
    [InlineData("econtrol", "")]
    [InlineData("onebit_adam", "max_memory: 20MB")]
    [InlineData("dfedsam", "max_memory: 1MB")]
    [InlineData("ad_psgd", "max_memory: 10MB")]
    public async Task StatesAreNotStoredInEveryRound_AndEachRoundEqualsThatOfOneProcess(string algorithm, string memory)
    {
        _rows.Released.SetResult();
        var yaml = $"{Describe(algorithm)}\n{memory}";

        await AssertSameAsInProcess(await _one.Begin(yaml), yaml);

        Assert.Equal(Enumerable.Range(1, Rounds), _rows.RoundsWritten(Table.Progress));
        Assert.InRange(_rows.RoundsWritten(Table.Client).Distinct().Count(), 0, Rounds - 1);
    }

    [Long]
    [Theory]
    [MemberData(nameof(Experiments))]
    public async Task Cancel_CommitsTheFinishedRounds_SoThatNoneIsRepeated(string name)
    {
        var yaml = Describe(name, rounds: 12);
        var id = await BeginAndHold(yaml);
        var experiment = _one.Grains.GetGrain<IExperimentGrain>(id);

        var cancelling = experiment.Cancel();
        await _requests.Received.Task.WaitAsync(TimeSpan.FromMinutes(1));
        _rows.Released.SetResult();

        Assert.True(await cancelling);
        Assert.Equal(HeldRound, _one.Store.RoundsDone(id));
        await Wait.Until(() => _one.Resources.Experiments.Ids.Length + _other.Resources.Experiments.Ids.Length == 0, "it is unloaded");
        Assert.True(await experiment.Resume());
        await AssertSameAsInProcess(id, yaml);
        Assert.Single(_rows.RoundsWritten(Table.Progress), HeldRound);
    }

    [Long]
    [Theory]
    [MemberData(nameof(Experiments))]
    public async Task RoundsWhoseStatesAreLost_AreRecomputed(string name)
    {
        var yaml = Describe(name);
        var id = await BeginAndHold(yaml);

        _one.Resources.Experiments.Forget(id);
        _other.Resources.Experiments.Forget(id);
        _rows.Released.SetResult();

        await AssertSameAsInProcess(id, yaml);
        Assert.Equal(2, _rows.RoundsWritten(Table.Progress).Count(round => round == HeldRound));
    }

    private static string Describe(string name, int rounds = Rounds)
    {
        const string evaluation = "evaluation: { every: 0, clients: 1 }";
        var yaml = name == "asynchronous"
            ? Digits.Of("scaffold", rounds, $"{evaluation}\ndevices: {{ kind: durations, seconds: [3, 1, 4, 1, 5, 9] }}\nschedule: {{ kind: asynchronous }}")
                .Replace("participation: { kind: uniform, count: 4 }\n", "")
            : Digits.Of(name, rounds, evaluation);
        return yaml.Replace("hidden: [16]", "hidden: [900, 900]").Replace("learning_rate: 0.05", "learning_rate: 0.0001");
    }

    private async Task<string> BeginAndHold(string yaml)
    {
        var id = await _one.Begin(yaml);
        await Wait.Until(() => _one.Store.RoundsFinished(id) == HeldRound, "the round has ended");
        Assert.Null(_one.Store.Commit(id, HeldRound));
        Assert.Equal(HeldRound, _one.Store.FinishedRound(id, HeldRound)!.Record.Round);
        return id;
    }

    private async Task AssertSameAsInProcess(string id, string yaml)
    {
        var status = await _one.End(id, seconds: 180);
        var expected = Digits.InProcess(yaml);

        Assert.True(expected.FinalHash == status.FinalHash, $"{status}");
        Assert.Equal(expected.StateHashes, expected.Records.Select(record => _one.Store.Commit(id, record.Round)!.Record.StateHash));
        Assert.Empty(_rows.Rounds(id, Table.Progress));
    }

    // Signals that the aggregator has begun to handle a request to commit its finished rounds.
    private sealed class CommitRequests : IIncomingGrainCallFilter
    {
        public TaskCompletionSource Received { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Invoke(IIncomingGrainCallContext context)
        {
            var call = context.Invoke();
            if (context.MethodName == nameof(IAggregatorGrain.CommitFinishedRounds))
                Received.TrySetResult();
            return call;
        }
    }

    // Stops the aggregator when it has just shown a round, before it could commit it.
    private sealed class WatchedRows(IRecordStore rows) : ForwardingRows(rows)
    {
        private readonly ConcurrentQueue<RecordKey> _written = [];

        public TaskCompletionSource Released { get; } = new();

        public int[] RoundsWritten(Table table) => [.. _written.Where(key => key.Table == table).Select(key => key.Round)];

        public override void Write(RecordKey key, ReadOnlySpan<byte> value)
        {
            _written.Enqueue(key);
            base.Write(key, value);
            if (key is { Table: Table.Progress, Round: HeldRound })
                Assert.True(Released.Task.Wait(TimeSpan.FromMinutes(1)));
        }
    }
}
