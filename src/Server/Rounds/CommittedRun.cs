using System.Diagnostics;

namespace Starling.Server.Rounds;

/// <summary>An experiment's rounds and current state. The last rounds may still wait for their commit. Not thread-safe.</summary>
internal sealed class CommittedRun
{
    private readonly ExperimentStore _store;
    private readonly IRoundState _state;
    private readonly RoundEvaluation _evaluation;
    private readonly RoundClock? _clock;
    private readonly Dictionary<int, int> _lastRounds = [];
    private readonly SortedDictionary<int, string> _leftOut = [];
    private long _lap = Stopwatch.GetTimestamp();

    private CommittedRun(LoadedExperiment experiment, ExperimentStore store, ReplyFiles replyFiles)
    {
        (Experiment, _store) = (experiment, store);
        var setup = experiment.Setup;
        _evaluation = new(setup, new Workers(Environment.ProcessorCount, setup.Architecture, setup.Data.Train));
        _clock = RoundClock.Of(setup);
        _state = setup.IsGossip ? new GossipState(experiment, store)
            : setup.Time is { TakesAll: false } ? new ScheduledState(experiment, store, replyFiles)
            : new FederatedState(experiment, store, replyFiles);
    }

    public LoadedExperiment Experiment { get; }

    /// <summary>The finished rounds.</summary>
    public List<Commit> Commits { get; } = [];

    /// <summary>The next round, 1-based.</summary>
    public int NextRound { get; private set; } = 1;

    /// <summary>Whether all rounds are finished.</summary>
    public bool IsOver => Commits.Count > 0 && _evaluation.IsLast(Commits[^1].Record);

    /// <summary>Whether a round may start before the last is committed: no external client is told that its update counts.</summary>
    public bool MayTrail => _state is FederatedState && !Experiment.Setup.HasExternalClients;

    /// <summary>
    /// Whether several rounds may wait for their commit. Not where clients have states: of those, too few are kept to go back further.
    /// </summary>
    public bool MayGather => MayTrail && !Experiment.Setup.Federated.KeepsClientState && !Experiment.IsLarge && _store.AddsTogether;

    public IModels Models => _state.Models;

    /// <summary>
    /// Whether pictures can be made of the rounds so far: updates are few enough, and <see cref="Models"/> are those after the last round.
    /// External nodes send theirs for evaluations alone.
    /// </summary>
    public bool IsDrawable => Commits.Sum(commit => (long)commit.Participants.Length) <= EventsFile.MaxDrawn
        && (Experiment.Setup is not { IsGossip: true, HasExternalClients: true }
            || RoundEvaluation.IsKept(Experiment.Setup.Experiment, Commits[^1].Record));

    /// <summary>The state where rounds follow from simulated time; else null.</summary>
    public ScheduledState? Scheduled => _state as ScheduledState;

    /// <summary>Loads an experiment after its newest round with intact states; later commits are deleted.</summary>
    /// <param name="damaged">Called for each damaged state.</param>
    public static CommittedRun Load(
        LoadedExperiment experiment, ExperimentStore store, ReplyFiles replyFiles, Action<StorageException> damaged)
    {
        for (var last = store.RoundsDone(experiment.Id); ; last--)
        {
            try
            {
                var run = new CommittedRun(experiment, store, replyFiles);
                run.Replay(last);
                return run;
            }
            catch (StorageException e) when (last > 0)
            {
                if (Beyond(store, experiment.Id, last) is > 0 and var newest)
                {
                    last = newest + 1;
                    continue;
                }

                damaged(e);
                last = store.LoadableBefore(experiment.Id, last) + 1;
                store.Forget(experiment.Id, last - 1);
            }
        }
    }

    /// <summary>Deletes the commit of a round with a damaged state, and those after it; this object must not be used afterwards.</summary>
    /// <returns>False if another process has committed further rounds meanwhile; then nothing is deleted.</returns>
    public bool RollBack(int round)
    {
        if (Beyond(_store, Experiment.Id, Commits.Count) > 0)
            return false;

        // In scheduled rounds, the state of a dispatch counts from the round on that added its update.
        var addedIn = Commits.FindIndex(commit => commit.Updates?.Any(update => update.Version + 1 == round) == true) + 1;
        _store.Forget(Experiment.Id, Math.Max(round, addedIn) - 1);
        return true;
    }

    /// <summary>Who takes part in the next round, with the states that they start from.</summary>
    public Participant[] Participants() =>
        [.. Asked.Except(_leftOut.Keys).Select(client => new Participant(client, _lastRounds.GetValueOrDefault(client)))];

    /// <summary>Who was left out of the next round, ascending.</summary>
    public int[] LeftOut => [.. _leftOut.Keys];

    private int[] Asked => Experiment.Setup.Participation.Participants(NextRound);

    /// <summary>Retries the next round without some clients.</summary>
    public void LeaveOut(IEnumerable<ClientResult> failures)
    {
        foreach (var failure in failures)
            _leftOut[failure.Client] = failure.Failure!.Reason;
    }

    /// <summary>Retries the next round with all clients.</summary>
    public void LeaveOutNobody() => _leftOut.Clear();

    /// <summary>The number of replies that the next round needs.</summary>
    public int Needed()
    {
        var experiment = Experiment.Setup.Experiment;
        return Experiment.Setup.NeedsFullParticipation ? Asked.Length : Math.Min(experiment.Federation.MinClients, Asked.Length);
    }

