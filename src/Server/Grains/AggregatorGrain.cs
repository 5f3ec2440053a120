namespace Starling.Server.Grains;

[Reentrant]
internal sealed class AggregatorGrain(SiloResources silo, ILogger<AggregatorGrain> log) : Grain, IAggregatorGrain
{
    private const int Shown = 10;
    private static readonly TimeSpan _pause = TimeSpan.FromSeconds(1);

    // Who cancels an experiment says so. Lest that is lost, it is asked for too, but not in every short round.
    private static readonly TimeSpan _askAfter = TimeSpan.FromMilliseconds(100);

    private readonly Attempts _attempts = new(silo.Time);
    private readonly Waiting _waiting = new();
    private readonly InterimViews _views = new(silo, log);
    private ScheduledRounds? _scheduled;
    private CommittedRun? _run;
    private OpenRound? _open;
    private CommitWriter? _commits;
    private AssignedRounds? _assigned;
    private ExternalSums? _sums;
    private RoundWatch? _watch;
    private Action? _interrupt;
    private long _asked;
    private LoadedExperiment? _abandoned;
    private bool _isBusy;
    private bool _isDeactivated;

    // Rounds on this silo alone make no call that would tell them.
    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        _isDeactivated = true;
        LetGo();
        return Task.WhenAny(LastCommits(), Task.Delay(_pause, silo.Time, cancellationToken));
    }

    public Task GoOn()
    {
        _scheduled?.IsCheckDue = true;
        _ = Work();
        _watch ??= new(GrainFactory, silo, _waiting);
        return _open is { } open && !_isBusy ? _watch.Look(_run!, open, () => _open == open) : Task.CompletedTask;
    }

    async Task<string> IAggregatorGrain.Waiting() =>
        _run is null && _waiting.Text == "" ? await GrainFactory.GetGrain<IQueueGrain>(0).Waiting(Id) : _waiting.Text;

    public Task Abandon()
    {
        _abandoned = _run?.Experiment;
        LetGo();
        _ = Work();
        return Task.CompletedTask;
    }

    public async Task Finished(ClientResult result)
    {
        if (await Scheduled.Receive(result))
            _ = Work();
    }

    public async Task Completed(BlockResult result)
    {
        if (_open is { } open)
            await open.Receive(result, silo.Parcels);
        _ = Work();
    }

    private string Id => this.GetPrimaryKeyString();

    private IExperimentGrain Experiment => GrainFactory.GetGrain<IExperimentGrain>(Id);

    private ScheduledRounds Scheduled =>
        _scheduled ??= new(new(GrainFactory, silo, Id, _attempts), GrainFactory, silo.Parcels, _waiting);

    // One step at a time. The exception decides whether the experiment ends or is resumed at the next call of GoOn.
    private async Task Work()
    {
        if (_isBusy)
            return;
        _isBusy = true;
        try
        {
            while (!_isDeactivated && await Step())
            {
            }
        }
        catch (Exception e)
        {
            // The state in memory may be ahead of the stored one. Blocks of a dead silo restart elsewhere once membership has noticed.
            if (StorageException.IsUnavailable(e))
                (_run, _open) = (null, null);
            await Handle(WorkFailure.Of(e));
        }
        finally
        {
            _isBusy = false;
        }

        if (_abandoned is { } experiment)
        {
            _abandoned = null;
            await _views.MakeLast(Id, () => Load(experiment), Experiment);
        }
    }

    private void LetGo()
    {
        (_run, _open, _scheduled, _assigned, _sums) = (null, null, null, null, null);
        _interrupt?.Invoke();
        _waiting.Over();
    }

    // False where there is nothing to do until the next call.
    private async Task<bool> Step()
    {
        if (_open is { } open)
            return open.IsComplete && await Close(_run!, open.Results);
        if (_run is null || silo.Time.GetElapsedTime(_asked) > _askAfter)
        {
            if (!await Experiment.MayGoOn())
                return false;
            _asked = silo.Time.GetTimestamp();
        }

        var run = _run ??= await Load();
        if (!run.IsOver)
            return await (run.Scheduled is { } scheduled ? Advance(run, scheduled) : Open(run));
        var result = await Task.Run(() => RunPublisher.Publish(silo, run));
        await Experiment.Published(result.FinalHash, result.Remark ?? "");
        await Task.Run(() => silo.Store.DeleteDetails(Id));
        LetGo();
        return false;
    }

    private async Task<CommittedRun> Load(LoadedExperiment? experiment = null)
    {
        await LastCommits();
        _commits = null;
        experiment ??= await silo.LoadAsync(Id);
        return await Task.Run(() => CommittedRun.Load(experiment, silo.Store, silo.ReplyFiles, e => log.RowDamaged(e, Id)));
    }

    private async Task<bool> Open(CommittedRun run)
    {
        var participants = run.Participants();
        var at = new RoundAddress(Id, run.NextRound, _attempts.Next(run.NextRound));
        if (participants.Length == 0)
            return await Commit(run, []);
        if (AssignedRounds.CanDo(run.Experiment.Setup, silo.Cluster))
            return await Assign(run, at, participants);
        var message = silo.Parcels.Sendable(await Task.Run(() => run.Open(participants)));
        _sums ??= ExternalSums.Of(run.Experiment, silo, GrainFactory, _waiting, log);
        var orders = run.Orders(at, _sums is { } sums ? await sums.Begin(at, message!, participants) : participants);
        if (_run != run)
            return true;
        _open = new(at, message, orders, silo.Time.GetTimestamp());
        _waiting.Begun();
        await new BlockOrders(GrainFactory, silo, _open).Send(orders);
        return true;
    }

    private Task<bool> Assign(CommittedRun run, RoundAddress at, Participant[] participants) => UntilLetGo(async cancellation =>
    {
        var assigned = _assigned ??= new(run.Experiment.Setup, silo, GrainFactory, log);
        _waiting.Begun();
        var results = await Task.Run(() => assigned.Do(run.Open(participants)!, run.Orders(at, participants), cancellation));
        return _run != run || await Close(run, results);
    });

    // The local work of external clients has given keys; the phases of their secure sum follow.
    private Task<bool> Sum(CommittedRun run, ExternalSums sums, IReadOnlyCollection<BlockResult> local) => UntilLetGo(async cancellation =>
    {
        var end = await sums.Finish(local, cancellation);
        return _run != run || await (end.TooFew is var (replies, needed)
            ? Retry(run, replies, needed, end.Block.Failures)
            : Commit(run, [end.Block], end));
    });

    private async Task<bool> UntilLetGo(Func<CancellationToken, Task<bool>> work)
    {
        using var working = new CancellationTokenSource();
        _interrupt = working.Cancel;
        try
        {
            return await work(working.Token);
        }
        catch (OperationCanceledException) when (working.IsCancellationRequested)
        {
            return true;
        }
        finally
        {
            _interrupt = null;
        }
    }

    private async Task<bool> Advance(CommittedRun run, ScheduledState scheduled)
    {
        var sums = await Scheduled.Advance(run, scheduled, () => _run == run);
        if (_run != run)
            return true;
        return scheduled.Failure is { } failure ? await Handle(failure) : sums is null ? Scheduled.HasResults : await Commit(run, sums);
    }

    private async Task<bool> Close(CommittedRun run, IReadOnlyCollection<BlockResult> results)
    {
        _open = null;
        ClientResult[] failures = [.. results.SelectMany(block => block.Failures).OrderBy(failure => failure.Client)];
        if (Array.Find(failures, failure => failure.Failure!.Kind != FailureKind.Dropped) is not { Failure: { } fatal })
            return await (_sums is { } sums ? Sum(run, sums, results) : Settle(run, results, failures));
        return !await IsAhead(run, _commits?.Flush()) || await Handle(fatal);
    }

    // True to continue at once.
    private async Task<bool> Handle(WorkFailure why)
    {
        if (why.Kind == FailureKind.Damaged && _run is { } run)
        {
            if (await Task.Run(() => run.RollBack(why.Round)))
                log.StateDamaged(Id, why.Round, why.Reason);
            (_run, _open) = (null, null);
            return true;
        }

        if (why.Kind == FailureKind.Interrupted)
        {
            log.ExperimentPaused(Id, why.Reason);
            _waiting.Paused(why.Reason);
            return false;
        }

        log.ExperimentGivenUp(Id, why.Reason);
        await LastCommits();
        await Abandon();
        await Experiment.Stopped(why);
        return false;
    }

    // A gossip round without its dropped nodes restarts, since the mixing weights of the others change.
    private async Task<bool> Settle(CommittedRun run, IReadOnlyCollection<BlockResult> results, ClientResult[] dropped)
    {
        var isRetried = run.Experiment.Setup.IsGossip && dropped.Length > 0;
        if (isRetried)
            run.LeaveOut(dropped);
        var replies = isRetried ? run.Participants().Length : results.Sum(block => block.Results.Length);
        var needed = run.Needed();
        return replies >= needed ? isRetried || await Commit(run, results) : await Retry(run, replies, needed, dropped);
    }

    private async Task<bool> Retry(CommittedRun run, int replies, int needed, ClientResult[] dropped)
    {
        var reasons = string.Join(" ", dropped.Take(Shown).Select(client => $"Client {client.Client}: {client.Failure!.Reason}"));
        if (_waiting.TooFew(run.NextRound, replies, needed, reasons))
            log.RoundHasTooFew(Id, run.NextRound, replies, needed, reasons);
        run.LeaveOutNobody();
        await Task.Delay(_pause, silo.Time);
        return true;
    }

    private async Task<bool> Commit(CommittedRun run, IReadOnlyCollection<BlockResult> results, SumEnd? secure = null)
    {
        _waiting.Over();
        var id = Id;
        var commits = _commits ??= new(silo.Store, id, run.MayGather, silo.Time, commit => Committed(id, commit));
        if (!await IsAhead(run, commits.Room()))
            return true;
        var (commit, state) = await Task.Run(() => run.Finish(results, secure));
        commits.Add(commit, state);
        var areViewsDue = _views.AreDue(run);
        if ((!run.MayTrail || run.IsOver || areViewsDue) && await IsAhead(run, commits.Flush()) && areViewsDue)
            await _views.Make(run);
        return true;
    }

    // Whether the run in memory is still the one to go on with. After a failed commit, or another process's, it is loaded anew.
    private async Task<bool> IsAhead(CommittedRun run, Task<bool>? writing)
    {
        if (writing is not null && (await Task.WhenAny(writing) is { IsCompletedSuccessfully: false } || !await writing))
        {
            _run = null;
            await writing;
        }

        return _run == run;
    }

    // However they end: what follows starts from what is stored.
    private async Task LastCommits()
    {
        if (_commits is { } commits)
            await Task.WhenAny(commits.Flush());
    }

    private void Committed(string id, Commit commit)
    {
        silo.Instruments.Committed(id, commit);
        var round = commit.Record;
        foreach (var (client, reason) in commit.Dropped)
            log.ClientDropped(id, round.Round, client, reason);
        log.RoundDone(id, round.Round, round.Participants, commit.Dropped.Count, round.WallSeconds);
    }
}

/// <summary>
/// Coordinates the rounds of an experiment: it holds the server state, broadcasts the model, aggregates updates and commits each round. The
/// grain key is the experiment ID.
/// </summary>
[Alias("starling.IAggregatorGrain")]
internal interface IAggregatorGrain : IGrainWithStringKey
{
    /// <summary>
    /// Starts the next round, or publishes the run after the last round, unless that is already in progress. Also retries lost blocks.
    /// </summary>
    [Alias("GoOn")]
    Task GoOn();

    /// <summary>Describes what the experiment is waiting for and until when. Empty if it is not waiting.</summary>
    [Alias("Waiting")]
    Task<string> Waiting();

    [Alias("Abandon")]
    Task Abandon();

    [Alias("Completed")]
    [OneWay]
    Task Completed(BlockResult result);

    /// <summary>Receives the result of a client that was dispatched individually rather than in a block.</summary>
    [Alias("Finished")]
    [OneWay]
    Task Finished(ClientResult result);
}
