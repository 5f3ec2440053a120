using System.Diagnostics;

namespace Starling.Server.Execution;

/// <summary>
/// Runs the rounds of simulated nodes in batches on the home silo's training threads, without a grain call for each edge. One round at a
/// time, outside the turns of grains.
/// </summary>
internal sealed class HomeNodeRounds(LoadedExperiment experiment, AggregatorContext context)
{
    // The thread time that node grains on several silos cost in addition.
    private const double SecondsPerMessage = 10e-6, SecondsPerNode = 750e-6;

    // The first rounds include compilation.
    private const int TrialRounds = 3;

    private readonly RunSetup _setup = experiment.Setup;
    private readonly SiloResources _silo = context.Silo;
    private double _leastSeconds = double.PositiveInfinity;
    private int _measuredRounds;
    private long _workTicks;

    /// <summary>Whether the next round runs here. Other silos help only if that saves more than their messages cost.</summary>
    public bool AreUsed()
    {
        if (_setup is not { IsGossip: true, HasExternalClients: false, UsesTensors: false } || _silo.Options.UsesNodeGrains)
            return false;
        if (!RoundSilos.AreSeveral(RoundSilos.Format(context.Silos, _silo.Cluster)))
            return true;
        if (experiment.IsLarge)
            return false;
        var secondsPerPhase = (SecondsPerMessage * _setup.Mixing!.First.Messages) + (SecondsPerNode * _setup.Clients);
        return _measuredRounds < TrialRounds || _leastSeconds < 2 * _setup.Gossip.Phases * secondsPerPhase;
    }

    /// <param name="participants">The nodes of the task's plan, in ascending order.</param>
    /// <exception cref="WorkFailedException">A node failed.</exception>
    public Task<RoundResults> Run(RoundTask task, Participant[] participants, CancellationToken cancellation)
    {
        // A step that never ends must not delay a cancellation. Its round keeps its buffers until then.
        var round = RunToEnd(task, participants, cancellation);
        round.Ignore();
        return round.WaitAsync(cancellation);
    }

    private async Task<RoundResults> RunToEnd(RoundTask task, Participant[] participants, CancellationToken cancellation)
    {
        var at = context.BeginAttempt(task.Round);
        var wantsModels = BlockRequest.NeedsModels(_setup.Experiment, task.Round);
        var orders = participants.ToDictionary(who => who.Client, who => new ClientRequest(at, 0, who, null, wantsModels, 0, []));
        var round = new NodeRound(_setup, experiment.Cache, task.Plan!, node => experiment.States.Borrow(orders[node].Who, _silo.Holders)!);
        var results = new ClientResult[round.Nodes.Length];
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation, experiment.Unloaded);
        experiment.States.BeginRound(task.Round);
        _workTicks = 0;
        try
        {
            foreach (var step in round.ListSteps(stop.Token))
                await RunStep(step, stop.Token);
            _leastSeconds = Math.Min(_leastSeconds, TimeSpan.FromTicks(_workTicks).TotalSeconds);
            _measuredRounds++;
            await RunStep(new(round.Nodes, FinishNode), stop.Token);
        }
        finally
        {
            foreach (var node in round.Nodes)
                round.StateOf(node).Discard();
        }

        return new([new BlockResult(at, 0, null, results, [])], [], null);

        void FinishNode(int node, ClientObjective _) => results[Array.BinarySearch(round.Nodes, node)] = SaveState(round, orders[node]);
    }

    // As in a local run, the failure of the lowest node is reported.
    private async Task RunStep(NodeStep step, CancellationToken cancellation)
    {
        var failures = new ConcurrentDictionary<int, Exception>();
        await _silo.Trainers.For(_setup, client: 0).Run(experiment, step.Nodes, _setup.Data.Partition.Count, (node, objective) =>
        {
            cancellation.ThrowIfCancellationRequested();
            var start = Stopwatch.GetTimestamp();
            try
            {
                step.Work(node, objective);
            }
            catch (Exception e)
            {
                failures[node] = e;
            }

            Interlocked.Add(ref _workTicks, Stopwatch.GetElapsedTime(start).Ticks);
        });
        cancellation.ThrowIfCancellationRequested();
        if (!failures.IsEmpty)
            throw new WorkFailedException(_silo.DescribeFailure(failures[failures.Keys.Min()]));
    }

    private ClientResult SaveState(NodeRound round, ClientRequest order)
    {
        var node = order.Who.Client;
        var reply = round.ReplyOf(node);
        using var state = round.StateOf(node).Borrow();
        round.StateOf(node).Discard();
        return FinishedNodes.SaveState(experiment, _silo.Holders, order, state, reply);
    }
}
