namespace Starling.Server.Grains;

/// <summary>The work of one simulated node in a round. Its state is stored after the last phase.</summary>
internal sealed class SimulatedNode(LoadedExperiment experiment, Trainers trainers, ClientOrder order) : INodeWork
{
    private readonly GossipRuntime _runtime = experiment.Setup.Gossip;
    private readonly int _samples = experiment.Setup.Data.Partition.Count(order.Who.Client);
    private object? _row;

    public Task<Payload?> Send(int phase) => trainers.Run<Payload?>(experiment, _samples, objective =>
    {
        var reply = _runtime.Send(_row ?? experiment.States.Of(order.Who), Of(objective), TaskOf(phase));
        _row = reply.Row;
        return new Payload(reply.Message);
    });

    public Task<MixResult?> Mix(int phase, InboxMessage[] inbox) => trainers.Run<MixResult?>(experiment, _samples, objective =>
    {
        var messages = inbox.Select(message => new Inbound<WireBuffer>(message.From, message.Weight, message.Message.Buffer)).ToArray();
        (_row, var digest) = _runtime.Mix(_row!, messages, Of(objective), TaskOf(phase));
        if (phase < _runtime.Phases - 1)
            return new(_samples, digest, null);
        experiment.States.Store(order.Who.Client, order.At.Round, _row);
        return new(_samples, digest, order.WantsModel ? Payload.Of(_runtime.Model(_row)) : null);
    });

    private ClientObjective Of(ClientObjective objective) => experiment.Setup.ObjectiveOf(objective, order.Who.Client);

    private NodeTask TaskOf(int phase) => new(order.At.Round, phase, order.Who.Client, CancellationToken.None);
}

/// <summary>The work of one node in a round: in each phase, it sends a message and then mixes the messages that it received.</summary>
internal interface INodeWork
{
    /// <summary>Runs the local work that precedes a mixing step.</summary>
    /// <param name="phase">The phase, 0-based. Phases are called in order.</param>
    /// <returns>The message for each neighbour, or null if the node was dropped.</returns>
    Task<Payload?> Send(int phase);

    /// <summary>Mixes the received messages.</summary>
    /// <param name="phase">Phase, 0-based.</param>
    /// <param name="inbox">The messages in ascending order of sender, including the node's own.</param>
    /// <returns>The result, or null if the node was dropped.</returns>
    Task<MixResult?> Mix(int phase, InboxMessage[] inbox);
}

/// <summary>The result of a mixing step.</summary>
/// <param name="Samples">Number of the node's samples n_i.</param>
/// <param name="Digest">Fingerprint of the state after the last phase. Empty in earlier phases.</param>
/// <param name="Model">The parameters x_i (4d bytes) after the last phase, if requested; otherwise null.</param>
/// <param name="IsForeign">Whether the node's kernel signature differs from the server's.</param>
internal sealed record MixResult(int Samples, byte[] Digest, Payload? Model, bool IsForeign = false);
