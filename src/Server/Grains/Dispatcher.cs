namespace Starling.Server.Grains;

/// <summary>
/// Dispatches work to clients in scheduled rounds. It sends each broadcast once per silo, and resends it to clients that have lost their
/// request.
/// </summary>
/// <param name="experiment">The experiment ID.</param>
internal sealed class Dispatcher(IGrainFactory grains, SiloResources silo, string experiment, Attempts attempts)
{
    // By client: what it was sent last.
    private readonly Dictionary<int, RoundAddress> _sent = [];

    // Clients whose results are being fetched from another silo.
    private readonly HashSet<int> _coming = [];

    /// <summary>Fetches a result if it is on another silo.</summary>
    /// <returns>Whether the result belongs to the client's latest dispatch.</returns>
    public async Task<bool> Receive(ClientResult result, Parcels parcels)
    {
        if (!IsCurrent(result) || !_coming.Add(result.Client))
            return false;
        try
        {
            await parcels.Open(result.Message);
            return IsCurrent(result);
        }
        finally
        {
            _coming.Remove(result.Client);
        }
    }

    /// <summary>Forgets a client's dispatch, so that its work is repeated.</summary>
    public void Forget(int client) => _sent.Remove(client);

    /// <summary>Sends each client its version of the model.</summary>
    public async Task Send(RunSetup setup, IReadOnlyList<SentVersion> dispatches)
    {
        if (dispatches.Count == 0)
            return;

        // Where a silo cannot be reached, its clients are found to be lost.
        foreach (var (who, _) in dispatches)
            Forget(who.Client);
        var (silos, deadline) = (silo.Cluster.Silos, setup.Experiment.Federation.RoundDeadlineSeconds);
        foreach (var version in dispatches.GroupBy(dispatch => dispatch.Message))
        {
            var at = new RoundAddress(experiment, version.Key.Round, attempts.Next(version.Key.Round));
            foreach (var clients in version.GroupBy(dispatch => SiloOf(setup, dispatch.Who.Client, silos)))
            {
                ClientOrder[] orders =
                    [.. clients.Select(dispatch => new ClientOrder(at, ClientOrder.Scheduled, dispatch.Who, null, false, deadline, []))];

                // Before the call: a result may overtake its answer.
                foreach (var order in orders)
                    _sent[order.Who.Client] = at;
                var call = grains.GetGrain<ISiloGrain>(clients.Key).Dispatch(new(version.Key, orders));
                await silo.Delivery.UntilOverdue(call, at, $"silo {clients.Key}", version.Key.Payloads);
            }
        }
    }

    /// <summary>Tells clients that their results are no longer needed.</summary>
    public async Task Drop(IReadOnlyList<int> clients)
    {
        foreach (var client in clients)
        {
            if (_sent.Remove(client, out var at))
                await grains.Participant(experiment, client, isNode: false).Drop(at);
        }
    }

    /// <summary>Returns the dispatches in progress that their clients have no record of.</summary>
    public async Task<IReadOnlyList<SentVersion>> Lost(RunSetup setup, SentVersion[] atWork)
    {
        var (silos, lost) = (silo.Cluster.Silos, new List<SentVersion>());
        foreach (var clients in atWork.GroupBy(dispatch => SiloOf(setup, dispatch.Who.Client, silos)))
        {
            var known = clients.Where(dispatch => _sent.ContainsKey(dispatch.Who.Client)).ToArray();
            var working = await grains.GetGrain<ISiloGrain>(clients.Key)
                .AtWork([.. known.Select(dispatch => new ClientAddress(dispatch.Who.Client, _sent[dispatch.Who.Client]))]);
            lost.AddRange(clients.Where(dispatch => !working.Contains(dispatch.Who.Client) && !_coming.Contains(dispatch.Who.Client)));
        }

        return lost;
    }

    /// <summary>Returns the external clients that have not replied.</summary>
    public async Task<AwaitedClient[]> Awaited(IEnumerable<SentVersion> atWork)
    {
        var awaited = await Task.WhenAll(
            atWork.Select(dispatch => grains.Participant(experiment, dispatch.Who.Client, isNode: false).Awaited()));
        return [.. awaited.OfType<AwaitedClient>()];
    }

    private bool IsCurrent(ClientResult result) => _sent.GetValueOrDefault(result.Client) == result.At;

    private string SiloOf(RunSetup setup, int client, string[] silos) =>
        Rendezvous.SiloOf(experiment, new Blocks(setup.Clients).Of(client), silos);
}

/// <summary>A client and the model version that is sent to it.</summary>
internal readonly record struct SentVersion(Participant Who, BroadcastMessage Message);
