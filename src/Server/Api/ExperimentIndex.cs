namespace Starling.Server.Api;

/// <summary>Reads experiments from storage as users see them. Lists read again only what can still change. Thread-safe.</summary>
internal sealed class ExperimentIndex(ExperimentStore store)
{
    private const int MaxCachedTextLength = 16_000;

    private readonly ConcurrentDictionary<string, DateTimeOffset> _submitted = new();
    private readonly ConcurrentDictionary<string, ExperimentInfo> _final = new();

    /// <summary>Returns the ids of all experiments in order of submission.</summary>
    public string[] ListIds()
    {
        var ids = store.All();
        foreach (var deleted in _submitted.Keys.Union(_final.Keys).Except(ids))
        {
            _submitted.TryRemove(deleted, out _);
            _final.TryRemove(deleted, out _);
        }

        return [.. ids.OrderBy(id => _submitted.GetOrAdd(id, ReadSubmissionTime)).ThenBy(id => id, StringComparer.Ordinal)];
    }

    /// <summary>Like <see cref="Find"/>, but from memory if the experiment has ended and cannot be resumed.</summary>
    public ExperimentInfo? FindListed(string id)
    {
        if (_final.TryGetValue(id, out var known))
            return known;
        var info = Find(id);
        var isFinal = info?.Status.Phase is ExperimentPhase.Complete or ExperimentPhase.Diverged;
        if (isFinal && info!.Submission.Text.Length <= MaxCachedTextLength)
            _final[id] = info;
        return info;
    }

    /// <summary>Reads an experiment, or returns null. The next list reads it again, too, and so shows the same damage.</summary>
    public ExperimentInfo? Find(string id)
    {
        _final.TryRemove(id, out _);
        if (store.SubmissionOrPlaceholder(id) is not { } submission)
            return null;
        var status = store.Status(id);
        if (submission is { ExternalClients: > 0 } and ({ Program: not null } or { Assemblies: not null })
            && store.DescribeOtherCode(id) is [var note])
        {
            submission = submission with { Notes = [.. submission.Notes, note] };
            status = status with { Message = $"{status.Message} {note}".Trim() };
        }

        var done = status.IsActive ? store.RoundsFinished(id) : store.RoundsDone(id);
        try
        {
            var isMixed = done > 0 && RecoverableRecord.Read(status.IsActive, () => store.FinishedRound(id, done))?.MixedKernels == true;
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
        return AddNotes(info with { MixedKernels = true }, [note], extendsMessage: isComplete);
    }

    // They are not part of the stored status, which external clients receive. The message of an active experiment says why it waits.
    private ExperimentInfo AddSiloWarnings(ExperimentInfo info)
    {
        string[] warnings =
        [
            .. RunFinding.ListTexts(SiloComparison.CompareBuilds(store, info.Id, info.Submission)),
            .. SiloComparison.ReadInputs(store, info.Id, info.Submission).Warnings,
        ];
        return warnings.Length == 0 ? info : AddNotes(info, warnings, extendsMessage: !info.Status.IsActive);
    }

    private static ExperimentInfo AddNotes(ExperimentInfo info, IReadOnlyList<string> notes, bool extendsMessage)
    {
        var message = string.Join(' ', [info.Status.Message, .. notes]).TrimStart();
        return info with
        {
            Submission = info.Submission with { Notes = [.. info.Submission.Notes, .. notes] },
            Status = extendsMessage ? info.Status with { Message = message } : info.Status,
        };
    }

    private DateTimeOffset ReadSubmissionTime(string id) => store.SubmissionOrPlaceholder(id)?.SubmittedAt ?? DateTimeOffset.UnixEpoch;
}

/// <summary>An experiment as shown to users.</summary>
/// <param name="RoundsDone">Finished rounds. With deferred commits, the last of them may not be committed yet.</param>
/// <param name="MixedKernels">Whether clients or silos with different kernel signatures took part.</param>
internal sealed record ExperimentInfo(string Id, Submission Submission, ExperimentStatus Status, int RoundsDone, bool MixedKernels)
{
    /// <summary>The names of its silos while it runs on a cluster, its home silo first. Empty if it has no silos of its own.</summary>
    public IReadOnlyList<string> Silos { get; init; } = [];
}
