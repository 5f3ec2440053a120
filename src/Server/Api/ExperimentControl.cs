using System.Runtime.CompilerServices;
using Starling.Protos.V1;

namespace Starling.Server.Api;

/// <summary>The control API of experiments, shared by gRPC and HTTP.</summary>
/// <param name="lifetime">Ends <see cref="Watch"/> when the server stops.</param>
internal sealed class ExperimentControl(
    ExperimentStore store, FileChunks files, IGrainFactory grains, TimeProvider time, IHostApplicationLifetime lifetime,
    ClusterHealth health, ILogger<ExperimentControl> log)
{
    private const string SiloAway = "The silo that runs this experiment is not responding.";
    private const string StorageAway = "Storage is unavailable; the experiment will resume when storage is available again.";
    private static readonly TimeSpan _interval = TimeSpan.FromMilliseconds(200);

    // Proxies end a stream that is silent for a minute.
    private static readonly TimeSpan _silence = TimeSpan.FromSeconds(15);

    // Timeout of asking an aggregator what it waits for.
    private static readonly TimeSpan _patience = TimeSpan.FromSeconds(2);

    // It never changes, and the order of a list should not cost what its experiments do.
    private readonly ConcurrentDictionary<string, DateTimeOffset> _submitted = new();

    /// <summary>The ids of all experiments, in the order in which they were submitted.</summary>
    public Task<string[]> Ids() => Query(() => store.All()
        .OrderBy(id => _submitted.GetOrAdd(id, id => SubmissionOf(id)?.SubmittedAt ?? DateTimeOffset.UnixEpoch))
        .ThenBy(id => id, StringComparer.Ordinal).ToArray());

    /// <summary>Experiments in the order in which they were submitted.</summary>
    /// <param name="after">Id of the one before the first; empty: from the first one on.</param>
    /// <param name="count">At most so many, at least 1.</param>
    /// <exception cref="InputException">There is none of this id, or the number is below 1.</exception>
    public async Task<IReadOnlyList<ExperimentInfo>> List(string after = "", int count = int.MaxValue)
    {
        if (count < 1)
            throw new InputException($"Cannot list {count} experiments; the limit must be an integer >= 1.");
        var ids = await Ids();
        var first = after == "" ? 0 : Array.IndexOf(ids, after) + 1;
        return after == "" || first > 0
            ? await List(ids.Skip(first).Take(count))
            : throw new InputException(
                $"Cannot continue the list after experiment {after}, which does not exist; request the first page again.");
    }

    /// <summary>The experiments of these ids, but for those that are not there.</summary>
    public async Task<IReadOnlyList<ExperimentInfo>> List(IEnumerable<string> ids)
    {
        var found = await Query(() => ids.Select(Find).OfType<ExperimentInfo>().ToArray());
        return await Task.WhenAll(found.Select(WithWaiting));
    }

    /// <summary>One experiment.</summary>
    /// <exception cref="ApiProblem">There is no such experiment.</exception>
    public async Task<ExperimentInfo> Get(string id) => await WithWaiting(await Stored(id));

    /// <summary>Cancels an active experiment.</summary>
    /// <exception cref="ApiProblem">There is no such experiment, or it is over.</exception>
    public async Task<ExperimentInfo> Cancel(string id, Caller? caller = null)
    {
        await Stored(id);
        if (!await Grain(id).Cancel())
            throw await Reject(id, "only a queued or running experiment can be cancelled");
        log.CancelledBy(id, caller?.Token ?? "none");
        return await Get(id);
    }

    /// <summary>Resumes a cancelled or failed experiment from its last committed round.</summary>
    /// <exception cref="ApiProblem">There is no such experiment, or it is neither cancelled nor failed.</exception>
    public async Task<ExperimentInfo> Resume(string id)
    {
        await Stored(id);
        return await Grain(id).Resume() ? await Get(id) : throw await Reject(id, "only a cancelled or failed experiment can be resumed");
    }

    /// <summary>
    /// Streams the experiment first, last, when its status changes and after 15 silent seconds, and each round once it has ended.
    /// </summary>
    /// <param name="id">The experiment's id.</param>
    /// <param name="from">First round wanted, 1-based; 0 is the first too.</param>
    /// <exception cref="OperationCanceledException">The caller has disconnected, or the server stops.</exception>
    public async IAsyncEnumerable<WatchEvent> Watch(string id, int from, [EnumeratorCancellation] CancellationToken cancellation)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, lifetime.ApplicationStopping);
        var info = await Stored(id);
        ExperimentStatus? told = null;
        var spoken = time.GetTimestamp();
        for (var next = Math.Max(from, 1); ; await Task.Delay(_interval, time, either.Token))
        {
            // Read the status before the rounds, so that no round of a finished experiment is missed.
            (info, var isAway) = await Try(() => Get(id), info);
            if (isAway)
                info = info with { Status = info.Status with { Message = health.LacksDatabase ? health.Text : StorageAway } };
            if (info.Status != told || time.GetElapsedTime(spoken) > _silence)
            {
                yield return new() { Experiment = info.ToProto() };
                spoken = time.GetTimestamp();
            }

            told = info.Status;
            while (!isAway)
            {
                (var round, isAway) = await Try(() => Query(() => store.FinishedRound(id, next)), null);
                if (round is null)
                    break;
                yield return new() { Round = round.ToProto() };
                (next, told, spoken) = (next + 1, null, time.GetTimestamp());
            }

            if (isAway || info.Status.IsActive)
                continue;
            if (told is null)
                yield return new() { Experiment = (await Get(id)).ToProto() };
            yield break;
        }
    }

    /// <summary>The finished rounds.</summary>
    /// <param name="id">The experiment's id.</param>
    /// <param name="from">First round wanted, 1-based; 0 is the first too.</param>
    /// <param name="count">At most so many.</param>
    public async Task<IReadOnlyList<Commit>> Rounds(string id, int from, int count)
    {
        await Stored(id);
        return await Task.Run(() => RoundsFrom(id, Math.Max(from, 1)).Take(count).ToArray());
    }

    /// <summary>What there is of an experiment beside its curves before it is complete; null in its first seconds.</summary>
    public Task<RunDetails?> Details(string id) => Task.Run(() => store.Details(ExperimentId.Require(id)));

    /// <summary>The files of a complete run.</summary>
    /// <exception cref="ApiProblem">There is no such experiment, or it is not complete.</exception>
    public async Task<IReadOnlyList<StoredFile>> Files(string id)
    {
        var info = await Stored(id);
        var remedy = info.Status.IsActive
            ? "wait until it has ended, or cancel it to fetch its last committed round"
            : "to get the files of an incomplete run, use the current `starling fetch`, or set allow_incomplete in the request";
        return info.Status.Phase == ExperimentPhase.Complete && await Task.Run(() => store.RunFiles(id)) is { } found
            ? found
            : throw await Reject(id, remedy);
    }

    /// <summary>The content of a file of a complete run, piece by piece, each at most 1 MiB.</summary>
    /// <param name="id">The experiment's id.</param>
    /// <param name="number">The file's number in <see cref="Files"/>.</param>
    public async IAsyncEnumerable<byte[]> Read(string id, int number)
    {
        using var pieces = files.Read(id, Table.RunFile, number).GetEnumerator();
        while (await Task.Run(pieces.MoveNext))
            yield return pieces.Current;
    }

    private IExperimentGrain Grain(string id) => grains.GetGrain<IExperimentGrain>(id);

    private IEnumerable<Commit> RoundsFrom(string id, int round)
    {
        for (; store.FinishedRound(id, round) is { } commit; round++)
            yield return commit;
    }

    // Without asking its grain what it waits for.
    private Task<ExperimentInfo> Stored(string id) =>
        Query(() => Find(ExperimentId.Require(id)) ?? throw ApiProblem.ForUnknownExperiment(id));

    // Reads from storage, or returns the alternative while storage is unavailable.
    private static async Task<(T Value, bool IsAway)> Try<T>(Func<Task<T>> read, T otherwise)
    {
        try
        {
            return (await read(), false);
        }
        catch (Exception e) when (e is ApiProblem { Kind: ProblemKind.Unavailable } || StorageException.IsUnavailable(e))
        {
            return (otherwise, true);
        }
    }

    // A query to an unreachable database hangs for half a minute, and holds a thread meanwhile.
    private async Task<T> Query<T>(Func<T> read)
    {
        for (Task<T>? reading = null; !health.LacksDatabase;)
        {
            reading ??= Task.Run(read);
            await ((Task)reading).WaitAsync(_interval, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (reading.IsCompleted)
                return await reading;
        }

        throw new ApiProblem(ProblemKind.Unavailable, $"{health.Text} Try another silo, or try again later.");
    }

    // A fault of the cluster explains more than its consequences do, and the aggregator may be out of reach.
    private async Task<ExperimentInfo> WithWaiting(ExperimentInfo info)
    {
        if (!info.Status.IsActive)
            return info;
        var waiting = health.Faults.Count > 0 ? "" : await Waiting(info);
        string[] parts = [health.Text, waiting, info.Status.Message];
        return info with { Status = info.Status with { Message = string.Join(' ', parts.Where(part => part != "").Distinct()) } };
    }

    private async Task<string> Waiting(ExperimentInfo info)
    {
        try
        {
            var text = await grains.GetGrain<IAggregatorGrain>(info.Id).Waiting().WaitAsync(_patience, time);
            if (!Messaging.Waiting.IsForClients(text))
                return text;
            var reasons = await Task.Run(() => new MissingSites(store, grains).Explain(info)).WaitAsync(_patience, time);
            return string.Join(' ', [text, .. reasons]);
        }
        catch (Exception e) when (e is OrleansException or TimeoutException)
        {
            return SiloAway;
        }
    }

    private ExperimentInfo? Find(string id)
    {
        if (SubmissionOf(id) is not { } submission)
            return null;
        var status = store.Status(id);
        if (submission is { Program: not null, ExternalClients: > 0 } && store.DescribeOtherCode(id) is [var note])
        {
            submission = submission with { Notes = [.. submission.Notes, note] };
            status = status with { Message = $"{status.Message} {note}".Trim() };
        }

        var done = status.IsActive ? store.RoundsFinished(id) : store.RoundsDone(id);
        try
        {
            var isMixed = done > 0 && store.FinishedRound(id, done)?.MixedKernels == true;
            return AddSiloWarnings(AddKernelNote(new(id, submission, status, done, isMixed)));
        }
        catch (Exception e) when (e is StorageException or NewerVersionException)
        {
            return new(id, submission, status.Message == "" ? status with { Message = e.Message } : status, done, false);
        }
    }

    // The last commit of a complete experiment is final, whichever silo loads the experiment afterwards.
    private ExperimentInfo AddKernelNote(ExperimentInfo info)
    {
        var isComplete = info.Status.Phase == ExperimentPhase.Complete;
        if ((isComplete && !info.MixedKernels) || store.DescribeOtherKernels(info.Id, info.Submission) is not { } note)
            return info;
        return info with
        {
            MixedKernels = true,
            Submission = info.Submission with { Notes = [.. info.Submission.Notes, note] },
            Status = isComplete ? info.Status with { Message = $"{info.Status.Message} {note}".TrimStart() } : info.Status,
        };
    }

    // They are not part of the stored status, which external clients receive. The message of an active experiment says why it waits.
    private ExperimentInfo AddSiloWarnings(ExperimentInfo info)
    {
        var warnings = SiloComparison.ReadInputs(store, info.Id, info.Submission).Warnings;
        if (warnings.Count == 0)
            return info;
        var message = string.Join(' ', [info.Status.Message, .. warnings]).TrimStart();
        return info with
        {
            Submission = info.Submission with { Notes = [.. info.Submission.Notes, .. warnings] },
            Status = info.Status.IsActive ? info.Status : info.Status with { Message = message },
        };
    }

    // List damaged experiments, too, and those of newer versions.
    private Submission? SubmissionOf(string id)
    {
        try
        {
            return store.Submission(id);
        }
        catch (Exception e) when (e is StorageException or NewerVersionException)
        {
            return new("", id, 0, DateTimeOffset.UnixEpoch, []);
        }
    }

    private async Task<ApiProblem> Reject(string id, string rule) => new(
        ProblemKind.Precondition,
        (await Stored(id)).Status is var status && status.IsNewer ? status.Message : $"Experiment {id} is {status.State}; {rule}.");
}

/// <summary>An experiment as shown to users.</summary>
/// <param name="RoundsDone">Finished rounds. With large states, the last of them may not be committed yet.</param>
/// <param name="MixedKernels">Whether clients or silos with different kernel signatures took part.</param>
internal sealed record ExperimentInfo(string Id, Submission Submission, ExperimentStatus Status, int RoundsDone, bool MixedKernels);
