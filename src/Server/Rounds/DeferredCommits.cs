namespace Starling.Server.Rounds;

/// <summary>
/// Commits the rounds of an experiment with large or many states in groups. Until then, a finished round has only a progress record, and
/// its states are in the silos' caches. It keeps all that a commit needs, so it can commit whatever the engine is doing. Thread-safe.
/// </summary>
/// <param name="committed">Called for each round once it is committed, on any thread.</param>
internal sealed class DeferredCommits(
    LoadedExperiment experiment, ClusterExecutor executor, AggregatorContext context, Action<Commit> committed)
{
    // A call to another silo stores about this much, so that it ends well within its timeout.
    private const long BytesPerCall = 256 << 20;
    private const int StatesPerCall = 1000;

    private readonly ExperimentStore _store = context.Silo.Store;
    private readonly CommitInterval _interval = new(context.Silo.Time);
    private readonly long _stateBytes = Math.Max(1, MemoryEstimate.Of(experiment.Setup).ClientState);
    private readonly Lock _gate = new();
    private readonly List<Commit> _rounds = [];
    private readonly Dictionary<int, Participant> _states = [];
    private readonly Dictionary<int, int> _storedRounds = new(executor.StateRounds);
    private BroadcastMessage[] _broadcasts = [];
    private int[] _storedBroadcasts = Array.ConvertAll(executor.OpenBroadcasts, broadcast => broadcast.Round);
    private CacheEntry? _serverState;
    private TimeSpan _lastWrite;
    private long _detailBytes;

    /// <summary>Takes a round that the engine has just finished, and shows it to those who watch.</summary>
    /// <param name="serverState">The server's state after it, which is recycled; null without a server.</param>
    /// <returns>Whether a commit is due.</returns>
    public bool Add(Commit round, WireBuffer? serverState)
    {
        lock (_gate)
        {
            // Without a server, an empty record marks the round from which a run can resume.
            var entry = experiment.Cache.PutMessage(serverState ?? new(0));
            experiment.Cache.Drop(_serverState);
            _serverState = entry;
            _rounds.Add(round);
            _broadcasts = executor.OpenBroadcasts;
            foreach (var client in round.Participants)
                _states[client] = executor.ParticipantOf(client);
            _store.SetProgress(experiment.Id, round);

            _interval.AddRound(round.Record);
            var bytes = entry.Bytes + (_states.Count * _stateBytes) + _broadcasts.Sum(broadcast => (long)broadcast.Dense.Length);
            _detailBytes += round.DetailBytes;
            return _detailBytes > Storage.Commit.MaxWaitingDetailBytes
                || context.Silo.CommitPolicy.IsDue(_interval.Elapsed, _interval.LongestRound, bytes, _states.Count, _lastWrite);
        }
    }

    /// <summary>Commits all finished rounds, or none. After a failure of storage, the call can be repeated.</summary>
    /// <returns>False if another process has committed one of them first.</returns>
    /// <exception cref="OrleansException">A silo has lost states, so the rounds must be recomputed.</exception>
    public Task<bool> Flush() => Task.Run(() => Commit(storesStates: true));

    /// <summary>Commits the last rounds of a run whose files are stored. Nobody will read its client states.</summary>
    /// <inheritdoc cref="Flush"/>
    public Task<bool> FlushPublished() => Task.Run(() => Commit(storesStates: false));

    /// <summary>Drops the uncommitted rounds, and frees their memory.</summary>
    public void Discard()
    {
        lock (_gate)
        {
            _rounds.Clear();
            experiment.Cache.Drop(_serverState);
        }
    }

    private bool Commit(bool storesStates)
    {
        lock (_gate)
        {
            if (_rounds.Count == 0)
                return true;
            if (_store.RoundsDone(experiment.Id) != _rounds[0].Record.Round - 1)
                return false;
            var start = context.Silo.Time.GetTimestamp();
            Participant[] held = [.. _states.Values.Where(state => storesStates && state.Holder is not null)];
            Task.WhenAll(held.GroupBy(state => state.Holder!).Select(StoreStates)).GetAwaiter().GetResult();
            foreach (var broadcast in _broadcasts.Where(broadcast => storesStates && !_storedBroadcasts.Contains(broadcast.Round)))
                StoredBroadcasts.WriteRecord(_store, experiment.Id, broadcast.ToBroadcast());

            using var serverState = experiment.Cache.Borrow(_serverState!)
                ?? throw new OperationCanceledException("The experiment has been unloaded.");
            if (!_store.Add(experiment.Id, _rounds, serverState.Message))
                return false;
            _rounds.ForEach(committed);
            StartNextGroup(held);
            _lastWrite = context.Silo.Time.GetElapsedTime(start);
            return true;
        }
    }

    private async Task StoreStates(IGrouping<string, Participant> states)
    {
        var holder = context.Grains.GetGrain<IHolderGrain>(states.Key);
        foreach (var part in states.Chunk((int)Math.Clamp(BytesPerCall / _stateBytes, 1, StatesPerCall)))
            await holder.StoreStates(experiment.Id, part);
    }

    // The records of the previous commit stay, in case a new one turns out to be damaged.
    private void StartNextGroup(Participant[] stored)
    {
        var lastRound = _rounds[^1].Record.Round;
        _rounds.Clear();
        _states.Clear();
        _detailBytes = 0;
        experiment.Cache.Drop(_serverState);
        foreach (var state in stored)
        {
            executor.MarkStored(state);
            var start = _storedRounds.GetValueOrDefault(state.Client);
            _storedRounds[state.Client] = state.StateRound;
            _store.Prune(new(experiment.Id, Table.Client, state.Client, state.StateRound), start, kept: 2);
        }

        var open = Array.ConvertAll(_broadcasts, broadcast => broadcast.Round);
        foreach (var round in _store.Broadcasts(experiment.Id).Where(round => round <= lastRound).Except(open).Except(_storedBroadcasts))
            _store.DeleteBroadcast(experiment.Id, round);
        _storedBroadcasts = open;
        _store.DeleteProgress(experiment.Id);
        _interval.StartNext();
    }
}