    /// <summary>The next round's orders, one per block that has participants, without the broadcast.</summary>
    public BlockOrder[] Orders(RoundAddress at, IEnumerable<Participant> participants)
    {
        var (blocks, deadline) = (new Blocks(Experiment.Setup.Clients), Experiment.Setup.Experiment.Federation.RoundDeadlineSeconds);
        return
        [
            .. participants.GroupBy(who => blocks.Of(who.Client))
                .Select(block => new BlockOrder(at, block.Key, [.. block], null, IsEvaluationDue, deadline, LeftOut)),
        ];
    }

    /// <summary>The broadcast to the participants; null with nodes.</summary>
    public BroadcastMessage? Open(IEnumerable<Participant> participants) =>
        _state.Open(NextRound, [.. participants.Select(who => who.Client)]);

    /// <summary>Whether the parameters are evaluated after the next round.</summary>
    public bool IsEvaluationDue => RoundEvaluation.IsDue(Experiment.Setup.Experiment, NextRound);

    /// <summary>Ends and evaluates the next round, in memory.</summary>
    /// <param name="results">One per block that had participants.</param>
    /// <param name="secure">The secure sum of its external clients; null where there was none.</param>
    /// <returns>What is to be committed: the round, and the server's state after it where there is one.</returns>
    public (Commit Commit, WireBuffer? State) Finish(IReadOnlyCollection<BlockResult> results, SumEnd? secure = null)
    {
        var round = NextRound;
        var replies = results.SelectMany(block => block.Results).OrderBy(result => result.Client).ToArray();
        var outcome = _state.Close(
            round, [.. replies.Select(reply => new RoundReply(reply.Client, reply.BytesUp, reply.BytesDown, reply.Digest, reply.Lengths))],
            results);
        if (replies.Any(reply => reply.ErrorNorm is not null))
            outcome = outcome with { Reports = Array.ConvertAll(replies, ReportOf) };
        outcome = secure?.Counted(outcome) ?? outcome;
        outcome = _clock?.Timed(outcome) ?? outcome;
        LeaveOut(results.SelectMany(block => block.Failures));
        var dropped = _leftOut.Select(client => new DroppedClient(client.Key, client.Value)).ToArray();
        var isMixed = Commits is [.., { MixedKernels: true } or { IsOfFirstKernels: true }]
            || Array.Exists(replies, reply => reply.IsForeign);
        Advance(round, outcome.Participants, Scheduled is null ? null : outcome.Timing!.Updates);
        Commits.Add(Evaluated(round, outcome, dropped, isMixed));
        return (Commits[^1], _state.Encode());
    }

    private Commit Evaluated(int round, RoundOutcome outcome, DroppedClient[] dropped, bool isMixed)
    {
        var (record, details) = _evaluation.Record(round, outcome, _state.Models);
        var (begin, now) = (_lap, Stopwatch.GetTimestamp());
        _lap = now;
        record = record with { WallSeconds = Stopwatch.GetElapsedTime(begin, now).TotalSeconds - record.EvaluationSeconds };
        return new(
            record, outcome.Participants, outcome.BytesUp, outcome.BytesDown, dropped, isMixed, details,
            ReferenceEquals(outcome.Receivers, outcome.Participants) ? null : outcome.Receivers,
            Scheduled is null ? null : [.. outcome.Timing!.Updates], _clock is null ? null : outcome.Lengths)
        {
            Unsummed = outcome.Secure?.Unsummed.Select(one => new UnsummedClient(one.Client, one.BytesUp)).ToArray(),
        };
    }

    private static Dictionary<string, ClientReport>? ReportOf(ClientResult reply) =>
        reply.ErrorNorm is { } norm ? new() { [ExtraColumns.ErrorNorm.Name] = new([norm], IsRow: false) } : null;

    // The newest committed round if it is later, else 0. Another process that went on has pruned old states; they are not damaged.
    private static int Beyond(ExperimentStore store, string id, int round) =>
        store.RoundsDone(id) is var newest && newest > round ? newest : 0;

    private void Replay(int last)
    {
        _state.Load(last, _lastRounds);
        for (var round = 1; round <= last; round++)
        {
            var commit = _store.Commit(Experiment.Id, round)
                ?? throw new StorageException(new(Experiment.Id, Table.Commit, 0, round), "it is missing");
            Advance(round, commit.Participants, commit.Updates);
            _clock?.Timed(commit.ToOutcome());
            Commits.Add(commit);
        }
    }

    // A client's state is that after the round for which it was dispatched.
    private void Advance(int round, int[] participants, IReadOnlyList<Arrival>? updates)
    {
        NextRound = round + 1;
        _leftOut.Clear();
        for (var i = 0; i < participants.Length; i++)
            _lastRounds[participants[i]] = updates is null ? round : updates[i].Version + 1;
    }
}

/// <summary>The server's half of a round: the broadcast, and the update from the replies. Not thread-safe.</summary>
internal interface IRoundState
{
    /// <summary>The parameters after the last round.</summary>
    IModels Models { get; }

    /// <summary>Loads the state after a committed round.</summary>
    /// <param name="round">The round, 0 for the start.</param>
    /// <param name="lastRounds">The last round that each participant so far has taken part in.</param>
    void Load(int round, IReadOnlyDictionary<int, int> lastRounds);

    /// <summary>What participants are sent; null with nodes. May be asked again.</summary>
    BroadcastMessage? Open(int round, int[] participants);

    /// <summary>Ends a round in memory.</summary>
    /// <param name="replies">Ascending by client.</param>
    /// <param name="results">One per block that had participants, with the sums of uploads or the nodes' parameters.</param>
    RoundOutcome Close(int round, RoundReply[] replies, IReadOnlyCollection<BlockResult> results);

    /// <summary>The server's state, to be stored with the round; null where it has none.</summary>
    WireBuffer? Encode();
}
