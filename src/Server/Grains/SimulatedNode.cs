namespace Starling.Server.Grains;

/// <summary>The work of one simulated node in a round. Its state is stored at the end.</summary>
internal sealed class SimulatedNode(LoadedExperiment experiment, Trainers trainers, ClientRequest order) : INodeWork
{
    private readonly RunSetup _setup = experiment.Setup;
    private readonly int _node = order.Who.Client, _samples = experiment.Setup.Data.Partition.Count(order.Who.Client);
    private object? _state;
    private byte[] _digest = [];

    public Task<Payload?> Send(Wave wave) => trainers.Run<Payload?>(experiment, _samples, objective =>
    {
        (_state, var message, _) = ClientStep.Send(
            _setup, wave, _node, _state ?? experiment.States.Get(order.Who), objective, experiment.Unloaded);
        return new Payload(message);
    });

    public Task<bool> Mix(Wave wave, InboxMessage[] inbox) => trainers.Run(experiment, _samples, objective =>
    {
        var messages = Array.ConvertAll(inbox, message => new Inbound<WireBuffer>(message.From, message.Weight, message.Message.Buffer));
        (_state, _digest) = ClientStep.Mix(_setup, wave, _node, _state!, messages, objective, experiment.Unloaded);
        return true;
    });

    public Task<ClientResult> Finish() => trainers.Run(experiment, _samples, _ =>
    {
        experiment.States.Store(_node, order.At.Round, _state!);
        var model = order.WantsModel ? Payload.From(_setup.Gossip.Model(_state!)) : null;
        var digest = _digest.Length > 0 ? _digest : _setup.Gossip.Rows.Digest(_state!);
        return new ClientResult(order.At, _node, _samples, model, 0, 0, digest, null);
    });
}

/// <summary>The work of one node in a round: in each of its waves, it sends a message and then mixes those that it received.</summary>
internal interface INodeWork
{
    /// <summary>Runs the local work that precedes a mixing step.</summary>
    /// <returns>The message for each neighbour, or null if the node was dropped.</returns>
    Task<Payload?> Send(Wave wave);

    /// <summary>Mixes the received messages.</summary>
    /// <param name="inbox">The messages in ascending order of sender, including the node's own.</param>
    /// <returns>False if the node was dropped.</returns>
    Task<bool> Mix(Wave wave, InboxMessage[] inbox);

    /// <summary>Returns the node's result after its last wave, without its traffic.</summary>
    Task<ClientResult> Finish();
}
