namespace Starling.Server.Execution;

/// <summary>
/// Dispatches work to clients in asynchronous rounds. It sends each broadcast once per silo, and resends it to clients that have lost their
/// request.
/// </summary>
internal sealed class Dispatcher(RunSetup setup, AggregatorContext context)
{
    private readonly SiloResources _silo = context.Silo;

    // By client: what it was sent last.
    private readonly Dictionary<int, RoundAddress> _sent = [];

    // Clients whose results are being fetched from another silo.
    private readonly HashSet<int> _coming = [];

    /// <summary>Fetches a result if it is on another silo.</summary>
    /// <returns>Whether the result belongs to the client's latest dispatch.</returns>
    public async Task<bool> Receive(ClientResult result)
    {
        if (!IsCurrent(result) || !_coming.Add(result.Client))
            return false;
        try
        {
            await _silo.Transfers.Open(result.Message);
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
    public async Task Send(IReadOnlyList<ClientDispatch> dispatches)
    {
        if (dispatches.Count == 0)
            return;

        // Where a silo cannot be reached, its clients are found to be lost.
        foreach (var (who, _) in dispatches)
            Forget(who.Client);
        var silos = FindSilos();
        var deadline = setup.Experiment.Federation.RoundDeadlineSeconds;
        foreach (var version in dispatches.GroupBy(dispatch => dispatch.Message))
        {
            var at = context.BeginAttempt(version.Key.Round);
            foreach (var clients in version.GroupBy(dispatch => silos.FindSiloOfClient(dispatch.Who.Client)))
            {
                ClientRequest[] orders =
                    [.. clients.Select(dispatch =>
                        new ClientRequest(at, ClientRequest.Scheduled, dispatch.Who, null, false, deadline, []))];

                // Before the call: a result may overtake its answer.
                foreach (var order in orders)
                    _sent[order.Who.Client] = at;
                var call = context.Grains.GetGrain<ISiloGrain>(clients.Key).Dispatch(new(version.Key, orders));
                await _silo.Delivery.UntilOverdue(call, at, $"silo {clients.Key}", version.Key.Payloads);
            }
        }
    }

    /// <summary>Tells clients that their results are no longer needed.</summary>
    public async Task Drop(IReadOnlyList<int> clients)
    {
        foreach (var client in clients)
        {
            if (_sent.Remove(client, out var at))
                await context.Grains.Participant(at, client, isNode: false).Drop(at);
        }
    }

    /// <summary>Returns the dispatches in progress that their clients have no record of.</summary>
    public async Task<IReadOnlyList<ClientDispatch>> Lost(ClientDispatch[] atWork)
    {
        var silos = FindSilos();
        var lost = new List<ClientDispatch>();
        foreach (var clients in atWork.GroupBy(dispatch => silos.FindSiloOfClient(dispatch.Who.Client)))
        {
            var known = clients.Where(dispatch => _sent.ContainsKey(dispatch.Who.Client)).ToArray();
            var working = await context.Grains.GetGrain<ISiloGrain>(clients.Key)
                .AtWork([.. known.Select(dispatch => new ClientAddress(dispatch.Who.Client, _sent[dispatch.Who.Client]))]);
            lost.AddRange(clients.Where(dispatch => !working.Contains(dispatch.Who.Client) && !_coming.Contains(dispatch.Who.Client)));
        }

        return lost;
    }

    /// <summary>Returns the external clients that have not replied.</summary>
    public async Task<AwaitedClient[]> Awaited(IEnumerable<ClientDispatch> atWork)
    {
        var awaited = await Task.WhenAll(
            atWork.Select(dispatch => context.Grains.Participant(context.Id, dispatch.Who.Client, isNode: false).Awaited()));
        return [.. awaited.OfType<AwaitedClient>()];
    }

    private bool IsCurrent(ClientResult result) => _sent.GetValueOrDefault(result.Client) == result.At;

    private RoundSilos FindSilos() => new(context.Id, RoundSilos.Format(context.Silos, _silo.Cluster), setup.Clients, _silo.Cluster);
}

/// <summary>A client and the model version that is sent to it.</summary>
internal readonly record struct ClientDispatch(Participant Who, BroadcastMessage Message);
