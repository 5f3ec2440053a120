namespace Starling.Server.Assignments;

/// <summary>
/// A silo's assignment in a round whose clients are all simulated. Its threads train them and add up their uploads as in one
/// process, with no message in between.
/// </summary>
internal sealed class Assignment
{
    private readonly BroadcastMessage _message;
    private readonly BlockOrder[] _branches;
    private readonly BlockReduction[] _reductions;
    private readonly RunSetup _setup;
    private readonly StateBatch? _states;

    // Ascending, and by the same places: who they are, in which branch, and what became of them.
    private readonly int[] _clients;
    private readonly (Participant Who, int Branch)[] _participants;
    private readonly ClientResult[] _results;

    private Assignment(SiloOrder order, LoadedExperiment experiment, ExperimentStore store)
    {
        var setup = _setup = experiment.Setup;
        (_message, _branches) = (order.Message!, order.Blocks);
        _states = store.AddsTogether && !experiment.IsLarge ? new(store, experiment.Id, _message.Round) : null;
        _reductions = Array.ConvertAll(_branches, branch => new BlockReduction(
            setup.Federated, _message.Round, Array.ConvertAll(branch.Participants, who => who.Client), setup.Clients));
        _participants = [.. _branches.SelectMany((branch, number) => branch.Participants.Select(who => (who, number)))];
        _clients = Array.ConvertAll(_participants, participant => participant.Who.Client);
        _results = new ClientResult[_clients.Length];
    }

    /// <summary>Does an assignment.</summary>
    /// <param name="order">One order per <see cref="Branch"/>, ascending, under the number of one of its blocks.</param>
    /// <param name="cancellation">Observed before each local step; clients fail as interrupted.</param>
    public static async Task<AssignmentResult> Do(SiloOrder order, SiloResources silo, CancellationToken cancellation)
    {
        var id = order.Blocks[0].At.Experiment;
        var assignment = new Assignment(order, await silo.LoadAsync(id), silo.Store);
        var devices = new List<(Trainers Trainers, LoadedExperiment Experiment, int[] Clients)>();
        foreach (var clients in assignment._clients.GroupBy(silo.Trainers.Of))
            devices.Add((clients.Key, await silo.Experiments.Get(id, clients.Key.Target), [.. clients]));
        var begin = silo.Time.GetTimestamp();
        await Task.WhenAll(devices.Select(device => device.Trainers.Run(
            device.Experiment, device.Clients,
            (client, objective) => assignment.Train(device.Experiment, client, objective, cancellation))));
        assignment._states?.Write();
        return new(assignment.Reports(), silo.Trainers.Threads, silo.Time.GetElapsedTime(begin).TotalSeconds);
    }

    private void Train(LoadedExperiment experiment, int client, ClientObjective objective, CancellationToken cancellation)
    {
        var place = Array.BinarySearch(_clients, client);
        var (who, branch) = _participants[place];
        var order = new ClientOrder(_branches[branch].At, _branches[branch].Block, who, _message, false, 0, []);
        try
        {
            var result = SimulatedClient.Work(experiment, order, objective, _states, cancellation);
            _results[place] = result with { Message = null };
            _reductions[branch].Add(_setup.UploadOf(client, result.Samples, _message.Round, result.Message!.Buffer));
        }
        catch (Exception e)
        {
            _results[place] = ClientResult.Of(order, WorkFailure.Of(e));
        }
    }

    // A sum that is alone in its branch passes through the aggregator's tree unchanged.
    private BlockResult[] Reports()
    {
        var (reports, start) = (new BlockResult[_branches.Length], 0);
        foreach (var (number, branch) in _branches.Index())
        {
            var results = _results[start..(start += branch.Participants.Length)];
            var failures = Array.FindAll(results, result => result.Failure is not null);
            reports[number] = failures.Length > 0
                ? new(branch.At, branch.Block, null, [], failures)
                : new(branch.At, branch.Block, new(_setup.Federated.Sums, _reductions[number].Total), results, []);
        }

        return reports;
    }
}

/// <summary>What a silo has made of its assignment.</summary>
/// <param name="Branches">One per order.</param>
/// <param name="Threads">Clients that the silo trains at a time.</param>
/// <param name="WorkSeconds">From the first client's start to the last sum.</param>
/// <param name="Seconds">From another silo: the same, with what it did before and after.</param>
/// <param name="Sums">From another silo: the encoded sums of the branches, which then have none; null for one with a failure.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.AssignmentResult")]
internal sealed record AssignmentResult(
    [property: Id(0)] BlockResult[] Branches,
    [property: Id(1)] int Threads,
    [property: Id(2)] double WorkSeconds,
    [property: Id(3)] double Seconds = 0,
    [property: Id(4)] Payload?[]? Sums = null);
