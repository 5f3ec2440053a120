namespace Starling.Server.Silos;

/// <summary>Ends the round of a simulated node, as a grain or in a batch.</summary>
internal static class FinishedNodes
{
    /// <summary>Keeps the node's last state, and returns its result.</summary>
    /// <param name="state">The state. The caller keeps its own reference.</param>
    /// <param name="reply">What the node has done.</param>
    public static ClientResult SaveState(LoadedExperiment experiment, Holders holders, ClientRequest order, Lease state, RoundReply reply)
    {
        var (setup, node) = (experiment.Setup, order.Who.Client);
        experiment.States.Add(order, state, batch: null);
        var model = order.WantsModel && experiment.KeepsNodeModels ? Payload.From(setup.Gossip.Model(state.Value)) : null;
        return new(order.At, node, setup.Data.Partition.Count(node), model, reply.BytesUp, reply.BytesDown, reply.Digest, null)
        {
            Lengths = reply.Lengths,
            Holder = order.Who.IsDeferred ? holders.Here : null,
            Gradients = reply.Gradients,
            Logged = LoggedMean.ConvertAll(reply.Logged),
        };
    }
}
