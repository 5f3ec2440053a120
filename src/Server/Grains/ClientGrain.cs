namespace Starling.Server.Grains;

/// <summary>
/// One client of a federated experiment, if there are external clients or <c>--client-grains</c>. Other synchronous runs
/// bypass it: <see cref="AssignedRounds"/> sends their clients to each silo in batches, which saves messages and copies of the model.
/// </summary>
[PreferLocalPlacement]
[Reentrant]
internal sealed class ClientGrain(SiloResources silo, IGrainFactory grains) : ParticipantGrain(silo, grains), IClientGrain
{
    protected override async Task<ClientResult> Do(ClientRequest order)
    {
        var client = order.Who.Client;
        var (trainers, experiment) = await Silo.PlaceAsync(order.At.Experiment, client);
        if (experiment.Setup.IsExternal(client))
            return await DoRemotely(order, experiment.Setup.Federated);

        // Requests arrive block by block. In that order, few large uploads wait for the rest of their block.
        var setup = experiment.Setup;
        var priority = Reduction.NeedsAscendingOrder(setup, setup.Clients) ? 0 : setup.Data.Partition.Count(client);

        // It may wait for a thread for long.
        return await trainers.Run(experiment, priority, objective =>
        {
            if (!ReferenceEquals(Request, order))
                throw new OperationCanceledException("A newer request has replaced this one.");
            var result = SimulatedClient.Work(experiment, order, objective, Silo.Holders, batch: null, experiment.Unloaded);

            // The uploads of an asynchronous schedule wait outside of any budget.
            if (Silo.MustDownload(setup) || order.Block == ClientRequest.Scheduled)
                result.Message?.Buffer.LeaveDevice();
            return result;
        });
    }

    private async Task<ClientResult> DoRemotely(ClientRequest order, FederatedRuntime runtime)
    {
        var message = runtime.HasPerClientBroadcast
            ? new(new(await Task.Run(() => runtime.MessageFor(order.Message!.ToBroadcast(), order.Who.Client)!)), false, false, 0)
            : ClientBroadcast.For(order.Who, order.Message!);
        var reply = await Remote.Do(new(order.At, RemoteWork.Local, 0, order.Who.StateRound, message, [], order.DeadlineSeconds, false));
        return reply.Failure is { } failure
            ? ClientResult.Failed(order, new(FailureKind.Dropped, failure))
            : new(
                order.At, order.Who.Client, reply.Samples, null, reply.Message?.Length ?? reply.Secure!.Content.Length,
                message.Content.Length, reply.Digest, null, reply.Message, reply.IsForeign, Secure: reply.Secure);
    }
}
