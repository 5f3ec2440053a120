namespace Starling.Server.Rounds;

/// <summary>
/// Commits the rounds of a loaded run, either continuously or in groups. Its tasks return false if another process has committed one of the
/// rounds first. Use it only within the aggregator's turns.
/// </summary>
internal sealed class RunCommits
{
    private readonly CommitWriter? _writer;
    private readonly DeferredCommits? _deferred;
    private readonly CommitMode _mode;

    /// <param name="committed">Called for each round once it is committed, on any thread.</param>
    public RunCommits(CommittedRun run, AggregatorContext context, Action<Commit> committed)
    {
        _mode = run.Executor.Mode;
        if (_mode == CommitMode.Deferred)
        {
            _deferred = new(run.Experiment, run.Executor, context, committed);
            return;
        }

        _writer = new(context.Silo.Store, context.Id, _mode == CommitMode.Gathered, context.Silo.Time, committed)
        {
            IsDurable = run.Experiment.Setup.HasExternalClients,
        };
    }

    public bool IsDeferred => _deferred is not null;

    /// <summary>
    /// The first round of which a crash left no record, or 0. Every round is committed until the run has passed that crash, so that another
    /// one repeats only its own round.
    /// </summary>
    public int LostRound { get; init; }

    // How many rounds after LostRound the crash may really have happened.
    private int UnrecordedRounds => _mode switch
    {
        CommitMode.Gathered => CommitWriter.MostWaiting,
        CommitMode.Trailing => 1,
        _ => 0,
    };

    /// <summary>Waits until another round may be added.</summary>
    public Task<bool> WaitForRoom() => _writer?.Room() ?? Task.FromResult(true);

    /// <summary>Adds a finished round, and waits until the next one may start.</summary>
    /// <param name="state">The server's state after it, which is recycled; null without a server.</param>
    /// <param name="mustBeVisible">Whether to wait until the API shows the round.</param>
    public async Task<bool> Add(Commit round, WireBuffer? state, bool isLast, bool mustBeVisible)
    {
        var isRecovering = LostRound > 0 && round.Record.Round <= LostRound + UnrecordedRounds;
        bool mustFlush;
        if (_deferred is not null)
        {
            var isDue = await Task.Run(() => _deferred.Add(round, state));
            mustFlush = (isDue || isRecovering) && !isLast;
        }
        else
        {
            _writer!.Add(round, state);
            mustFlush = _mode == CommitMode.Waiting || isLast || mustBeVisible || isRecovering;
        }

        return !mustFlush || await Flush();
    }

    /// <summary>Waits until all rounds are committed.</summary>
    public Task<bool> Flush() => _deferred?.Flush() ?? _writer!.Flush();

    /// <inheritdoc cref="DeferredCommits.FlushPublished"/>
    public Task<bool> FlushPublished() => _deferred?.FlushPublished() ?? _writer!.Flush();

    /// <summary>Drops the deferred rounds. Their commit would delete the states that a rollback needs.</summary>
    public void DiscardDeferred() => _deferred?.Discard();

    /// <summary>Commits what can be committed before the run is loaded again. The rest is recomputed.</summary>
    /// <exception cref="Exception">Storage is unavailable. Deferred rounds are minutes of work, so they are kept for a retry.</exception>
    public async Task Close()
    {
        var flushed = await Task.WhenAny(Flush());
        if (IsDeferred && flushed.Exception?.InnerException is { } failure && StorageException.IsUnavailable(failure))
            await flushed;
        _deferred?.Discard();
    }
}
