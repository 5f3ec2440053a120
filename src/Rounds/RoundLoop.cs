namespace Starling.Rounds;

/// <summary>The main loop of a run. For each round it trains, evaluates, writes a checkpoint if one is due, and records.</summary>
internal sealed class RoundLoop
{
    private readonly RoundEvaluation _evaluation;
    private readonly Stopwatch _clock = new();
    private readonly Workers _workers;
    private readonly RunBudget.Share? _share;
    private readonly CoreBudget? _ownCores;
    private TimeSpan _lap;

    /// <param name="share">The run's share of a study's cores and memory, or null if it runs alone.</param>
    public RoundLoop(RunSetup setup, RunBudget.Share? share = null)
    {
        // The threads of lanes mostly wait for the GPU, so a study's cores do not limit them.
        if (setup.Architecture.Lanes is not null)
            share = null;
        var parallelism = setup.Experiment.Parallelism!.Value;
        var threads = share?.ReserveThreads() ?? MemoryEstimate.Of(setup).LimitThreads(parallelism);
        _share = share;
        _ownCores = share is null ? new(parallelism) : null;
        _workers = new(threads, setup.Architecture, setup.Data.Train);
        _evaluation = new RoundEvaluation(setup, _workers);
        Rounds = RoundEngine.InProcess(setup, _workers);
    }

    /// <summary>The state after the last round.</summary>
    public RoundEngine Rounds { get; }

    /// <summary>Whether the run has finished.</summary>
    public bool IsOver(IRoundLedger ledger) => ledger.Records.Count > 0 && _evaluation.IsLast(ledger.Records[^1]);

    /// <summary>Runs the remaining rounds.</summary>
    /// <param name="ledger">Stores the rounds. If training a round fails or is cancelled, the earlier ones are saved if possible.</param>
    /// <param name="cancellation">Checked before each local step.</param>
    public void Run(IRoundLedger ledger, Action<RoundRecord> finished, CancellationToken cancellation)
    {
        using var core = _ownCores?.Enter();
        _evaluation.Logged.RestoreNames(ledger.Records);
        _clock.Start();
        while (!IsOver(ledger))
        {
            if (_share is not null)
                _workers.GrowTo(_share.ReserveThreads());
            var record = RunRound(ledger, ledger.Records.Count + 1, cancellation);
            ledger.Record(record);
            finished(record);
        }
    }

    /// <inheritdoc cref="RoundEvaluation.RestoreEstimates" path="/summary"/>
    public RoundRecord RestoreEstimates(RoundRecord record)
    {
        using var core = _ownCores?.Enter();
        return _evaluation.RestoreEstimates(record, Rounds.Models);
    }

    /// <summary>Trains round 1, without evaluating or recording it.</summary>
    public RoundOutcome TrainFirstRound(CancellationToken cancellation)
    {
        using var core = _ownCores?.Enter();
        return Rounds.Run(1, cancellation);
    }

    /// <summary>Runs an action between two rounds without counting it in their wall time.</summary>
    public void Pause(Action work)
    {
        _clock.Stop();
        work();
        _clock.Start();
    }

    private RoundRecord RunRound(IRoundLedger ledger, int round, CancellationToken cancellation)
    {
        RoundOutcome outcome;
        try
        {
            cancellation.ThrowIfCancellationRequested();

            // An asynchronous engine can be saved only between two aggregations, so stopping within one would lose the unsaved rounds.
            var mustFinish = Rounds is AsynchronousEngine && ledger.HasUnsavedRounds;
            outcome = Rounds.Run(round, mustFinish ? CancellationToken.None : cancellation);
        }
        catch (Exception e) when (e is OperationCanceledException or DivergedException)
        {
            ledger.Interrupted(Rounds);
            throw;
        }
        catch (Exception) when (ledger.HasUnsavedRounds)
        {
            TrySave(ledger);
            throw;
        }

        var (record, details) = _evaluation.Record(round, outcome, Rounds.Models);
        ledger.Commit(Timed(record), details, outcome, Rounds, _evaluation.IsLast(record));
        record = Timed(record);
        _lap = _clock.Elapsed;
        return record;
    }

    private void TrySave(IRoundLedger ledger)
    {
        try
        {
            ledger.Interrupted(Rounds);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or StarlingException or OutOfMemoryException)
        {
            // The user needs the original error, and the previous checkpoint is still there.
        }
    }

    // With the time since the round before, up to now.
    private RoundRecord Timed(RoundRecord record) =>
        record with { WallSeconds = (_clock.Elapsed - _lap).TotalSeconds - record.EvaluationSeconds };
}

/// <summary>Stores the rounds of a run: on disk for a normal run, in memory for a verification.</summary>
internal interface IRoundLedger
{
    IReadOnlyList<RoundRecord> Records { get; }

    /// <summary>Whether rounds have finished since the last checkpoint.</summary>
    bool HasUnsavedRounds => false;

    /// <summary>Called after a round is committed in memory. Saves a checkpoint if one is due.</summary>
    /// <param name="record">The round's record. Its wall time is not final yet.</param>
    /// <param name="details">The round's row of <see cref="EvaluationFile"/>, or null.</param>
    /// <param name="last">Whether this is the last round.</param>
    void Commit(RoundRecord record, double[]? details, RoundOutcome outcome, RoundEngine rounds, bool last)
    {
    }

    /// <summary>Appends the round's final record.</summary>
    void Record(RoundRecord record);

    /// <summary>Called when the run stops early. Saves the last committed round.</summary>
    void Interrupted(RoundEngine rounds)
    {
    }
}
