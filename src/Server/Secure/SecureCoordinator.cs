namespace Starling.Server.Secure;

/// <summary>
/// The secure sums of an experiment with external clients. Their local work is ordered as ever, and gives keys; the aggregator leads the
/// phases that follow, since the roster spans blocks. Simulated clients never mask. Used within the aggregator's turns.
/// </summary>
internal sealed class SecureCoordinator
{
    private readonly LoadedExperiment _experiment;
    private readonly SecureServices _services;
    private readonly ILogger _log;

    // External clients that further attempts at the round do without, and why.
    private readonly SortedDictionary<int, string> _leftOut = [];
    private RoundAddress? _at;
    private byte[] _model = [];
    private StoredRoster? _stored;
    private long _lap;

    private SecureCoordinator(LoadedExperiment experiment, SecureServices services, ILogger log) =>
        (_experiment, _services, _log) = (experiment, services, log);

    private FederatedRuntime Runtime => _experiment.Setup.Federated;

    /// <summary>Null where no client masks.</summary>
    public static SecureCoordinator? Create(
        LoadedExperiment experiment, SiloResources silo, IGrainFactory grains, Waiting waiting, ILogger log)
    {
        if (experiment.Setup is not { HasExternalClients: true, Experiment.SecureAggregation: { } section })
            return null;
        var calls = new PhaseCalls(grains, silo.Time, waiting, section.PhaseSeconds);
        var records = new SecureRecords(silo.Store.Records, experiment.Id);
        return new(experiment, new(calls, records, reply => reply.Read(grains, silo.Transfers), silo.Time), log);
    }

    /// <summary>Begins an attempt at a round.</summary>
    /// <returns>Whose local work is to be ordered: no external client's where a roster is stored, which holds their keys.</returns>
    public async Task<Participant[]> Begin(RoundAddress at, BroadcastMessage message, Participant[] participants)
    {
        if (at.Round != _at?.Round)
            _leftOut.Clear();
        (_at, _lap) = (at, _services.Time.GetTimestamp());
        _model = await Task.Run(() => message.Dense.Blob.Sha256.ToByteArray());
        _stored = await Task.Run(() => _services.Rows.Roster(at.Round, _model));
        return Array.FindAll(
            participants, who => !_experiment.Setup.IsExternal(who.Client) || (_stored is null && !_leftOut.ContainsKey(who.Client)));
    }

    /// <summary>Leads the phases after the local work.</summary>
    /// <param name="local">One per block that was ordered to work.</param>
    public async Task<SecureResult> Finish(IReadOnlyCollection<BlockResult> local, CancellationToken cancellation)
    {
        var seconds = Lap();
        if (_stored is { } stored)
        {
            var resumed = SecureAttempt.Resume(TermsOf(stored.Attempt), stored, _services, cancellation);
            return await Sum(resumed, local, stored.Dropped, (seconds, 0));
        }

        var (seats, dropped) = Seats(local);
        if (_experiment.Setup.Experiment.Federation.MinClients is var least && seats.Length < least)
        {
            _leftOut.Clear();
            return SecureResult.Retry(_at!, seats.Length, least, dropped);
        }

        var attempt = SecureAttempt.Begin(TermsOf(_at!.Attempt), seats, _services, cancellation);
        return await attempt.Share(dropped)
            ? await Sum(attempt, local, dropped, (seconds, Lap()))
            : SecureResult.Retry(_at, attempt.Staying.Length, attempt.Needed, [.. SecureResult.Silent(attempt.Ring), .. dropped]);
    }

    private SecureTerms TermsOf(int attempt) => SecureTerms.From(Runtime.SecureSum!, _experiment.Id, _at!.Round, attempt, _model);

    private (SecureMember[] Seats, DroppedClient[] Dropped) Seats(IReadOnlyCollection<BlockResult> local)
    {
        SecureMember[] seats =
            [.. local.SelectMany(block => block.Results).Where(result => result.Secure is not null).Select(SecureMember.From)];
        var doubled = KeyEntry.Doubled(seats.Select(SecureAttempt.EntryOf));
        foreach (var seat in seats.Where(seat => doubled.Contains(seat.Client)))
            seat.Silence = "Another client sent one of the same keys.";
        return (SecureMember.Willing(seats),
        [
            .. local.SelectMany(block => block.Failures).Select(failure => new DroppedClient(failure.Client, failure.Failure!.Reason)),
            .. SecureResult.Silent(seats),
            .. _leftOut.Select(client => new DroppedClient(client.Key, client.Value)),
        ]);
    }

    private async Task<SecureResult> Sum(
        SecureAttempt attempt, IReadOnlyCollection<BlockResult> local, DroppedClient[] dropped, (double Local, double Share) seconds)
    {
        var (at, sum) = (_at!, await attempt.Mask());
        if (sum is null && attempt.Spoilers.Length > 0)
            return await WithoutSpoilers(attempt);
        var mask = Lap();
        if (sum is null || !await attempt.Unmask(sum))
        {
            _log.SumVoid(at.Experiment, at.Round, attempt.Void);
            return SecureResult.Void(at, attempt, local, dropped);
        }

        var total = await Task.Run(() => local.Where(block => block.Sum is not null)
            .Aggregate((object)WireBuffer.Of(sum), (left, block) => Runtime.Merge(left, block.Sum!.Take(Runtime.Sums))));
        var unmask = Lap();
        _log.SumDone(at.Experiment, at.Round, attempt.InSum.Length, seconds.Local, seconds.Share, mask, unmask);
        return SecureResult.Summed(at, attempt, local, dropped, new(Runtime.Sums, total));
    }

    // Nothing has been unmasked, and those who could not open their shares have given no update.
    private async Task<SecureResult> WithoutSpoilers(SecureAttempt attempt)
    {
        foreach (var client in attempt.Spent)
            _leftOut[client] = "It already sent its masked update in an attempt that was abandoned.";
        foreach (var client in attempt.Spoilers)
            _leftOut[client] = "Most of its neighbours could not decrypt its shares.";
        await Task.Run(() => _services.Rows.Delete(_at!.Round));
        return SecureResult.Retry(
            _at!, attempt.Staying.Length, attempt.Needed, [.. _leftOut.Select(client => new DroppedClient(client.Key, client.Value))]);
    }

    private double Lap()
    {
        (var begun, _lap) = (_lap, _services.Time.GetTimestamp());
        return _services.Time.GetElapsedTime(begun, _lap).TotalSeconds;
    }
}
