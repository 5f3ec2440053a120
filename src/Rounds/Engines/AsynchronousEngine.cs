using System.Runtime.InteropServices;

namespace Starling.Rounds.Engines;

/// <summary>
/// Rounds in which timing decides what is aggregated. The schedule says which client starts from which model version and when updates are
/// aggregated, and the executor trains the clients at any time in between.
/// </summary>
internal sealed class AsynchronousEngine(RunSetup setup, Workers workers, IAsynchronousExecutor executor)
    : RoundEngine(setup, workers, executor), IScheduledWork
{
    private readonly IAsynchronousExecutor _executor = executor;
    private readonly TimeSetup _time = setup.Time!;
    private readonly Lazy<double[]> _shares = new(() => DrySchedule.Shares(setup));

    // By client: the bytes that it has received since the last aggregation.
    private readonly SortedDictionary<int, long> _received = [];
    private CancellationToken _cancellation;

    public override ClientSchedule Schedule => new(Events.Now, Events.Totals, Setup.NeedsProbabilities ? ShareOf : null)
    {
        Dispatched = (Events as OortSchedule)?.Dispatched.ToArray(),
    };

    long? IScheduledWork.RealTime => _executor.Clock?.Now;

    private ISchedule Events => field ??= Setup.Participation is Oort oort
        ? new OortSchedule(_time, new(Setup, Workers, oort), Models)
        : _time.NewSchedule();

    private ModelVersions Versions => _executor.Versions;

    public override async ValueTask<RoundOutcome> RunAsync(int round, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        (_cancellation, IsConsistent) = (cancellation, false);
        Aggregation? aggregation;
        while ((aggregation = Events.Next(this)) is null)
            await _executor.WaitForResults(round, cancellation);

        var updates = aggregation.Updates;
        var clients = Array.ConvertAll(updates, update => update.Client);
        var work = await _executor.Execute(new(round, clients) { Weigh = Weighting(clients, updates) }, cancellation);

        var outcome = Server!.Close(round, work.Replies, work.Sum);
        _executor.Commit();
        foreach (var update in updates)
            Versions.Release(update.Version);

        outcome = outcome.WithSchedule(aggregation, [.. _received.Select(download => (download.Key, download.Value))]);
        _received.Clear();
        IsConsistent = true;
        return Events is OortSchedule ? outcome with { Scored = clients } : outcome;
    }

    public override void Save(CheckpointWriter to)
    {
        to.Write(Server!.Encode());
        to.WriteBlock(Events.Save);
    }

    public override void Load(CheckpointReader from)
    {
        Server!.Load(from.ReadBuffer());
        from.ReadBlock(block => Events.Load(block, this));
    }

    /// <summary>Encodes the length of the server state, that state, and the schedule.</summary>
    public override WireBuffer Encode()
    {
        var server = Server!.Encode();
        using var state = new MemoryStream();
        using (var writer = new BinaryWriter(state))
        {
            writer.Write(server.Length);
            writer.Write(server.Bytes);
            Events.Save(writer);
        }

        server.Recycle();
        return WireBuffer.Of(state.ToArray());
    }

    public override void Restore(WireBuffer? state, IEnumerable<RoundOutcome> rounds)
    {
        var length = MemoryMarshal.Read<int>(state!.Bytes);
        Server!.Load(WireBuffer.Of(state.Bytes.Slice(sizeof(int), length).ToArray()));
        using var schedule = new BinaryReader(new MemoryStream(state.Bytes[(sizeof(int) + length)..].ToArray()));
        state.Recycle();
        Events.Load(schedule, this);
    }

    void IScheduledWork.Open(int version, int[] clients)
    {
        if (Versions.Has(version))
            return;
        var broadcast = Server!.Open(version + 1, _time.IsInRounds ? clients : [clients[0]]);

        // Once a broadcast has its bytes, it leaves the GPU as soon as another one is decoded.
        if (!MemoryEstimate.CanWait(Setup, Versions.Count + 1))
            broadcast.Download();
        Versions.Add(broadcast);
    }

    long IScheduledWork.Send(int client, int version)
    {
        var bytes = _executor.BytesDown(client, Versions[version]);
        Versions.Use(version);
        _received[client] = _received.GetValueOrDefault(client) + bytes;
        return bytes;
    }

    void IScheduledWork.Restore(int client, int version) => Versions.Use(version);

    void IScheduledWork.Begin(int client, int version, long end) => _executor.Start(client, version, end);

    long? IScheduledWork.Length(int client, int version) => _executor.BytesUp(client, _cancellation);

    void IScheduledWork.Abandon(int client, int version)
    {
        _executor.Abandon(client);
        Versions.Release(version);
    }

    IReadOnlyList<RealResult> IScheduledWork.TakeResults() => _executor.TakeResults();

    private UploadWeighting Weighting(int[] clients, Arrival[] updates) => (client, samples, round, message) =>
    {
        var version = updates[Array.BinarySearch(clients, client)].Version;
        return new(client, samples, Setup.NeedsProbabilities ? ShareOf(client) : double.NaN, version + 1, message)
        {
            Damping = _time.Damping(round - 1 - version),
        };
    };

    // The probability π_i by which `weighting: inverse_probability` divides.
    private double ShareOf(int client) => _time.IsInRounds ? Setup.Participation.Probability(client) : _shares.Value[client];
}
