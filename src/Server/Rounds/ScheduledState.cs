using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Starling.Server.Rounds;

/// <summary>
/// Rounds that follow from simulated time, or with external clients from real time: the schedule says who works when and what is added up;
/// clients work on the silos or outside, each as soon as it has been dispatched. Not thread-safe.
/// </summary>
internal sealed class ScheduledState(LoadedExperiment experiment, ExperimentStore store, ReplyFiles replyFiles)
    : IRoundState, IScheduledWork
{
    private readonly RunSetup _setup = experiment.Setup;
    private readonly FederatedState _server = new(experiment, store, replyFiles);
    private readonly ISchedule _schedule = experiment.Setup.Time!.NewSchedule();
    private readonly ScheduledUploads _uploads = new(experiment.Setup);

    // By version: its message, and how many clients have it.
    private readonly Dictionary<int, (BroadcastMessage Message, int Users)> _versions = [];

    // By client: the version that it works on, and its result.
    private readonly SortedDictionary<int, (int Version, ClientResult? Result)> _work = [];
    private readonly List<int> _begun = [];
    private readonly List<int> _abandoned = [];
    private int _latest = -1;

    // Versions that nobody works on any more, by aggregation.
    private readonly List<List<int>> _released = [[]];
    private readonly List<(int Client, long Bytes)> _received = [];
    private IReadOnlyDictionary<int, int> _lastRounds = new Dictionary<int, int>();
    private Aggregation? _closed;

    // In real time: when the clock began to run, and what it showed.
    private readonly List<RealResult> _heard = [];
    private readonly long _begin = Stopwatch.GetTimestamp();
    private long _before;

    public IModels Models => _server.Models;

    /// <summary>What clients did in simulated time.</summary>
    public ClientSchedule Schedule => new(_schedule.Now, _schedule.Totals, _uploads.Shares);

    /// <summary>Clients that are at work, ascending.</summary>
    public IEnumerable<SentVersion> AtWork => _work.Where(work => work.Value.Result is null).Select(work => SentTo(work.Key));

    /// <summary>Why a result that is due will not come; null where nothing has failed.</summary>
    public WorkFailure? Failure { get; private set; }

    public void Load(int round, IReadOnlyDictionary<int, int> lastRounds)
    {
        _lastRounds = lastRounds;
        if (round == 0)
            return;
        var state = store.Server(experiment.Id, round);
        var length = MemoryMarshal.Read<int>(state.Bytes);
        _server.Load(WireBuffer.Of(state.Bytes.Slice(sizeof(int), length).ToArray()));
        using var schedule = new BinaryReader(new MemoryStream(state.Bytes[(sizeof(int) + length)..].ToArray()));
        _schedule.Load(schedule, this);
        _before = _schedule.Now!.Value;
        state.Recycle();

        // Messages of later rounds will be written again.
        var stored = store.Broadcasts(experiment.Id).Select(kept => kept - 1);
        _released[0].AddRange(stored.Where(version => version < round && !_versions.ContainsKey(version)));
    }

    public BroadcastMessage? Open(int round, int[] participants) => throw new NotSupportedException("The schedule opens rounds.");

    /// <summary>Goes on to the next aggregation; null while the result of a client is missing.</summary>
    public Aggregation? Next()
    {
        if (Failure is not null)
            return null;

        // After a restart, the schedule knows the lengths of updates that have to be made again.
        _closed ??= _schedule.Next(this);
        var isKnown = _closed?.Updates.All(update => ((IScheduledWork)this).Length(update.Client, update.Version) is not null);
        return isKnown == true ? _closed : null;
    }

    /// <summary>Clients whose results are not needed any more, since the last call.</summary>
    public int[] TakeAbandoned()
    {
        int[] abandoned = [.. _abandoned.Where(client => !_work.ContainsKey(client))];
        _abandoned.Clear();
        return abandoned;
    }

    /// <summary>Clients that began since the last call.</summary>
    public IReadOnlyList<SentVersion> TakeBegun()
    {
        SentVersion[] begun = [.. _begun.Where(_work.ContainsKey).Select(SentTo)];
        _begun.Clear();
        return begun;
    }

    /// <summary>Takes a client's result, unless it is of work that was given up. A failure matters when the result is due.</summary>
    public void Add(ClientResult result)
    {
        if (!_work.TryGetValue(result.Client, out var work) || work.Version + 1 != result.At.Round || work.Result is not null)
            return;
        var isLost = result.Failure?.Kind == FailureKind.Dropped;
        if (RealTime is { } now)
            _heard.Add(new(result.Client, work.Version, now, isLost ? null : result.BytesUp));
        if (!isLost)
            _work[result.Client] = (work.Version, result);
        Failure = RealTime is null || isLost ? Failure : result.Failure;
    }

    /// <summary>Adds the updates of an aggregation up, block by block.</summary>
    /// <param name="read">Reads the update of an external client.</param>
    /// <returns>Null where an update is lost, and has to be made again.</returns>
    public async Task<BlockResult[]?> Sum(Aggregation aggregation, Func<StoredReply, Task<Payload>> read)
    {
        var (blocks, runtime, round) = (new Blocks(_setup.Clients), _setup.Federated, aggregation.Version + 1);
        var sums = new List<BlockResult>();
        foreach (var block in aggregation.Updates.GroupBy(update => blocks.Of(update.Client)))
        {
            object? sum = null;
            var results = block.Select(update => _work[update.Client].Result!).ToArray();
            foreach (var (update, result) in block.Zip(results))
            {
                if (await MessageOf(result, read) is not { } message)
                    return null;
                sum = await Task.Run(() => runtime.Add(sum, _uploads.Of(update, result.Samples, round, message), round));

                // Those in memory are needed again where the next one is lost.
                if (result.Stored is not null)
                    message.Recycle();
            }

            sums.Add(new(results[0].At, block.Key, new(runtime.Sums, sum!), results, []));
        }

        return [.. sums];
    }

    public RoundOutcome Close(int round, RoundReply[] replies, IReadOnlyCollection<BlockResult> results)
    {
        var aggregation = _closed!;
        var outcome = _server.Close(round, replies, results);
        foreach (var update in aggregation.Updates)
        {
            _work.Remove(update.Client, out var work);
            work.Result!.Message?.Buffer.Recycle();
            Release(update.Version);
        }

        var received = _received.GroupBy(message => message.Client, message => message.Bytes).OrderBy(messages => messages.Key).ToArray();
        _received.Clear();
        _closed = null;
        return outcome.Scheduled(aggregation, Array.ConvertAll(received, messages => (messages.Key, messages.Sum())));
    }

    public WireBuffer? Encode()
    {
        DeleteReleased();
        var server = _server.Encode()!;
        using var block = new MemoryStream();
        using (var writer = new BinaryWriter(block, Encoding.UTF8, leaveOpen: true))
        {
            writer.Write(server.Length);
            writer.Write(server.Bytes);
            _schedule.Save(writer);
        }

        server.Recycle();
        return WireBuffer.Of(block.ToArray());
    }

    // A dispatch whose reply is lost is at work again.
    private async Task<WireBuffer?> MessageOf(ClientResult result, Func<StoredReply, Task<Payload>> read)
    {
        if (result.Stored is not { } stored)
            return result.Message!.Buffer;
        try
        {
            return (await read(stored)).Buffer;
        }
        catch (Exception e) when (e is CodecException or OrleansException or TimeoutException)
        {
            _work[result.Client] = (_work[result.Client].Version, null);
            return null;
        }
    }

    private long? RealTime =>
        _setup.Time!.IsReal ? _before + (long)Stopwatch.GetElapsedTime(_begin).TotalNanoseconds : null;

    long? IScheduledWork.RealTime => RealTime;

    IReadOnlyList<RealResult> IScheduledWork.TakeResults()
    {
        RealResult[] heard = [.. _heard];
        _heard.Clear();
        return heard;
    }

    void IScheduledWork.Open(int version, int[] clients)
    {
        if (_versions.ContainsKey(version))
            return;
        var before = _latest;
        _latest = version;
        Forget(before);
        var message = _server.Open(version + 1, _setup.Time!.IsInRounds ? clients : [clients[0]])!;
        _versions[version] = (message, 0);
        store.SetBroadcast(experiment.Id, version + 1, StoredBroadcast.Encode(message));
    }

    long IScheduledWork.Send(int client, int version)
    {
        Use(version);
        var bytes = ClientBroadcast.For(new(client, _lastRounds.GetValueOrDefault(client)), _versions[version].Message).Content.Length;
        _received.Add((client, bytes));
        return bytes;
    }

    void IScheduledWork.Restore(int client, int version)
    {
        if (!_versions.ContainsKey(version))
            _versions[version] = (StoredBroadcast.Decode(version + 1, store.Broadcast(experiment.Id, version + 1)), 0);
        Use(version);
    }

    void IScheduledWork.Begin(int client, int version, long end)
    {
        _work[client] = (version, null);
        _begun.Add(client);
    }

    long? IScheduledWork.Length(int client, int version)
    {
        Failure ??= _work[client].Result?.Failure;
        return Failure is null ? _work[client].Result?.BytesUp : null;
    }

    void IScheduledWork.Abandon(int client, int version)
    {
        if (_work.Remove(client))
            _abandoned.Add(client);
        Release(version);
    }

    private SentVersion SentTo(int client) =>
        new(new(client, _lastRounds.GetValueOrDefault(client)), _versions[_work[client].Version].Message);

    private void Use(int version) => _versions[version] = (_versions[version].Message, _versions[version].Users + 1);

    private void Release(int version)
    {
        _versions[version] = (_versions[version].Message, _versions[version].Users - 1);
        Forget(version);
    }

    // The newest version may be sent to others yet.
    private void Forget(int version)
    {
        if (version == _latest || !_versions.TryGetValue(version, out var sent) || sent.Users > 0)
            return;
        _versions.Remove(version);
        _released[^1].Add(version);
    }

    // Stored states may still need the message of a version, until they are replaced by later ones.
    private void DeleteReleased()
    {
        foreach (var version in _released.Count > ExperimentStore.KeptStates ? _released[0] : [])
        {
            if (!_versions.ContainsKey(version))
                store.DeleteBroadcast(experiment.Id, version + 1);
        }

        if (_released.Count > ExperimentStore.KeptStates)
            _released.RemoveAt(0);
        _released.Add([]);
    }
}

/// <summary>
/// A version's message as a row: length and content of its dense form, the round of the last broadcast, and the difference.
/// </summary>
internal static class StoredBroadcast
{
    public static byte[] Encode(BroadcastMessage message)
    {
        using var row = new MemoryStream();
        using (var writer = new BinaryWriter(row))
        {
            writer.Write(message.Follows);
            writer.Write(message.Dense.Length);
            writer.Write(message.Dense.Buffer.Bytes);
            writer.Write(message.Delta is { } delta ? delta.Buffer.Bytes : []);
        }

        return row.ToArray();
    }

    public static BroadcastMessage Decode(int round, WireBuffer row)
    {
        const int head = 2 * sizeof(int);
        var (follows, length) = (MemoryMarshal.Read<int>(row.Bytes), MemoryMarshal.Read<int>(row.Bytes[sizeof(int)..]));
        var (dense, delta) = (row.Bytes.Slice(head, length).ToArray(), row.Bytes[(head + length)..].ToArray());
        row.Recycle();
        return BroadcastMessage.Of(round, WireBuffer.Of(dense), delta.Length > 0 ? WireBuffer.Of(delta) : null, follows);
    }
}
