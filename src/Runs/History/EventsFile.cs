namespace Starling.Runs.History;

/// <summary>
/// events.npz: which updates were added up when, a row each, ordered by aggregation and client. It grows beside the checkpoint and is
/// packed at the end; <c>schedule: { kind: trace }</c> reads it.
/// </summary>
internal sealed class EventsFile : IGrowingFile
{
    /// <summary>Most updates of which pictures are made.</summary>
    internal const long MaxDrawn = 2_000_000;

    private const long MaxRows = 10_000_000;

    // The columns after the aggregation's number, which are those of a row; the instant is its last.
    private static readonly string[] _names =
        ["aggregation", "time_ns", "client", "version", "staleness", "dispatched_ns", "trained_ns", "arrived_ns", "bytes_up"];

    private readonly RunSetup _setup;
    private readonly NpyAppender<long> _growing;
    private long[] _rows = [];

    private EventsFile(RunSetup setup, NpyAppender<long> growing) => (_setup, _growing) = (setup, growing);

    /// <summary>Opens the growing file behind the given rounds; null where there is no server or no simulated time.</summary>
    internal static EventsFile? Open(RunFolder folder, RunSetup setup, IReadOnlyList<RoundRecord> records) =>
        IsWritten(setup) ? new(setup, new NpyAppender<long>(folder.GrowingEvents, [_names.Length], CountRows(records))) : null;

    /// <summary>Checks that the growing file has these rounds, without changing it.</summary>
    /// <exception cref="InputException">It does not.</exception>
    internal static void Check(RunFolder folder, RunSetup setup, IReadOnlyList<RoundRecord> records)
    {
        if (IsWritten(setup))
            NpyAppender<long>.CheckLength(folder.GrowingEvents, [_names.Length], CountRows(records));
    }

    // At once, since every call writes to the file, and from memory that the next round uses again.
    public void Append(int round, RoundOutcome outcome, RoundEngine rounds, double[]? details)
    {
        var timing = outcome.Timing!;
        var length = timing.Updates.Count * _names.Length;
        if (_rows.Length < length)
            _rows = new long[length];
        for (var i = 0; i < timing.Updates.Count; i++)
            Fill(_rows.AsSpan(i * _names.Length, _names.Length), round, timing, timing.Updates[i]);
        _growing.Append(_rows.AsSpan(0, length));
    }

    /// <summary>Who took part in each round, ascending.</summary>
    /// <param name="rounds">Number of rounds.</param>
    internal int[][] Participants(int rounds)
    {
        var participants = Enumerable.Range(0, rounds).Select(_ => new List<int>()).ToArray();
        var rows = _growing.Rows;
        for (var row = 0L; row < rows; row++)
        {
            var update = _growing.Read(row);
            participants[update[0]].Add((int)update[2]);
        }

        return Array.ConvertAll(participants, clients => clients.ToArray());
    }

    public void Flush() => _growing.Flush();

    /// <summary>Writes events.npz, unless it would have more than 10⁷ rows.</summary>
    public void Pack(RunFolder folder, IReadOnlyList<RoundRecord> records)
    {
        if (_growing.Rows <= MaxRows)
            Write(folder, [.. Enumerable.Range(0, (int)_growing.Rows).Select(row => _growing.Read(row))], records);
    }

    /// <summary>Writes events.npz so far where updates may be stale.</summary>
    public void PackInterim(RunFolder to, IReadOnlyList<RoundRecord> records)
    {
        if (_setup.Time is { TakesAll: false })
            Pack(to, records);
    }

    /// <summary>Writes events.npz at once.</summary>
    /// <param name="folder">The run directory.</param>
    /// <param name="timings">Of all rounds.</param>
    /// <param name="records">All rounds.</param>
    /// <param name="real">The times of external clients, or null.</param>
    public static void Write(
        RunFolder folder, IReadOnlyList<RoundTiming> timings, IReadOnlyList<RoundRecord> records, RealTimes? real = null)
    {
        if (timings.Sum(timing => (long)timing.Updates.Count) > MaxRows)
            return;
        long[][] rows = [.. timings.SelectMany((timing, i) => timing.Updates.Select(update => Row(i + 1, timing, update)))];
        Write(folder, rows, records, real);
    }

    public void Dispose() => _growing.Dispose();

    private static bool IsWritten(RunSetup setup) => !setup.IsGossip && setup.Time is not null;

    private static long CountRows(IReadOnlyList<RoundRecord> records) => records.Sum(record => (long)record.Participants);

    private static long[] Row(int round, RoundTiming timing, Arrival update)
    {
        var row = new long[_names.Length];
        Fill(row, round, timing, update);
        return row;
    }

    private static void Fill(Span<long> row, int round, RoundTiming timing, Arrival update)
    {
        ReadOnlySpan<long> values =
        [
            round - 1, timing.Nanoseconds ?? 0, update.Client, update.Version, round - 1 - update.Version, update.Dispatched,
            update.Trained, update.Arrived, update.BytesUp,
        ];
        values.CopyTo(row);
    }

    private static void Write(RunFolder folder, long[][] rows, IReadOnlyList<RoundRecord> records, RealTimes? real = null)
    {
        using var npz = new NpzWriter(folder.In("events.npz"));
        for (var i = 0; i < _names.Length; i++)
            npz.Add<long>(_names[i], [rows.Length], Array.ConvertAll(rows, row => row[i]));
        if (records.All(record => record.SimulatedSeconds is not null))
            npz.Add<long>("aggregation_ns", [records.Count], [.. records.Select(record => record.SimulatedNanoseconds!.Value)]);
        if (real is not null)
            npz.Add<long>("compute_ns", [rows.Length], [.. real.ListUpdates().Select(one => one.Compute ?? MeasuredTime.Unknown)]);
        npz.Complete();
    }
}
