using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Starling.Server.Tests.Assignments;

/// <summary>Two silos. Nothing is known of their speeds in the first round, so both get an assignment in it.</summary>
[Slow]
public sealed class AssignedRoundsTests : IAsyncLifetime
{
    private readonly TempFolder _folder = new();
    private readonly CallLog _log = new();
    private TestSilo _one = null!;
    private TestSilo _other = null!;

    public async Task InitializeAsync()
    {
        _one = await TestSilo.Start(Path.Combine(_folder.Path, "one"), WithLog);
        _other = await _one.StartAnother(Path.Combine(_folder.Path, "other"), WithLog);
        await _one.Meet(_other);
    }

    public async Task DisposeAsync()
    {
        await _other.DisposeAsync();
        await _one.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task Assignments_GiveTheHashesAndBytesOfOneProcess_WithNoCallToAClient()
    {
        string[] files =
        [
            Digits.Of("fedavg", rounds: 30), Digits.Of("scaffold", rounds: 30), Digits.Of("econtrol", rounds: 30),
            Digits.Of("fedadam", rounds: 30, more: "compression: { down: { kind: top_k, fraction: 0.1 } }"),
            Digits.Of("fednova", rounds: 30).Replace("clients: 6", "clients: 45").Replace("count: 4", "count: 17"),
        ];

        // Only an experiment that runs alone has both silos.
        foreach (var yaml in files)
        {
            var id = await _one.Begin(yaml);
            var (status, expected) = (await _one.End(id), Digits.InProcess(yaml));
            Assert.Equal((ExperimentPhase.Complete, expected.FinalHash), (status.Phase, status.FinalHash));
            Assert.Equal(expected.Records.Select(Facts), expected.Records.Select(record => Facts(_one.Store.Commit(id, record.Round)!.Record)));
            Assert.Single(Orders, order => order.Blocks[0].At is { Round: 1 } at && at.Experiment == id);
        }

        Assert.DoesNotContain(_log.Calls, call => call.Grain is IClientGrain or IBlockGrain);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task AnAssignmentThatFailsOrIsNeverAnswered_IsDoneByTheAggregatorsSilo(bool fails)
    {
        var (yaml, never) = (Digits.Of("scaffold"), new TaskCompletionSource());
        _log.Before = call => call.Argument is not SiloRequest ? Task.CompletedTask : fails ? throw new OrleansException("lost in a test") : never.Task;

        var status = await _one.End(_one.Submit(yaml));
        never.SetCanceled();

        Assert.Equal((ExperimentPhase.Complete, Digits.InProcess(yaml).FinalHash), (status.Phase, status.FinalHash));
        Assert.Single(Orders, order => order.Message!.Round == 1);
    }

    [Fact]
    public async Task ASiloThatCannotStoreStates_GivesItsAssignmentBack()
    {
        await using var cut = await _one.StartAnother(
            Path.Combine(_folder.Path, "cut"), silo => silo.Services.AddSingleton<IRecordStore>(new NoStates(_one.Of<IRecordStore>())));
        var (yaml, here) = (Digits.Of("scaffold"), cut.Resources.Cluster.Here);
        var run = await cut.LoadByHand("held", yaml);
        Participant[] first = [run.Participants()[0]];

        var failure = await Assert.ThrowsAsync<OrleansException>(() =>
            cut.Grains.GetGrain<IAssignmentGrain>(here).Do(new(run.Open(first), run.Orders(first))));

        Assert.Contains("no room", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ADivergence_NamesTheClientThatOneProcessNames()
    {
        var yaml = Digits.Of("fedavg").Replace("learning_rate: 0.05", "learning_rate: 1e30");
        var expected = Assert.Throws<DivergedException>(() => Digits.InProcess(yaml));

        var status = await _one.End(_one.Submit(yaml));

        Assert.Equal((ExperimentPhase.Diverged, expected.Message), (status.Phase, status.Message));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(64)]
    public async Task AClientThatFailsAmongOthers_IsReported_AndNobodyWorksTwice(int count)
    {
        var yaml = Digits.Of("scaffold").Replace("clients: 6", "clients: 64").Replace("count: 4", "count: 64");
        var run = await _one.LoadByHand("held", yaml);
        Participant[] participants = [.. run.Participants()[..(count - 1)], new(count - 1, StateRound: 1)];

        var results = await new AssignedRounds(run.Setup, _one.Resources, _one.Grains, NullLogger.Instance)
            .Run(run.Open(participants), run.Orders(participants), default);

        var failure = Assert.Single(results.SelectMany(branch => branch.Failures));
        Assert.Equal((count - 1, FailureKind.Damaged), (failure.Client, failure.Failure!.Kind));
        Assert.Equal(Enumerable.Range(0, count - 1), results.SelectMany(branch => branch.Results).Select(result => result.Client).Order());
    }

    [Fact]
    public async Task AllSilos_LoadAnExperimentBeforeItsFirstOrder_AndLetGoOfItAfterItsEnd()
    {
        var held = new TaskCompletionSource();
        _log.Before = call => call.Grain is IAssignmentGrain ? held.Task : Task.CompletedTask;

        var id = _one.Submit(Digits.Of("fedavg"));

        await WaitForHolders(2);
        held.SetResult();
        Assert.Equal(ExperimentPhase.Complete, (await _one.End(id)).Phase);
        await WaitForHolders(0);

        // As one that was over before this silo saw it among the active ones.
        await Wait.Pause(1500);
        await _other.Resources.LoadAsync(id);
        await WaitForHolders(0);

        Task WaitForHolders(int count) => Wait.Until(
            () => new[] { _one, _other }.Count(silo => silo.Resources.Experiments.Ids.Contains(id)) == count, $"{count} silos hold {id}");
    }

    private IEnumerable<SiloRequest> Orders => _log.Calls.Where(call => call.Grain is IAssignmentGrain).Select(call => call.Argument).OfType<SiloRequest>();

    private static (string, long, long, double?) Facts(RoundRecord record) => (record.StateHash, record.BytesUp, record.BytesDown, record.TestLoss);

    // Without handovers, a round has one order per silo however long it takes.
    private void WithLog(ISiloBuilder silo)
    {
        silo.Services.AddSingleton<IIncomingGrainCallFilter, NoHandovers>();
        silo.Services.AddSingleton<IIncomingGrainCallFilter>(_log);
    }

    private sealed class NoHandovers : IIncomingGrainCallFilter
    {
        public Task Invoke(IIncomingGrainCallContext context)
        {
            if (context.MethodName != nameof(IAssignmentGrain.HandOver))
                return context.Invoke();
            context.Result = Array.Empty<int>();
            return Task.CompletedTask;
        }
    }

    private sealed class NoStates(IRecordStore rows) : ForwardingRows(rows)
    {
        public override void Write(RecordKey key, ReadOnlySpan<byte> value) =>
            base.Write(key.Table == Table.Client ? throw new IOException("no room") : key, value);
    }
}
