namespace Starling.Server.Placement;

/// <summary>
/// The queue's decisions: which experiments run, and where. Each running experiment has one home silo. Silos that are nobody's home are
/// lent to the running experiments, so a single one uses the whole cluster. No result depends on the plan. Not thread-safe.
/// </summary>
internal sealed class SiloPlan(TimeProvider time)
{
    /// <summary>
    /// Experiments move, or borrow more silos, only if none has started or ended for this long. A study is about to fill a free silo.
    /// </summary>
    public static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(2);

    private OrderedDictionary<string, Entry> _entries = [];
    private SiloLoad[] _silos = [];
    private int _waitingForPlace;
    private bool _isMemoryShort;
    private long _changed;

    /// <summary>How many experiments run at a time if they fit in memory.</summary>
    public int Places => _silos.Sum(silo => silo.Capacity.Places);

    private IEnumerable<Entry> Placed => _entries.Values.Where(entry => entry.Home is not null);

    /// <summary>Brings the plan up to date. An experiment keeps its home for as long as the load is even enough.</summary>
    /// <param name="line">The experiments that need a place, in order of priority. Some silo must have the code of each.</param>
    public void Update(IEnumerable<SiloCapacity> silos, IEnumerable<(string Id, ExperimentPhase Phase, Submission Submission)> line)
    {
        var previous = _entries;
        _silos = [.. silos.OrderBy(silo => silo.Address, StringComparer.Ordinal).Select(silo => new SiloLoad(silo))];
        _entries = [];
        _waitingForPlace = 0;
        _isMemoryShort = false;
        foreach (var (id, phase, submission) in line)
        {
            var entry = previous.GetValueOrDefault(id) ?? CreateEntry(id, phase, submission);
            entry.IsQueued = phase == ExperimentPhase.Queued;
            _entries.Add(id, entry);
            CountEntry(entry);
        }

        if (!previous.Keys.All(_entries.ContainsKey))
            _changed = time.GetTimestamp();
        foreach (var entry in _entries.Values.Where(entry => entry.Home is null))
            AdmitEntry(entry);
        if (_isMemoryShort || time.GetElapsedTime(_changed) < SettlingTime)
            return;
        BalanceHomes();
        LendIdleSilos();
    }

    /// <summary>Adds an experiment that was submitted after the last update to the end of the line.</summary>
    public void Enqueue(string id, Submission submission)
    {
        var entry = new Entry(id, submission) { IsQueued = true };
        _entries.Add(id, entry);
        AdmitEntry(entry);
    }

    public bool Contains(string id) => _entries.ContainsKey(id);

    /// <summary>Says what an experiment waits for. It is empty if the experiment may run.</summary>
    public string DescribeWait(string id) => _entries.GetValueOrDefault(id) is { Home: null } entry ? entry.Wait : "";

    /// <inheritdoc cref="IQueueGrain.Place"/>
    public SiloSet? Place(string id, string[] inUse)
    {
        if (!_entries.TryGetValue(id, out var entry))
            return null;
        List<SiloLoad> chosen = [];
        if (FindSilo(entry.Home) is { } home)
        {
            entry.Borrowed.RemoveAll(address => _isMemoryShort || FindSilo(address) is not { Runs: 0 });
            chosen.Add(home);
            chosen.AddRange(ListWithRoom(entry).Where(silo => entry.Borrowed.Contains(silo.Address)));
        }

        chosen.ForEach(silo => ReserveMemory(entry, silo));
        string[] addresses = [.. chosen.Select(silo => silo.Address)];
        entry.Loaded.IntersectWith([.. inUse, .. addresses]);
        return new(addresses, [.. chosen.Select(silo => silo.Capacity.Name)]);
    }

    /// <summary>See <see cref="IQueueGrain.Exclude"/>. Call <see cref="Update"/> next.</summary>
    public bool Exclude(string id, string address)
    {
        if (!_entries.TryGetValue(id, out var entry))
            return false;
        entry.Excluded.Add(address);
        entry.Loaded.Remove(address);
        if (entry.Home == address)
            entry.Home = null;
        return ListSuitable(entry).Any();
    }

    private static void ReserveMemory(Entry entry, SiloLoad silo)
    {
        if (entry.Loaded.Add(silo.Address))
            silo.Memory.Add(entry.Bytes);
    }

    // A new activation of the queue finds the running experiments where they are.
    private Entry CreateEntry(string id, ExperimentPhase phase, Submission submission)
    {
        var entry = new Entry(id, submission);
        if (phase == ExperimentPhase.Running)
            entry.Loaded.UnionWith(_silos.Where(silo => silo.Capacity.Loaded.Contains(id)).Select(silo => silo.Address));
        return entry;
    }

