using System.Diagnostics;

namespace Starling.Server.Rounds;

/// <summary>An experiment's engine and its finished rounds. The last rounds may still wait for their commit. Not thread-safe.</summary>
internal sealed class CommittedRun
{
    private readonly ExperimentStore _store;
    private readonly RoundEvaluation _evaluation;
    private readonly SiteEvaluator _sites;
    private SiteResult[]? _siteResults;
    private double _siteSeconds;
    private int _roundsRun;
    private long _lap = Stopwatch.GetTimestamp();

    private CommittedRun(LoadedExperiment experiment, AggregatorContext context, int roundsDone)
    {
        (Experiment, _store, _roundsRun) = (experiment, context.Silo.Store, roundsDone);
        var threads = Math.Min(experiment.MaxThreads, Environment.ProcessorCount);
        var workers = new Workers(threads, Setup.Architecture, Setup.Data.Train) { Cancellation = experiment.Unloaded };
        (_evaluation, Outputs) = (new(Setup, workers), new(Setup, _store, experiment.Id));
        if (RoundEngine.IsAsynchronous(Setup))
        {
            var clients = new AsynchronousExecutor(experiment, context, roundsDone);
            (Executor, Engine) = (clients, new AsynchronousEngine(Setup, workers, clients));
        }
        else
        {
            Executor = new SynchronousExecutor(experiment, context);
            Engine = new SynchronousEngine(Setup, workers, Executor);
        }

        _sites = new(experiment, context, Executor);
        SiteMeans = new(Setup);
    }

    public LoadedExperiment Experiment { get; }

    public RoundEngine Engine { get; }

    public ClusterExecutor Executor { get; }

    public RoundOutputs Outputs { get; }

    public SiteMeans SiteMeans { get; }

    /// <summary>The finished rounds.</summary>
    public List<Commit> Commits { get; } = [];

    /// <summary>The next round, 1-based.</summary>
    public int NextRound => Commits.Count + 1;

    /// <summary>Whether all rounds are finished.</summary>
    public bool IsOver => Commits.Count > 0 && _evaluation.IsLast(Commits[^1].Record);

    /// <summary>Whether the engine is in the state after the last of <see cref="Commits"/>. A failure may leave it elsewhere.</summary>
    public bool IsConsistent => Engine.IsConsistent && _roundsRun == Commits.Count;

    /// <summary>Whether a round may start before the previous one is committed. No external client may rely on that round.</summary>
    public bool MayTrail => Setup is { IsGossip: false, HasExternalClients: false } && !RoundEngine.IsAsynchronous(Setup);

    /// <summary>Whether several rounds may wait for their commit. Too few client states are kept to repeat that many rounds.</summary>
    public bool MayGather => MayTrail && !Setup.Federated.KeepsClientState && !Experiment.IsLarge && _store.AddsTogether;

    /// <summary>
    /// Whether the dashboard's views can be created now: there are few enough updates, and the models are those after the last round.
    /// External nodes send theirs only for evaluations.
    /// </summary>
    public bool IsDrawable => Commits.Sum(commit => (long)commit.Participants.Length) <= EventsFile.MaxDrawn
        && (Setup is not { IsGossip: true, HasExternalClients: true } || RoundEvaluation.IsKept(Setup.Experiment, Commits[^1].Record));

    private RunSetup Setup => Experiment.Setup;

    /// <summary>Loads an experiment after its newest round with intact states, and deletes later commits.</summary>
    public static CommittedRun Load(LoadedExperiment experiment, AggregatorContext context)
    {
        var store = context.Silo.Store;
        for (var last = store.RoundsDone(experiment.Id); ; last--)
        {
            try
            {
                var run = new CommittedRun(experiment, context, last);
                run.Restore(last);
                return run;
            }
            catch (StorageException e) when (last > 0)
            {
                // If another process has continued the experiment, it has pruned the old states. They are not damaged.
                if (store.RoundsDone(experiment.Id) is var newest && newest > last)
                {
                    last = newest + 1;
                    continue;
                }

                context.Log.RowDamaged(e, experiment.Id);
                last = store.LoadableBefore(experiment.Id, last) + 1;
                store.Forget(experiment.Id, last - 1);
            }
        }
    }

