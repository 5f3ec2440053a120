using System.Collections.Concurrent;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using Orleans.Serialization;
using Xunit;

namespace Starling.Server.Tests.Grains;

/// <summary>Rounds by a grain for each participant, which simulated clients have beside external ones, and beside an earlier silo.</summary>
[Slow]
public sealed class GrainCallTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly CallLog _log = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("fedavg")]
    [InlineData("econtrol")]
    [InlineData("dfedsam")]
    public async Task EveryParticipant_IsAGrainThatWorksOncePerRound(string algorithm)
    {
        await using var silo = await Start();

        var id = silo.Submit(Digits.Of(algorithm));
        await silo.End(id);

        for (var round = 1; round <= 4; round++)
        {
            var commit = silo.Store.Commit(id, round)!;
            Assert.NotEmpty(commit.Participants);
            Assert.Equal(commit.Participants, OrdersOf(round).Select(order => order.Who.Client).Order());
            Assert.Equal(commit.Participants, ResultsOf(round).Select(result => result.Client).Order());
        }
    }

    // A silo that dies takes one-way messages to it along.
    [Theory]
    [InlineData("fedavg")]
    [InlineData("dfedsam")]
    public async Task AResultThatNeverArrives_IsMadeAgain(string algorithm)
    {
        var sent = 0;
        _log.Drops = call => call is { Method: "Finished", Grain: IBlockGrain, Result.At.Round: 2 } && Interlocked.Increment(ref sent) == 1;
        await using var silo = await Start();
        var yaml = Digits.Of(algorithm);

        var id = silo.Submit(yaml);
        var status = await silo.End(id);

        Assert.Equal((ExperimentPhase.Complete, Digits.InProcess(yaml).FinalHash), (status.Phase, status.FinalHash));
        Assert.Equal(silo.Store.Commit(id, 2)!.Participants.Length + 1, sent);
    }

    // A client on the aggregator's silo answers in one hop, while the answer to its dispatch may come from another silo.
    [Fact]
    public async Task AResultThatOvertakesTheAnswerToItsDispatch_Counts()
    {
        var overtaken = 0;
        _log.After = async call =>
        {
            if (call.Argument is not SiloDispatch dispatch)
                return;
            for (var tries = 0; tries < 200 && !Array.TrueForAll(dispatch.Clients, HasResult); tries++)
                await Wait.Pause(10);
            if (Array.TrueForAll(dispatch.Clients, HasResult))
                Interlocked.Increment(ref overtaken);
            await Wait.Pause(50);
        };
        await using var silo = await Start();

        var status = await silo.End(silo.Submit(Digits.Asynchronous()));

        Assert.Equal((ExperimentPhase.Complete, Digits.InProcess(Digits.Asynchronous()).FinalHash), (status.Phase, status.FinalHash));
        Assert.True(overtaken > 0, "No result arrived before the answer to its dispatch.");

        bool HasResult(ClientRequest order) => ResultsOf(order.At.Round).Any(result => (result.At, result.Client) == (order.At, order.Who.Client));
    }

    // Such calls may take half an hour, for the transfers that their receivers fetch.
    [Long]
    [Fact]
    public async Task AnOrderThatNeverArrives_IsGivenAgain()
    {
        string[] files = [Digits.Of("fedavg"), Digits.Of("dfedsam"), Digits.Asynchronous()];
        var (lost, never) = (new ConcurrentDictionary<string, bool>(), new TaskCompletionSource());
        _log.Before = call => ExperimentOf(call) is { } id && lost.TryAdd(id, true) ? never.Task : Task.CompletedTask;
        await using var silo = await Start();

        var ends = await Task.WhenAll(Array.ConvertAll(files, silo.Submit).Select(id => silo.End(id)));
        never.SetCanceled();

        Assert.Equal(files.Select(yaml => Digits.InProcess(yaml).FinalHash), ends.Select(status => status.FinalHash));
        Assert.Equal(files.Length, lost.Count);

        static string? ExperimentOf(Call call) => call switch
        {
            { Argument: SiloRequest { Message: not null } order } => order.Blocks[0].At.Experiment,
            { Argument: SiloDispatch dispatch } => dispatch.Clients[0].At.Experiment,
            { Grain: INodeGrain, Order.At: { Round: 2 } at } => at.Experiment,
            _ => null,
        };
    }

    [Theory]
    [InlineData("fedavg")]
    [InlineData("econtrol")]
    public async Task TheBytesBetweenGrains_AreThoseOfTheMetrics(string algorithm)
    {
        await using var silo = await Start();

        var id = silo.Submit(Digits.Of(algorithm));
        await silo.End(id);

        for (var round = 1; round <= 4; round++)
        {
            var commit = silo.Store.Commit(id, round)!;
            Assert.Equal(commit.BytesUp.Sum(), ResultsOf(round).Sum(result => (long)result.Message!.Length));
            Assert.Equal(commit.BytesDown.Sum(), OrdersOf(round).Sum(order => (long)order.Message!.Dense.Length));
        }
    }

    [Fact]
    public async Task TheBytesBetweenNodes_AreThoseOfTheMetrics()
    {
        await using var silo = await Start();

        var id = silo.Submit(Digits.Of("dfedsam"));
        await silo.End(id);

        for (var round = 1; round <= 4; round++)
        {
            // A message that is late may be sent once more; it is the same one.
            var crossing = _log.Calls.Select(call => (call.Key, Message: call.Argument as NeighbourMessage)).Where(call => call.Message?.At.Round == round)
                .DistinctBy(call => (call.Key, call.Message!.From, call.Message.Phase)).ToArray();
            Assert.NotEmpty(crossing);
            Assert.Equal(silo.Store.Commit(id, round)!.BytesUp.Sum(), crossing.Sum(call => (long)call.Message!.Content!.Length));
        }
    }

    [Theory]
    [InlineData("fedavg")]
    [InlineData("scaffold")]
    public async Task ABlockThatIsLostInARound_IsRunAgainAlone(string algorithm)
    {
        var yaml = Digits.Of(algorithm);
        var expected = Digits.InProcess(yaml);
        await using var silo = await Start();
        var lost = 0;
        _log.Loses = call => call.Result is { At.Round: 2 } && Interlocked.Exchange(ref lost, 1) == 0;

        var id = silo.Submit(yaml);
        var status = await silo.End(id);

        Assert.Equal((ExperimentPhase.Complete, expected.FinalHash), (status.Phase, status.FinalHash));
        Assert.Equal(1, lost);
        var orders = OrdersOf(2).GroupBy(order => order.Block).Select(block => block.Count()).Order().ToArray();
        Assert.Equal([1, 1, 1, 2], orders);
        Assert.Single(OrdersOf(2).Select(order => order.At.Attempt).Distinct());
    }

    [Fact]
    public async Task ANodeThatIsLostInARound_IsRunAgain()
    {
        var yaml = Digits.Of("dfedsam");
        var expected = Digits.InProcess(yaml);
        await using var silo = await Start();
        var lost = 0;
        _log.Loses = call => call.Argument is NeighbourMessage { At.Round: 2 } && Interlocked.Exchange(ref lost, 1) == 0;

        var id = silo.Submit(yaml);
        var status = await silo.End(id);

        Assert.Equal((ExperimentPhase.Complete, expected.FinalHash), (status.Phase, status.FinalHash));
        Assert.Equal(1, lost);
        Assert.Single(OrdersOf(2).Select(order => order.At).Distinct());
    }

    // As when a silo dies after the node's result has left it, and before its message has. Of 64 nodes, 2 and 3 share a block.
    [Long]
    [Theory]
    [InlineData(6)]
    [InlineData(64)]
    public async Task ANodeThatIsLostAfterItsWork_WhileANeighbourLacksItsMessage_MakesTheRoundBeginAgain(int nodes)
    {
        var yaml = Digits.Of("dfedsam").Replace("clients: 6, partition: { kind: dirichlet, alpha: 0.5 }", $"clients: {nodes}", StringComparison.Ordinal);
        await using var silo = await Start();
        var lost = 0;
        _log.Drops = call => call.Argument is NeighbourMessage { At.Round: 2, From: 2 } && call.Key.EndsWith("/3", StringComparison.Ordinal)
            && Volatile.Read(ref lost) == 0;
        _log.Loses = call => call.Method == "Repeat" && call.Key.EndsWith("/2", StringComparison.Ordinal)
            && ResultsOf(2).Any(result => result.Client == 2) && Interlocked.Exchange(ref lost, 1) == 0;

        var status = await silo.End(silo.Submit(yaml));

        Assert.Equal((ExperimentPhase.Complete, Digits.InProcess(yaml).FinalHash), (status.Phase, status.FinalHash));
        Assert.Equal(2, OrdersOf(2).Select(order => order.At).Distinct().Count());
    }

    // The grain of an experiment's status, and the queue, may lie on another silo than its aggregator.
    [Fact]
    public async Task AnErrorOfADatabaseThatIsAway_ReachesAnotherSilo_AndOnlyPauses()
    {
        await using var silo = await Start();
        var serializer = silo.Of<Serializer>();
        Exception[] errors =
        [
            new NpgsqlException("Failed to connect", new SocketException((int)SocketError.ConnectionRefused)),
            new PostgresException("the database system is starting up", "FATAL", "FATAL", "57P03"),
        ];

        var arrived = errors.Select(error => serializer.Deserialize<Exception>(serializer.SerializeToArray(error))!);

        Assert.Equal(errors.Select(error => new WorkFailure(FailureKind.Interrupted, error.Message)), arrived.Select(WorkFailure.From));
    }

    [Fact]
    public async Task ARefusalOfADatabase_ReachesAnotherSilo_AndFails()
    {
        await using var silo = await Start();
        var (serializer, refusal) = (silo.Of<Serializer>(), new PostgresException("permission denied for table rows", "ERROR", "ERROR", "42501"));

        var arrived = WorkFailure.From(serializer.Deserialize<Exception>(serializer.SerializeToArray<Exception>(refusal))!);

        Assert.Equal(new(FailureKind.Failed, $"The database rejected an operation of the experiment: {refusal.Message}"), arrived);
    }

    [Fact]
    public async Task ThePoolOfASilo_HasThreadsForMessagesBesideThoseThatLoadAndCommit()
    {
        await using var silo = await Start();

        ThreadPool.GetMinThreads(out var threads, out _);

        Assert.InRange(threads, Environment.ProcessorCount + 3, int.MaxValue);
    }

    private IEnumerable<ClientRequest> OrdersOf(int round) => _log.Calls.Select(call => call.Order).Where(order => order?.At.Round == round)!;

    private IEnumerable<ClientResult> ResultsOf(int round) => _log.Calls.Select(call => call.Result).Where(result => result?.At.Round == round)!;

    private Task<TestSilo> Start() => TestSilo.Start(_folder.Path, silo =>
    {
        silo.Services.AddSingleton(new ExecutionOptions(UsesClientGrains: true) { UsesNodeGrains = true });
        silo.Services.AddSingleton(_log);
        silo.Services.AddSingleton<IIncomingGrainCallFilter>(_log);
    });
}
