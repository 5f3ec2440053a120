namespace Starling.Server.Grains;

/// <summary>The work of one simulated node in a round. Dispose it to drop the state of a round that was not finished.</summary>
/// <param name="isCurrent">Returns whether the request is still the node's latest. Queued steps of an earlier one are skipped.</param>
internal sealed class SimulatedNode(
    LoadedExperiment experiment, Trainers trainers, Holders holders, ClientRequest order, Func<bool> isCurrent) : INodeWork, IDisposable
{
    private readonly RunSetup _setup = experiment.Setup;
    private readonly int _node = order.Who.Client;
    private readonly int _samples = experiment.Setup.Data.Partition.Count(order.Who.Client);
    private readonly NodeProgress _progress = new(experiment.Cache, () => experiment.States.Borrow(order.Who, holders)!);
    private readonly MetricLog _log = new();
    private byte[] _digest = [];
    private long _gradients;

    public Task<NeighbourMessage?> Send(Wave wave, int number) => RunStep<NeighbourMessage?>(_samples, (state, objective) =>
    {
        var sent = ClientStep.Send(_setup, wave, _node, state.Value, objective, experiment.Unloaded);
        _progress.Replace(state, sent.Row);
        var inbound = wave.Inbound(_node);
        if (!order.Who.IsDeferred || sent.Message.Length < HeldMessages.MinBytes || inbound.Count == 0)
        {
            // It may go to another silo, and no cache counts it.
            sent.Message.LeaveDevice();
            return new(order.At, number, _node, new(sent.Message));
        }

        var message = new NeighbourMessage(order.At, number, _node, null) { Holder = holders.Here, HeldLength = sent.Message.Length };
        var readers = wave.Receivers(_node).Count() + inbound.Count(edge => edge.From == _node);
        experiment.Messages.Add(message, sent.Message, readers);
        return message;
    });

    // Mixing frees messages, so it goes before the training of other nodes.
    public Task<bool> Mix(Wave wave, IReadOnlyList<NeighbourMessage> messages) => RunStep(int.MaxValue, (state, objective) =>
    {
        var held = messages.Select(message => message.Content is null ? experiment.Messages.Take(message, holders) : null).ToArray();
        var inbox = wave.Inbound(_node)
            .Select((edge, i) => new Inbound<WireBuffer>(edge.From, edge.Weight, held[i]?.Message ?? messages[i].Content!.Buffer))
            .ToArray();
        var mixed = ClientStep.Mix(_setup, wave, _node, state.Value, inbox, objective, experiment.Unloaded);
        _digest = mixed.Digest;
        _progress.Replace(state, mixed.Row);
        Array.ForEach(held, message => message?.Dispose());
        return true;
    });

    public Task<ClientResult> Finish() => RunStep(int.MaxValue, (state, _) =>
    {
        _progress.Discard();
        var digest = _digest.Length > 0 ? _digest : _setup.Gossip.Rows.Digest(state.Value);
        var reply = new RoundReply(_node, 0, 0, digest, null) { Gradients = _gradients, Logged = _log.ComputeMeans() };
        return FinishedNodes.SaveState(experiment, holders, order, state, reply);
    });

    public void Dispose() => _progress.Discard();

    private Task<T> RunStep<T>(int priority, Func<Lease, ClientObjective, T> step) => trainers.Run(experiment, priority, objective =>
    {
        experiment.Unloaded.ThrowIfCancellationRequested();
        if (!isCurrent())
            throw new OperationCanceledException("A newer request has replaced this one.");
        experiment.States.BeginRound(order.At.Round);
        using var state = _progress.Borrow();
        var before = GradientCounter.Total;
        using var logging = _log.Collect();
        var result = step(state, objective);
        _gradients += GradientCounter.Total - before;
        return result;
    });
}

/// <summary>The work of one node in a round: in each of its waves, it sends a message and then mixes those that it received.</summary>
internal interface INodeWork
{
    /// <summary>Runs the local work that precedes a mixing step.</summary>
    /// <param name="number">The wave's position in the round, 0-based.</param>
    /// <returns>The message for each neighbour, or null if the node was dropped.</returns>
    Task<NeighbourMessage?> Send(Wave wave, int number);

    /// <summary>Mixes the received messages.</summary>
    /// <param name="messages">One message for each edge of <see cref="Wave.Inbound"/>.</param>
    /// <returns>False if the node was dropped.</returns>
    Task<bool> Mix(Wave wave, IReadOnlyList<NeighbourMessage> messages);

    /// <summary>Returns the node's result after its last wave, without its traffic.</summary>
    Task<ClientResult> Finish();
}
