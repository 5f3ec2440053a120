namespace Starling.Server.Grains;

/// <summary>The local work of a simulated client.</summary>
internal static class SimulatedClient
{
    /// <summary>Runs the local training on a training thread and stores the client's new state.</summary>
    /// <param name="objective">The objective that belongs to the thread.</param>
    /// <param name="batch">Collects the state for a batched write, or null to write it immediately.</param>
    /// <param name="cancellation">Checked before each local step.</param>
    public static ClientResult Work(
        LoadedExperiment experiment, ClientOrder order, ClientObjective objective, StateBatch? batch, CancellationToken cancellation)
    {
        var (setup, client) = (experiment.Setup, order.Who.Client);
        var reply = setup.Federated.Local(
            experiment.States.Of(order.Who), order.Message!.ToBroadcast(), client, setup.ObjectiveOf(objective, client), cancellation);
        if (reply.Row is { } row)
            experiment.States.Store(client, order.At.Round, row, order.Block == ClientOrder.Scheduled ? order.Who.StateRound : null, batch);
        var samples = setup.Data.Partition.Count(client);
        return new(order.At, client, samples, new(reply.Message), reply.Message.Length, reply.BytesDown, reply.Digest, null)
        {
            ErrorNorm = reply.Reports?.GetValueOrDefault("error_norm")?.Numbers[0],
        };
    }
}
