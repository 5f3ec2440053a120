namespace Starling.Server.Assignments;

/// <summary>
/// A silo's assignment in a round whose clients are all simulated. Its threads train them and add up their uploads as in one
/// process, with no message in between.
/// </summary>
internal sealed class Assignment
{
    private readonly BroadcastMessage _message;
    private readonly BlockRequest[] _branches;
    private readonly Reduction[] _reductions;
    private readonly LoadedExperiment _experiment;
    private readonly RunSetup _setup;
    private readonly int _threads;
    private readonly SiloResources _silo;
    private readonly Blocks _blocks;
    private readonly StateBatch? _states;

    // Ascending, and by the same places: who they are, in which branch, and what became of them.
    private readonly int[] _clients;
    private readonly (Participant Who, int Branch)[] _participants;
    private readonly ClientResult[] _results;

    /// <param name="order">One order per <see cref="Branch"/>, ascending, under the number of one of its blocks.</param>
    public Assignment(SiloRequest order, LoadedExperiment experiment, SiloResources silo)
    {
        var setup = _setup = experiment.Setup;
        (_experiment, _threads) = (experiment, silo.Trainers.ThreadsOf(setup));
        (_message, _branches, _silo, _blocks) = (order.Message!, order.Blocks, silo, new(setup.Clients));
        _states = silo.Store.AddsTogether && !experiment.IsLarge ? new(silo.Store, experiment.Id, _message.Round) : null;
        _reductions = Array.ConvertAll(_branches, branch => new Reduction(
            setup, new(_message.Round, Array.ConvertAll(branch.Participants, who => who.Client))));
        _participants = [.. _branches.SelectMany((branch, number) => branch.Participants.Select(who => (who, number)))];
        _clients = Array.ConvertAll(_participants, participant => participant.Who.Client);
        _results = new ClientResult[_clients.Length];
        Backlog = new(
            Array.ConvertAll(_clients, client => (_blocks.Of(client), Work.SamplesOf(setup, client))), _blocks.Count,
            _threads, silo.Time);
    }

    /// <summary>How far it is; the result lacks the blocks that are handed over here.</summary>
    public Backlog Backlog { get; }

    /// <summary>Does it, once.</summary>
    /// <param name="isShared">Whether other silos work on the round, too.</param>
    /// <param name="cancellation">Observed before each local step; clients fail as interrupted.</param>
    public async Task<AssignmentResult> Do(bool isShared, CancellationToken cancellation)
    {
        var devices = new List<(Trainers Trainers, LoadedExperiment Experiment, int[] Clients)>();
        foreach (var clients in _clients.GroupBy(client => _silo.Trainers.For(_setup, client)))
            devices.Add((clients.Key, await _silo.LoadAsync(_experiment, clients.Key), [.. clients]));
        var begin = _silo.Time.GetTimestamp();
        var samples = isShared ? BlockByBlock() : _setup.Data.Partition.Count;
        await Task.WhenAll(devices.Select(device => TrainAll(device.Trainers, device.Experiment, device.Clients, samples, cancellation)));
        _states?.Write();
        return new(Reports(), _threads, _silo.Time.GetElapsedTime(begin).TotalSeconds - Backlog.FetchSeconds);
    }

    private Task TrainAll(
        Trainers trainers, LoadedExperiment experiment, int[] clients, Func<int, int> samples, CancellationToken cancellation)
    {
        if (!Reduction.NeedsAscendingOrder(_setup, _clients.Length))
            return trainers.Run(experiment, clients, samples, (client, objective) => Train(experiment, client, objective, cancellation));

        // Whichever work item starts next takes the lowest client that is left.
        var taken = -1;
        return trainers.Run(
            experiment, clients, _ => 1,
            (_, objective) => Train(experiment, clients[Interlocked.Increment(ref taken)], objective, cancellation));
    }

    // The clients of a large block count as large and start together. What is left at the end are whole blocks, which can be handed over.
    private Func<int, int> BlockByBlock()
    {
        var (partition, blocks) = (_setup.Data.Partition, new long[_blocks.Count]);
        foreach (var client in _clients)
            blocks[_blocks.Of(client)] += partition.Count(client);
        var perThread = Array.ConvertAll(blocks, samples => (int)Math.Min(samples / _threads, int.MaxValue - 1));
        return client => Math.Max(partition.Count(client), perThread[_blocks.Of(client)]);
    }

    private void Train(LoadedExperiment experiment, int client, ClientObjective objective, CancellationToken cancellation)
    {
        var place = Array.BinarySearch(_clients, client);
        if (!Backlog.TryBegin(place))
            return;
        var (who, branch) = _participants[place];
        var order = new ClientRequest(_branches[branch].At, _branches[branch].Block, who, _message, false, 0, []);
        try
        {
            var result = SimulatedClient.Work(
                experiment, order, objective, _silo.Holders, _states, cancellation, () => Backlog.EndFetch(place));
            _results[place] = result with { Message = null };
            _reductions[branch].Add(client, result.Samples, result.Message!.Buffer);
        }
        catch (Exception e)
        {
            _results[place] = ClientResult.Failed(order, _silo.DescribeFailure(e));
        }

        Backlog.End(place);
    }

    // A sum that is alone in its branch passes through the aggregator's tree unchanged. A branch falls apart where blocks were handed over.
    private BlockResult[] Reports()
    {
        var (reports, start) = (new List<BlockResult>(), 0);
        foreach (var (number, branch) in _branches.Index())
        {
            var all = new ArraySegment<ClientResult>(_results, start, branch.Participants.Length);
            var blocks = Array.ConvertAll(branch.Participants, who => _blocks.Of(who.Client));
            start += blocks.Length;
            foreach (var (first, count) in Branch.Covering(Backlog.Has, blocks, _blocks.Count))
            {
                ClientResult[] results = [.. all.Where((_, place) => blocks[place] >= first && blocks[place] < first + count)];
                var (block, failures) = (_blocks.Of(results[0].Client), Array.FindAll(results, result => result.Failure is not null));
                reports.Add(failures.Length > 0
                    ? new(branch.At, block, null, Array.FindAll(results, result => result.Failure is null), failures)
                    : new(branch.At, block, new(_setup.Federated.Sums, _reductions[number].SumOf(first, count)), results, []));
            }
        }

        return [.. reports];
    }
}

/// <summary>What a silo has made of its assignment.</summary>
/// <param name="Branches">One per order; where blocks were handed over, one per branch that is left of it.</param>
/// <param name="Threads">Clients that the silo trains at a time.</param>
/// <param name="WorkSeconds">From the first client's start to the last sum, without the waits for states.</param>
/// <param name="Seconds">From another silo: the whole time, with what it did before and after.</param>
/// <param name="Sums">From another silo: the encoded sums of the branches, which then have none; null for one with a failure.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.AssignmentResult")]
internal sealed record AssignmentResult(
    [property: Id(0)] BlockResult[] Branches,
    [property: Id(1)] int Threads,
    [property: Id(2)] double WorkSeconds,
    [property: Id(3)] double Seconds = 0,
    [property: Id(4)] Payload?[]? Sums = null)
{
    /// <summary>That of the clients which it answers for.</summary>
    public Work Work(RunSetup setup) =>
        Assignments.Work.From(setup, Branches.SelectMany(branch => branch.Results.Concat(branch.Failures)).Select(result => result.Client));
}
