namespace Starling.Server.Silos;

/// <summary>The local work of a simulated client.</summary>
internal static class SimulatedClient
{
    /// <summary>Runs the local training on a training thread and stores the client's new state.</summary>
    /// <param name="objective">The objective that belongs to the thread.</param>
    /// <param name="batch">Collects the state for a batched write, or null to write it immediately.</param>
    /// <param name="cancellation">Checked before each local step.</param>
    /// <param name="stateFetched">Is called when the client's state is here, before the training starts.</param>
    public static ClientResult Work(
        LoadedExperiment experiment, ClientRequest order, ClientObjective objective, Holders holders, StateBatch? batch,
        CancellationToken cancellation, Action? stateFetched = null)
    {
        cancellation.ThrowIfCancellationRequested();
        if (order.Block != ClientRequest.Scheduled)
            experiment.States.BeginRound(order.At.Round);
        var setup = experiment.Setup;
        using var state = experiment.States.Borrow(order.Who, holders);
        stateFetched?.Invoke();
        var update = ClientStep.Train(setup, order.Who.Client, state?.Value, order.Message!.ToBroadcast(), objective, cancellation);
        var result = ClientResult.From(order.At, update);
        if (update.State is null)
            return result;

        using var next = new Lease(update.State, setup.Runtime.Rows);
        experiment.States.Add(order, next, batch);
        return order.Who.IsDeferred ? result with { Holder = holders.Here } : result;
    }
}
