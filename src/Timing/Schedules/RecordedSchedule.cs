namespace Starling.Timing.Schedules;

/// <summary>The events of another run: the same clients get the same versions, and the same updates are added up together.</summary>
internal sealed class RecordedSchedule : ISchedule
{
    private readonly Arrival[][] _aggregations;
    private readonly long[]? _instants;

    // By version: the clients that got it, ascending, and the aggregation of their update.
    private readonly ILookup<int, (int Client, int Aggregation)> _dispatches;
    private int _version;
    private bool _isOpen;

    private RecordedSchedule(Arrival[][] aggregations, long[]? instants)
    {
        (_aggregations, _instants) = (aggregations, instants);
        _dispatches = aggregations.Index()
            .SelectMany(aggregation =>
                aggregation.Item.Select(arrival => (arrival.Version, arrival.Client, Aggregation: aggregation.Index)))
            .OrderBy(dispatch => dispatch.Client)
            .ToLookup(dispatch => dispatch.Version, dispatch => (dispatch.Client, dispatch.Aggregation));
    }

    /// <summary>Reads an events.npz.</summary>
    /// <param name="path">The file.</param>
    /// <param name="clients">Number of clients N.</param>
    /// <param name="rounds">Rounds that are needed.</param>
    /// <param name="most">Most updates that may be added up together.</param>
    /// <exception cref="InputException">It is damaged, too short, or cannot have happened.</exception>
    public static RecordedSchedule Read(string path, int clients, int rounds, int most)
    {
        using var npz = NpzReader.OpenOnly(path, FileFormat.Events);
        var (aggregation, client, version) = (Column("aggregation")!, Column("client")!, Column("version")!);
        var (dispatched, trained, arrived) = (Column("dispatched_ns"), Column("trained_ns"), Column("arrived_ns"));
        var instants = npz.Contains("aggregation_ns") ? npz.ReadAsInt64("aggregation_ns").Data : null;
        var recorded = instants?.Length ?? (aggregation.Length == 0 ? 0 : (int)Math.Min(int.MaxValue, aggregation.Max() + 1));
        if (recorded < rounds)
        {
            throw new InputException(
                $"{path}: the trace has {recorded} aggregations, but the experiment has {rounds} rounds; lower rounds.");
        }

        var aggregations = Enumerable.Range(0, recorded).Select(_ => new List<Arrival>()).ToArray();
        var last = Enumerable.Repeat(-1L, clients).ToArray();
        foreach (var row in Enumerable.Range(0, aggregation.Length).OrderBy(row => aggregation[row]).ThenBy(row => client[row]))
        {
            if (Problem(row) is { } problem)
            {
                throw new InputException(
                    $"{path}: in row {row}, aggregation {aggregation[row]} uses the update of client {client[row]} for model version "
                    + $"{version[row]}, but {problem}.");
            }

            last[client[row]] = aggregation[row];
            aggregations[aggregation[row]].Add(new(
                (int)client[row], (int)version[row], dispatched?[row] ?? 0, 0, trained?[row] ?? 0, arrived?[row] ?? 0, 0));
        }

        if (Array.FindIndex(aggregations, updates => updates.Count > most) is >= 0 and var crowded)
        {
            throw new InputException(
                $"schedule.path: {path} has {aggregations[crowded].Count} updates in aggregation {crowded}, but the algorithm accepts "
                + $"{most} at a time; use another trace or algorithm.");
        }

        return new([.. aggregations.Select(updates => updates.ToArray())], instants ?? Instants(aggregation, Column("time_ns"), recorded));

        long[]? Column(string name)
        {
            if (!npz.Contains(name) && name.EndsWith("_ns", StringComparison.Ordinal))
                return null;
            var values = npz.ReadAsInt64(name).Data;
            return values.Length == npz.ReadAsInt64("aggregation").Data.Length
                ? values
                : throw new InputException($"{path}: arrays '{name}' and 'aggregation' differ in length; each needs one entry per update.");
        }

        string? Problem(int row) =>
            client[row] < 0 || client[row] >= clients ? $"clients are numbered from 0 to {clients - 1}"
            : aggregation[row] < 0 || aggregation[row] >= recorded ? $"aggregations are numbered from 0 to {recorded - 1}"
            : version[row] < 0 || version[row] > aggregation[row] ? "that version did not exist yet"
            : last[client[row]] == aggregation[row] ? "the client appears twice in that aggregation"
            : version[row] <= last[client[row]]
                ? $"the client was busy until aggregation {last[client[row]]}, so its version must be at least {last[client[row]] + 1}"
            : null;
    }

    public long? Now => _version == 0 ? 0 : _instants?[_version - 1];

    // Of empty aggregations, the updates do not say when they were.
    private static long[]? Instants(long[] aggregation, long[]? times, int count)
    {
        if (times is null || aggregation.Distinct().Count() < count)
            return null;
        var instants = new long[count];
        for (var row = 0; row < times.Length; row++)
            instants[aggregation[row]] = times[row];
        return instants;
    }

    public Aggregation? Next(IScheduledWork work)
    {
        if (!_isOpen && _dispatches[_version].Any())
            work.Open(_version, [.. _dispatches[_version].Select(dispatch => dispatch.Client)]);
        foreach (var (client, aggregation) in _isOpen ? [] : _dispatches[_version])
        {
            work.Send(client, _version);
            work.Begin(client, _version, aggregation);
        }

        _isOpen = true;
        var updates = _aggregations[_version].ToArray();
        for (var i = 0; i < updates.Length; i++)
        {
            if (work.Length(updates[i].Client, updates[i].Version) is not { } bytes)
                return null;
            updates[i] = updates[i] with { BytesUp = bytes };
        }

        _isOpen = false;
        var closed = new Aggregation(_version, updates) { Time = _instants?[_version] };
        _version++;
        return closed;
    }

    public void Save(BinaryWriter to) => to.Write(_version);

    public void Load(BinaryReader from, IScheduledWork work)
    {
        _version = from.ReadInt32();
        for (var version = 0; version < _version; version++)
        {
            foreach (var (client, aggregation) in _dispatches[version].Where(dispatch => dispatch.Aggregation >= _version))
            {
                work.Restore(client, version);
                work.Begin(client, version, aggregation);
            }
        }
    }
}
