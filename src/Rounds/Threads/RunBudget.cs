namespace Starling.Rounds.Threads;

/// <summary>
/// The cores and the memory that concurrent runs share. A run is admitted while the estimates of all admitted runs fit, and one always is.
/// It starts with one thread, and gets more in any round in which cores and memory are left. Thread-safe.
/// </summary>
/// <param name="cores">The number of threads of all runs together.</param>
/// <param name="places">The most runs at a time.</param>
/// <param name="bytes">The memory for all runs together, apart from their caches of states.</param>
internal sealed class RunBudget(int cores, int places, long bytes)
{
    private static readonly TimeSpan _recheck = TimeSpan.FromMilliseconds(100);

    private readonly object _gate = new();
    private readonly CoreBudget _cores = new(cores);
    private readonly Dictionary<object, long> _bytesByArm = [];
    private long _reserved;
    private int _openRuns;

    // Loading takes memory too, so runs of unknown size are loaded one at a time.
    private Share? _unknown;

    public int Threads { get; } = cores;

    public int Places => places;

    private long Room => bytes - _reserved;

    /// <summary>Returns how many runs of <paramref name="each"/> bytes can train at once.</summary>
    public int CountFitting(long each) => (int)Math.Clamp(bytes / each, 1, places);

    /// <summary>Occupies a core for the calling thread, which must do so for as long as it has runs to execute.</summary>
    public CoreBudget.Scope Enter() => _cores.Enter();

    /// <summary>Waits until a run may be loaded. Then call <see cref="Share.Admit"/> before it trains.</summary>
    /// <param name="arm">Equal for runs that need about the same memory.</param>
    public Share Open(object arm, CancellationToken cancellation)
    {
        var share = new Share(this, arm, cancellation);
        lock (_gate)
        {
            _openRuns++;
            try
            {
                while (!_bytesByArm.ContainsKey(arm) && _unknown is not null)
                    Wait(lendsCore: _unknown.IsLoaded, cancellation);
                if (_bytesByArm.TryGetValue(arm, out var known))
                    share.Reserve(known);
                else
                    _unknown = share;
                return share;
            }
            catch (OperationCanceledException)
            {
                _openRuns--;
                throw;
            }
        }
    }

    // Further threads must leave room for the runs that are loading or waiting.
    private long FindEvenShare(long each) => bytes / Math.Min(_openRuns, CountFitting(each));

    private void Wait(bool lendsCore, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        if (lendsCore)
            _cores.Cores.Return();
        Monitor.Wait(_gate, _recheck);
        if (lendsCore)
            _cores.Cores.Take();
    }

    /// <summary>What one run holds of the budget.</summary>
    public sealed class Share(RunBudget budget, object arm, CancellationToken cancellation) : IDisposable
    {
        private long _reserved;
        private long _bytesPerThread;
        private int _maxThreads;
        private int _threads = 1;

        public bool IsLoaded { get; private set; }

        /// <summary>Estimates the bytes of the loaded run on one thread. Other runs of its arm can then be loaded side by side.</summary>
        public long RecordSize(RunSetup setup)
        {
            var needed = MemoryEstimate.Of(setup).EstimateInStudy();
            lock (budget._gate)
            {
                IsLoaded = true;
                budget._bytesByArm[arm] = needed;
            }

            return needed;
        }

        /// <summary>Waits until the run fits beside the others.</summary>
        /// <returns>The set-up with its share of the cache for states.</returns>
        public RunSetup Admit(RunSetup setup)
        {
            var needed = RecordSize(setup);
            _bytesPerThread = Math.Max(1, MemoryEstimate.Of(setup).PerThread);
            _maxThreads = setup.Experiment.Parallelism!.Value;
            lock (budget._gate)
            {
                Reserve(needed);
                EndLoading();
            }

            var runs = budget.CountFitting(needed);
            if (setup is { StateGpu: not null, Experiment.Catalogue.GpuPlace: { } place })
                runs = Math.Min(runs, place.RunsOnGpu);
            return runs == 1 ? setup : setup with { Experiment = setup.Experiment with { MaxMemory = setup.CacheBytes / runs } };
        }

        /// <summary>Reserves memory for a thread on each free core, and returns the run's threads. Their number never falls.</summary>
        public int ReserveThreads()
        {
            var wanted = Math.Min(_maxThreads, 1 + budget._cores.Cores.Free) - _threads;
            if (wanted <= 0)
                return _threads;
            lock (budget._gate)
            {
                var room = Math.Min(budget.Room, budget.FindEvenShare(budget._bytesByArm[arm]) - _reserved);
                var added = (int)Math.Clamp(room / _bytesPerThread, 0, wanted);
                SetReserved(_reserved + (added * _bytesPerThread));
                _threads += added;
                return _threads;
            }
        }

        public void Dispose()
        {
            lock (budget._gate)
            {
                budget._openRuns--;
                SetReserved(0);
                EndLoading();
            }
        }

        // The caller holds the lock.
        internal void Reserve(long needed)
        {
            SetReserved(0);
            while (budget._reserved > 0 && needed > budget.Room)
                budget.Wait(lendsCore: true, cancellation);
            SetReserved(needed);
        }

        private void SetReserved(long reserved)
        {
            budget._reserved += reserved - _reserved;
            _reserved = reserved;
        }

        private void EndLoading()
        {
            if (budget._unknown == this)
                budget._unknown = null;
            Monitor.PulseAll(budget._gate);
        }
    }
}
