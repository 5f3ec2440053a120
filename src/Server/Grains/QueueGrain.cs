namespace Starling.Server.Grains;

/// <summary>
/// This grain does not allocate slots. It derives which experiments may begin from the stored experiments alone, so a repeated call, or a
/// call after a silo has crashed, gives the same answer.
/// </summary>
internal sealed class QueueGrain(SiloResources silo) : Grain, IQueueGrain
{
    // A silo with few cores still runs a short experiment beside long ones.
    private const int LeastPlaces = 4;

    // The line is read again after ten times as long as it took, but soon: a short experiment must not wait for one that is over.
    private const int PausePerRead = 10;
    private static readonly TimeSpan _leastPause = TimeSpan.FromMilliseconds(50);

    private readonly Dictionary<string, Submission> _submissions = [];
    private Dictionary<string, int> _line = [];
    private HashSet<string> _tooLarge = [];
    private MemoryAdmission _memory = new(MemoryBudget.Limit);
    private HashSet<string> _waitingForGpu = [];
    private int _places;
    private int _free;
    private long _read;
    private TimeSpan _pause;

    public async Task<bool> MayBegin(string experiment)
    {
        if (_places == 0 || silo.Time.GetElapsedTime(_read) > _pause)
            await Read();
        if (_waitingForGpu.Contains(experiment))
            return false;

        // One that was submitted since is the last.
        if (!_line.ContainsKey(experiment) && !_tooLarge.Contains(experiment) && await Task.Run(() => TakesPlace(experiment)))
            Enqueue(experiment);
        return !_tooLarge.Contains(experiment) && Before(experiment) < 0;
    }

    public Task<string> Waiting(string experiment) => Task.FromResult(Before(experiment) switch
    {
        _ when _tooLarge.Contains(experiment) =>
            $"Queued: it does not fit beside the running experiments in the {MemoryBudget.Limit / 1e9:0.##} GB that a silo may use.",
        _ when _waitingForGpu.Contains(experiment) => GpuTurns.Message,
        < 0 => "",
        0 => $"Queued: {_places} experiments run at a time; this one is next.",
        var before => $"Queued: {_places} experiments run at a time; {before} ahead of this one in the queue.",
    });

    // How many begin before it when places become free; negative where there is one for it.
    private int Before(string experiment) => _line.TryGetValue(experiment, out var place) ? place - Math.Max(_free, 0) : -1;

    private async Task Read()
    {
        var begin = silo.Time.GetTimestamp();
        var silos = silo.Cluster.Silos;
        var (running, queued) = await Task.Run(ReadActive);
        _places = silos.Length * Math.Max(LeastPlaces, silo.Trainers.Threads);
        _free = _places - running.Length;
        _line = [];
        _tooLarge = [];
        _memory = new(MemoryBudget.Limit);
        Array.ForEach(running, id => _memory.Add(SubmissionOf(id).ResidentBytes));
        Array.ForEach(queued, Enqueue);
        _read = silo.Time.GetTimestamp();
        _pause = new[] { _leastPause, PausePerRead * silo.Time.GetElapsedTime(begin, _read) }.Max();
    }

    private void Enqueue(string experiment)
    {
        if (_memory.TryAdmit(SubmissionOf(experiment).ResidentBytes))
            _line[experiment] = _line.Count;
        else
            _tooLarge.Add(experiment);
    }

    private (string[] Running, string[] Queued) ReadActive()
    {
        var phases = silo.Store.Active().Select(id => (Id: id, Status: silo.Store.Status(id))).Where(entry => entry.Status.IsActive)
            .ToDictionary(entry => entry.Id, entry => entry.Status.Phase);
        foreach (var over in _submissions.Keys.Where(id => !phases.ContainsKey(id)).ToArray())
            _submissions.Remove(over);
        _waitingForGpu = GpuTurns.FindWaiting(phases
            .Select(entry => (Id: entry.Key, Phase: entry.Value, Submission: SubmissionOf(entry.Key)))
            .Where(entry => silo.Experiments.CanRun(entry.Submission)));
        var counted = phases.Where(entry => entry.Value is ExperimentPhase.Queued or ExperimentPhase.Running && TakesPlace(entry.Key))
            .ToLookup(entry => entry.Value, entry => entry.Key);
        return (
            [.. counted[ExperimentPhase.Running]],
            [.. counted[ExperimentPhase.Queued].OrderBy(id => SubmissionOf(id).SubmittedAt).ThenBy(id => id, StringComparer.Ordinal)]);
    }

    // Others would hold it while they wait: for external clients, for a GPU, or for the silos to be restarted with their program.
    private bool TakesPlace(string id) =>
        SubmissionOf(id) is { ExternalClients: 0 } submission && silo.Experiments.CanRun(submission) && !_waitingForGpu.Contains(id);

    // Without its text, which may be long. A damaged one begins and fails, which says what is wrong with it.
    private Submission SubmissionOf(string id)
    {
        if (_submissions.TryGetValue(id, out var known))
            return known;
        try
        {
            known = silo.Store.Submission(id) ?? throw new StorageException(new(id, Table.Submission), "it is missing");
        }
        catch (Exception e) when (e is StorageException or NewerVersionException)
        {
            known = new("", id, 0, DateTimeOffset.UnixEpoch, []);
        }

        return _submissions[id] = known with { Text = "", Resolved = "", Inputs = [] };
    }
}