    /// <summary>Loads the same rounds into another engine, without changing the store. They must all be committed.</summary>
    public CommittedRun LoadCopy(AggregatorContext context)
    {
        var copy = new CommittedRun(Experiment, context, Commits.Count);
        copy.Restore(Commits.Count);
        return copy;
    }

    /// <summary>Deletes the commit of a round with a damaged record, and all later ones. Do not use this object afterwards.</summary>
    /// <returns>False if another process has committed further rounds in the meantime. Nothing is deleted then.</returns>
    public bool RollBack(int round)
    {
        if (_store.RoundsDone(Experiment.Id) > Commits.Count)
            return false;

        // An asynchronous client's state counts from the round that aggregated its update.
        var aggregatedIn = Commits.FindIndex(commit => commit.Updates?.Any(update => update.Version + 1 == round) == true) + 1;
        _store.Forget(Experiment.Id, _store.LoadableBefore(Experiment.Id, Math.Max(round, aggregatedIn)));
        return true;
    }

    /// <summary>Runs the next round in memory, and lets external clients evaluate it. Call <see cref="Finish"/> next.</summary>
    public async Task<RoundOutcome> Run(CancellationToken cancellation)
    {
        // Streams release the previous broadcast at different times. Collect it now, or several large models would accumulate.
        if (Experiment.IsLarge && Setup.HasExternalClients)
            GC.Collect();
        var outcome = await Engine.RunAsync(NextRound, cancellation);
        _roundsRun++;
        var trained = Stopwatch.GetTimestamp();
        _siteResults = await _sites.Evaluate(NextRound, Engine, cancellation);
        _siteSeconds = Stopwatch.GetElapsedTime(trained).TotalSeconds;
        return outcome;
    }

    /// <summary>Evaluates the round that was just run, and stores its outputs.</summary>
    /// <returns>What to commit: the round, and the server state after it if there is one.</returns>
    public (Commit Commit, WireBuffer? State) Finish(RoundOutcome outcome)
    {
        var (record, details) = _evaluation.Record(NextRound, outcome, Engine.Models);
        if (_siteResults is not null)
            record = SiteMeans.AddTo(record, _siteResults) with { EvaluationSeconds = record.EvaluationSeconds + _siteSeconds };
        Outputs.Store(NextRound, outcome, Engine);
        (var begin, _lap) = (_lap, Stopwatch.GetTimestamp());
        record = record with { WallSeconds = Stopwatch.GetElapsedTime(begin, _lap).TotalSeconds - record.EvaluationSeconds };
        var isMixed = outcome.HasOtherKernels || Commits is [.., { MixedKernels: true } or { IsOfFirstKernels: true }];

        // Other silos record a mismatch in the store. Reading it in every round would slow small experiments down.
        if (_evaluation.IsLast(record))
            isMixed |= _store.HasOtherKernels(Experiment.Id);
        Commits.Add(Commit.From(Setup, record, details, outcome, isMixed) with { Evaluations = _siteResults });
        return (Commits[^1], Engine.Encode());
    }

    private void Restore(int last)
    {
        if (last == 0)
            return;
        var state = Setup.IsGossip ? null : _store.Server(Experiment.Id, last);
        for (var round = 1; round <= last; round++)
        {
            Commits.Add(_store.Commit(Experiment.Id, round)
                ?? throw new StorageException(new(Experiment.Id, Table.Commit, 0, round), "it is missing"));
            Executor.Restore(Commits[^1]);
            SiteMeans.AddColumns(Commits[^1].Evaluations);
        }

        Engine.Restore(state, Commits.Select(commit => commit.ToOutcome()));
    }
}
