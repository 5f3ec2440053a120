namespace Starling.Timing.Presence;

/// <summary>Clients are there as a file says. Who is not in it is always there.</summary>
/// <param name="timetables">By client.</param>
internal sealed class ListedAvailability(Dictionary<int, Timetable> timetables) : Availability
{
    public static Kind<Availability, Population> Kind { get; } = new(
        "trace", "The intervals in which clients are online are read from a file.", ClientTable.Options(FileFormat.Availability), Read);

    public override (bool IsThere, long Until) At(int client, long time) =>
        timetables.TryGetValue(client, out var timetable) ? timetable.At(time) : (true, long.MaxValue);

    private static ListedAvailability Read(OptionValues options, Population clients)
    {
        var path = options.Text("path");
        if (options.Text("format") == "fedscale")
            return new(FedScaleTraces.ReadTimetables(path, clients));
        var table = ClientTable.Read(options, FileFormat.Availability, clients.Names);
        var (ids, from, to) = (table.Column("client", min: 0), table.Times("from_s"), table.Times("to_s"));
        var periods = table.Has("period_s") ? table.Times("period_s") : new long[ids.Length];
        for (var row = 0; row < ids.Length; row++)
        {
            if (ids[row] != Math.Floor(ids[row]) || ids[row] >= clients.Clients)
            {
                throw new InputException(
                    $"{path}: row {row + 1} refers to client {ids[row]}, but clients are numbered from 0 to {clients.Clients - 1}.");
            }

            if (from[row] >= to[row] || (periods[row] > 0 && to[row] > periods[row]))
            {
                throw new InputException(
                    $"{path}: the interval in row {row + 1} must end after it starts, and within its period if it has one.");
            }
        }

        return new(Enumerable.Range(0, ids.Length).GroupBy(row => (int)ids[row]).ToDictionary(rows => rows.Key, rows =>
            rows.Select(row => periods[row]).Distinct().Count() == 1
                ? new Timetable(rows.Select(row => (from[row], to[row])), periods[rows.First()])
                : throw new InputException(
                    $"{path}: the intervals of client {rows.Key} have different periods; use the same period for all.")));
    }
}

/// <summary>Spans of time, perhaps repeated for ever.</summary>
internal sealed class Timetable
{
    // Ascending and apart.
    private readonly List<(long From, long To)> _spans = [];
    private readonly long _period;

    /// <param name="spans">From … to, without the end; in any order.</param>
    /// <param name="period">The spans are repeated after so many nanoseconds; 0: not.</param>
    public Timetable(IEnumerable<(long From, long To)> spans, long period)
    {
        _period = period;
        foreach (var (from, to) in spans.Order())
        {
            if (_spans.Count > 0 && from <= _spans[^1].To)
                _spans[^1] = (_spans[^1].From, Math.Max(to, _spans[^1].To));
            else
                _spans.Add((from, to));
        }
    }

    /// <summary>Whether an instant lies in a span, and until when that stays so; the largest number for ever.</summary>
    public (bool IsIn, long Until) At(long time)
    {
        if (_spans.Count == 0)
            return (false, long.MaxValue);
        if (_period == 0)
            return Within(time, long.MaxValue);
        if (_spans is [(0, var whole)] && whole == _period)
            return (true, long.MaxValue);
        var (start, hour) = (time - (time % _period), time % _period);
        var (isIn, until) = Within(hour, _period);

        // What goes on over the end of a period is one span.
        if (until == _period && (_spans[0].From == 0) == isIn)
            until += isIn ? _spans[0].To : _spans[0].From;
        return (isIn, start + until);
    }

    private (bool IsIn, long Until) Within(long time, long end)
    {
        // The first span that ends later.
        var (low, high) = (0, _spans.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = _spans[middle].To <= time ? (middle + 1, high) : (low, middle);
        }

        return low == _spans.Count ? (false, end) : _spans[low].From <= time ? (true, _spans[low].To) : (false, _spans[low].From);
    }
}
