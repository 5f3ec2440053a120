using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.ExceptionServices;

namespace Starling.Runs.Studies.Execution;

/// <summary>
/// Runs experiments side by side in one process: one per core while they fit in memory (<see cref="RunBudget"/>). Runs
/// that the folder already has are resumed or kept. On GPUs, there is one run at a time for each of the
/// <see cref="GpuPlaces"/>, or else one in all. Other processes may share the runs.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore without a wait handle holds no resource.")]
internal sealed class StudyRunner
{
    private readonly string _folder;
    private readonly IRemoteRuns? _elsewhere;
    private readonly GpuPlaces? _gpus;
    private readonly IReadOnlyList<PlannedRun> _runs;
    private readonly string[] _folders;
    private readonly Lazy<KnownRuns> _known;
    private readonly RunBudget _budget;

    // A server's places may far exceed this machine's, and any of its runs may have to be trained here.
    private readonly SemaphoreSlim _localTurns;
    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<int, Counter> _running = new();
    private readonly FailedArms _failedArms = new();
    private long _roundsDone;
    private long _roundsRun;

    /// <summary>Plans runs.</summary>
    /// <param name="folder">Full path of the folder that gets them.</param>
    /// <param name="runs">The runs, in the order in which they begin.</param>
    /// <param name="elsewhere">Runs them elsewhere; null: this process does.</param>
    /// <param name="known">The runs that the folder has; null: to be looked up.</param>
    /// <param name="gpus">The places of <c>--gpus</c>, or null.</param>
    public StudyRunner(
        string folder, IReadOnlyList<PlannedRun> runs, IRemoteRuns? elsewhere = null, KnownRuns? known = null, GpuPlaces? gpus = null)
    {
        _elsewhere = elsewhere;
        _gpus = gpus;
        (_folder, _runs, _folders, _known) = (folder, runs, new string[runs.Count], new(() => known ?? new(folder)));
        _budget = StudyBudget.Create([.. runs.Select(run => run.Experiment)], runs.Count, elsewhere is null, gpus?.Catalogues.Count ?? 1);
        _localTurns = new(_budget.Places);
        Rounds = runs.Sum(run => (long)run.Experiment.Rounds);
    }

    /// <summary>How many runs train at once if they fit in memory.</summary>
    public int Places => !StudyBudget.HaveExternalClients(_runs.Select(run => run.Experiment)) && _elsewhere?.Places is { } places
        ? Math.Min(places, _runs.Count)
        : _budget.Places;

    /// <summary>Receives warnings about runs in progress, from one thread at a time.</summary>
    public Action<string>? Warn { get; init; }

    /// <inheritdoc cref="RunQueue.Waiting"/>
    public Action<int>? Waiting { get; init; }

    /// <summary>Receives each round that this process trains or follows, from one thread at a time.</summary>
    public Action<PlannedRun, RoundRecord>? RoundFinished { get; init; }

    /// <summary>Whether finished runs keep their checkpoints, so that a later study can extend them.</summary>
    public bool KeepsCheckpoints { get; init; }

    /// <summary>For each run, the directory that <see cref="Assess"/> has found, or null. Such a run is not loaded again.</summary>
    public IReadOnlyList<string?>? Kept { get; init; }

    /// <summary>Lets outdated runs on a server be cancelled. It is null if a run is not identified by its arm, setting and seed.</summary>
    public PendingRuns? Pending { get; init; }

    /// <summary>Rounds of all runs together.</summary>
    public long Rounds { get; }

    /// <summary>Rounds that are over, of all runs together. A run that ended early counts as whole.</summary>
    public long RoundsDone => Interlocked.Read(ref _roundsDone);

    /// <summary>Those of them that were run now, and not found in the folder.</summary>
    public long RoundsRun => Interlocked.Read(ref _roundsRun);

    /// <summary>Returns the runs in progress with their finished rounds, oldest first. Any thread may call it.</summary>
    public IReadOnlyList<(PlannedRun Run, int Round, string Location)> ListRunning() =>
        [.. _running.ToArray().OrderBy(run => run.Key).Select(run => (_runs[run.Key], run.Value.Rounds, run.Value.Location))];

    /// <summary>Finds out what each run needs. Writes nothing.</summary>
    public RunNeed[] Assess(CancellationToken cancellation)
    {
        var needs = new RunNeed[_runs.Count];

        // With --gpus, the first place's worker loads all of them.
        var options = new ParallelOptions { MaxDegreeOfParallelism = _gpus is null ? _budget.Places : 1, CancellationToken = cancellation };
        try
        {
            Parallel.For(0, needs.Length, options, i => needs[i] = NameRunInErrors(_runs[i], () => AssessRun(_runs[i], cancellation)));
        }
        catch (AggregateException e)
        {
            ExceptionDispatchInfo.Throw(e.InnerExceptions[0]);
        }

        return [.. needs.Zip(_runs, (need, run) => need with { Arm = run.Arm, Cell = run.Setting.Qualify(run.Arm) })];
    }

