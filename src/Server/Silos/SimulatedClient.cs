namespace Starling.Server.Silos;

/// <summary>The local work of a simulated client.</summary>
internal static class SimulatedClient
{
    /// <summary>Runs the local training on a training thread and stores the client's new state.</summary>
    /// <param name="objective">The objective that belongs to the thread.</param>
    /// <param name="batch">Collects the state for a batched write, or null to write it immediately.</param>
    /// <param name="cancellation">Checked before each local step.</param>
    public static ClientResult Work(
        LoadedExperiment experiment, ClientRequest order, ClientObjective objective, StateBatch? batch, CancellationToken cancellation)
    {
        var (who, broadcast) = (order.Who, order.Message!.ToBroadcast());
        var update = ClientStep.Train(experiment.Setup, who.Client, experiment.States.Get(who), broadcast, objective, cancellation);
        if (update.State is { } state)
            experiment.States.Store(
                who.Client, order.At.Round, state, order.Block == ClientRequest.Scheduled ? who.StateRound : null, batch);
        return ClientResult.From(order.At, update);
    }
}