    private void CountEntry(Entry entry)
    {
        // A resumed experiment tries all silos again, and so does one whose last suitable silo has left.
        if (entry.Excluded.Count > 0 && (entry.IsQueued || !ListSuitable(entry).Any()))
            entry.Excluded.Clear();
        if (FindSilo(entry.Home) is { } home && entry.CanRunOn(home))
            home.Runs++;
        else
            entry.Home = null;
        foreach (var address in entry.Loaded)
            FindSilo(address)?.Memory.Add(entry.Bytes);
    }

    // An experiment that has lost its home needs memory, but no free place.
    private void AdmitEntry(Entry entry)
    {
        if (entry.IsQueued && _silos.Sum(silo => silo.Runs) >= Places)
        {
            var position = _waitingForPlace == 0 ? "this one is next" : $"{_waitingForPlace} ahead of this one in the queue";
            entry.Wait = $"Queued: {Places} experiments run at a time; {position}.";
            _waitingForPlace++;
            return;
        }

        var home = ListWithRoom(entry).MinBy(silo => (!entry.Loaded.Contains(silo.Address), silo.RunsPerThread, -silo.Capacity.Threads));
        if (home is null)
        {
            var gigabytes = _silos.Max(silo => silo.Capacity.Memory) / 1e9;
            entry.Wait = $"Queued: it does not fit beside the running experiments in the {gigabytes:0.##} GB that a silo may use.";
            _isMemoryShort = true;
            return;
        }

        SetHome(entry, home);
        _changed = time.GetTimestamp();
        if (_entries.Count == 1)
            LendIdleSilos();
    }

    private void SetHome(Entry entry, SiloLoad home)
    {
        if (FindSilo(entry.Home) is { } previous)
            previous.Runs--;
        entry.Home = home.Address;
        home.Runs++;
        ReserveMemory(entry, home);
    }

    // A move costs a commit and a load, so it needs a clear gain. The newest experiments have the most work left.
    private void BalanceHomes()
    {
        foreach (var entry in Placed.Reverse())
        {
            var home = FindSilo(entry.Home)!;
            if (home.Runs == 1 || ListWithRoom(entry).MinBy(silo => silo.RunsPerThread) is not { } target)
                continue;
            var loadAfterMove = (target.Runs + 1.0) / target.Capacity.Threads;
            if (2 * target.RunsPerThread < home.RunsPerThread && loadAfterMove < home.RunsPerThread)
                SetHome(entry, target);
        }
    }

    private void LendIdleSilos()
    {
        foreach (var entry in Placed)
            entry.Borrowed.Clear();
        foreach (var silo in _silos.Where(silo => silo.Runs == 0))
        {
            var borrower = Placed.Where(entry => ListSuitable(entry).Contains(silo)).MinBy(entry => entry.Borrowed.Count);
            borrower?.Borrowed.Add(silo.Address);
        }
    }

    // The size is only an estimate, so an experiment that seems too large for every silo still gets the largest.
    private IEnumerable<SiloLoad> ListSuitable(Entry entry)
    {
        var able = Array.FindAll(_silos, silo => entry.CanRunOn(silo) && !entry.Excluded.Contains(silo.Address));
        var largest = able.Select(silo => silo.Capacity.Memory).DefaultIfEmpty().Max();
        return able.Where(silo => silo.Capacity.Memory >= Math.Min(entry.Bytes, largest));
    }

    private IEnumerable<SiloLoad> ListWithRoom(Entry entry) =>
        ListSuitable(entry).Where(silo => entry.Loaded.Contains(silo.Address) || silo.Memory.HasRoom(entry.Bytes, _isMemoryShort));

    private SiloLoad? FindSilo(string? address) => Array.Find(_silos, silo => silo.Address == address);

    private sealed class SiloLoad(SiloCapacity capacity)
    {
        public SiloCapacity Capacity => capacity;

        public string Address => capacity.Address;

        public MemoryAdmission Memory { get; } = new(capacity.Memory);

        /// <summary>The number of experiments whose home it is.</summary>
        public int Runs { get; set; }

        public double RunsPerThread => (double)Runs / capacity.Threads;
    }

    // An experiment, and the addresses of its silos.
    private sealed class Entry(string id, Submission submission)
    {
        public bool CanRunOn(SiloLoad silo) => silo.Capacity.Code.CanRun(id, submission);

        public long Bytes => submission.ResidentBytes;

        public bool IsQueued { get; set; }

        /// <summary>Why it has no home.</summary>
        public string Wait { get; set; } = "";

        public string? Home { get; set; }

        public List<string> Borrowed { get; } = [];

        /// <summary>The silos on which its memory counts, including those that it has not left yet.</summary>
        public HashSet<string> Loaded { get; } = [];

        /// <summary>The silos that have failed to load it.</summary>
        public HashSet<string> Excluded { get; } = [];
    }
}
