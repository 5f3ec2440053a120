namespace Starling.Rounds.Executors;

/// <summary>Runs each <see cref="NodeRound"/> on the threads of a local run.</summary>
internal sealed class NodeThreads(RunSetup setup, Workers workers) : ThreadExecutor(setup, workers)
{
    private NodeRound? _round;

    public override void Commit()
    {
        foreach (var node in _round?.Nodes ?? [])
            States.Commit(node, _round!.StateOf(node).Finish());
        _round = null;
    }

    protected override RoundWork Run(RoundTask task, CancellationToken cancellation)
    {
        _round = new(Setup, Cache, task.Plan!, States.Borrow);
        foreach (var (nodes, work) in _round.ListSteps(cancellation))
            Workers.ForEach(nodes, Setup.Data.Partition.Count, work);
        return new(Array.ConvertAll(_round.Nodes, _round.ReplyOf), null);
    }
}