    /// <summary>Runs all that is missing.</summary>
    /// <param name="ended">Called after each run, by one thread at a time, with whether it had already ended earlier.</param>
    /// <param name="cancellation">Stops all runs; they can be taken up.</param>
    /// <returns>The run directory of each.</returns>
    /// <exception cref="InputException">An experiment cannot be run with its seed.</exception>
    public async Task<IReadOnlyList<string>> RunAsync(Action<PlannedRun, bool> ended, CancellationToken cancellation)
    {
        var missing = new List<(int, Experiment)>();
        foreach (var (i, run) in _runs.Index())
        {
            if (Pending?.ReadId(run) is { } id)
                _elsewhere?.CancelIfOutdated(DirectOutput(run), id, cancellation);
            if (Kept?[i] is not { } kept)
            {
                missing.Add((i, DirectOutput(run)));
                continue;
            }

            _folders[i] = kept;
            Interlocked.Add(ref _roundsDone, run.Experiment.Rounds);
            ended(run, true);
        }

        var queue = new RunQueue(new(_folder), missing) { Waiting = Waiting };
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        await Task.WhenAll(Enumerable.Range(0, Places).Select(place => Task.Factory.StartNew(
            () => Work(place, queue, ended, stop), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));
        cancellation.ThrowIfCancellationRequested();
        _failedArms.ThrowIfAny(_folder, isTuning: _runs is [{ Tried.Values.Count: > 0 }, ..]);
        return _folders;
    }

    private Experiment DirectOutput(PlannedRun run) =>
        run.Experiment with { Output = run.Experiment.Output with { Directory = _folder } };

    private RunNeed AssessRun(PlannedRun run, CancellationToken cancellation)
    {
        if (_known.Value.ListCandidates(run.Experiment).Count == 0)
            return new(RunAction.Train);
        if (_elsewhere is not null)
            return _elsewhere.Assess(DirectOutput(run), _known.Value, cancellation);
        using var core = _budget.Enter();
        using var share = _budget.Open((run.Arm, run.Setting), cancellation);
        var setup = Simulator.Load(DirectOutput(run));
        share.RecordSize(setup);
        return _known.Value.Assess(setup);
    }

    private T NameRunInErrors<T>(PlannedRun run, Func<T> work)
    {
        try
        {
            return work();
        }
        catch (InputException e) when (_runs.Count > 1)
        {
            throw new InputException([.. e.Faults.Select(fault => $"{fault} (in {run.Label})")]);
        }
    }

    // One place: a run after another, until none is left or one has failed. While it waits, the other runs can use its core.
    private void Work(int place, RunQueue queue, Action<PlannedRun, bool> ended, CancellationTokenSource stop)
    {
        try
        {
            do
            {
                using var core = _budget.Enter();
                while (queue.TryExecuteNext(run => ExecuteClaimed(run, place, ended, stop.Token)))
                    continue;
            }
            while (queue.WaitForClaims(stop.Token));
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
        }
        catch
        {
            stop.Cancel();
            throw;
        }
    }

    private void ExecuteClaimed(int index, int place, Action<PlannedRun, bool> ended, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        var run = _runs[index];
        var arm = run.Setting.Qualify(run.Arm);

        // Each further seed could crash the server again.
        if (_failedArms.Contains(arm))
            return;
        var counter = new Counter(this, run);
        _running[index] = counter;
        try
        {
            // Another process may have had the claim before.
            _known.Value.Refresh(run.Experiment.Name);
            _folders[index] = NameRunInErrors(run, () => Run(_gpus?.AssignRun(run, place) ?? run, counter, cancellation));
            Pending?.Remove(run);
            lock (_lock)
                ended(run, counter.Folder is null);
        }
        catch (RemoteRunFailedException failure)
        {
            _failedArms.Add(arm, failure.Reason);
        }
        finally
        {
            _running.TryRemove(index, out _);
        }
    }

    private string Run(PlannedRun run, Counter counter, CancellationToken cancellation)
    {
        var experiment = DirectOutput(run);
        string folder;
        try
        {
            folder = _elsewhere?.Run(experiment, _known.Value, counter, cancellation) ?? RunHere(run, counter, cancellation);
        }
        catch (DivergedException failure)
        {
            // It counts: an arm that may diverge is never better.
            folder = counter.Folder!;
            counter.ReportDivergence(failure.Message);
        }

        Interlocked.Add(ref _roundsDone, experiment.Rounds - counter.Rounds);
        if (counter.Folder is not null && !KeepsCheckpoints)
            DropCheckpoint(new(folder));
        return folder;
    }

    private string RunHere(PlannedRun run, Counter counter, CancellationToken cancellation)
    {
        counter.ReportLocation("");
        _localTurns.Wait(cancellation);
        try
        {
            using var share = _budget.Open((run.Arm, run.Setting), cancellation);
            return new Simulator(TimeProvider.System).RunMissing(DirectOutput(run), _known.Value, counter, cancellation, share);
        }
        finally
        {
            _localTurns.Release();
        }
    }

    // Twenty runs would leave more in checkpoints than in everything else.
    private static void DropCheckpoint(RunFolder folder)
    {
        if (Path.GetDirectoryName(folder.Checkpoint) is { } checkpoint && Directory.Exists(checkpoint))
            Directory.Delete(checkpoint, recursive: true);
    }

    private sealed class Counter(StudyRunner runner, PlannedRun run) : IRemoteRunObserver
    {
        public int Rounds { get; private set; }

        public string? Folder { get; private set; }

        public string Location { get; private set; } = "";

        public void ReportId(string id) => runner.Pending?.Add(run, id);

        public void ReportLocation(string location) => Location = location;

        public void ReportDivergence(string message)
        {
            lock (runner._lock)
                runner.Warn?.Invoke($"{run.Label}: {message}");
        }

        public void Started(RunSetup setup, string directory, int roundsDone)
        {
            (Folder, Rounds) = (directory, roundsDone);
            Interlocked.Add(ref runner._roundsDone, roundsDone);
        }

        public void RoundFinished(RoundRecord record)
        {
            Rounds++;
            Interlocked.Increment(ref runner._roundsRun);
            Interlocked.Increment(ref runner._roundsDone);
            if (runner.RoundFinished is { } report)
            {
                lock (runner._lock)
                    report(run, record);
            }
        }
    }
}
