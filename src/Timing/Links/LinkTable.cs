using System.Text.RegularExpressions;

namespace Starling.Timing.Links;

/// <summary>A row of a table of links.</summary>
/// <param name="Line">Its line, 1-based.</param>
/// <param name="From">The sender: a number or a host name.</param>
/// <param name="To">The receiver.</param>
/// <param name="Rate">Bits per second, at least 1.</param>
/// <param name="Latency">One-way latency in nanoseconds.</param>
internal readonly record struct LinkRow(int Line, string From, string To, long Rate, long Latency);

/// <summary>A CSV file with the bandwidth and latency of directed links. Rows from a host to itself are left out.</summary>
internal sealed partial class LinkTable
{
    private const int MaxFaults = 20;

    // Beyond these values, a number without a unit is more likely to be in Mbit/s or ms than to describe a real link.
    private const double LeastPlausibleRate = 1e5, MostPlausibleLatency = 0.5e9;

    private readonly string _path;
    private readonly CsvStart _start;
    private readonly LinkColumns _columns;
    private readonly CsvNumbers _numbers;
    private readonly List<LinkRow> _rows = [];
    private readonly List<string> _faults = [];

    // Every spelling of a host, with the name that stands for it: 1, 1.0 and 1e0 are the same node.
    private readonly Dictionary<string, string> _hosts = [];
    private double _leastBareRate = double.MaxValue, _mostBareLatency;

    private LinkTable(string path, CsvStart start) =>
        (_path, _start, _columns, _numbers) = (path, start, LinkColumns.Read(path, start), new(start.Separator));

    /// <summary>The links, in the order of the file.</summary>
    public IReadOnlyList<LinkRow> Rows => _rows;

    /// <summary>The hosts that the file names, in no particular order.</summary>
    public IEnumerable<string> Hosts => _hosts.Values.Distinct();

    /// <summary>Whether some numbers seem to be in other units than their column says.</summary>
    public bool HasDoubtfulUnits => _leastBareRate < LeastPlausibleRate || _mostBareLatency >= MostPlausibleLatency;

    /// <summary>Warnings about how the file was read, one sentence each.</summary>
    public IEnumerable<string> Notes
    {
        get
        {
            var name = Path.GetFileName(_path);
            if (_leastBareRate < LeastPlausibleRate)
            {
                yield return FormattableString.Invariant($"{name}: a bandwidth of {_leastBareRate} bit/s looks like a value in Mbit/s. ")
                    + "If it is, rename the column to bandwidth_mbit, or write values such as 900Mbit.";
            }

            if (_mostBareLatency >= MostPlausibleLatency)
            {
                yield return FormattableString.Invariant($"{name}: a latency of {_mostBareLatency / 1e9} s looks like a value in ms. ")
                    + "If it is, rename the column to latency_ms, or write values such as 12ms.";
            }

            if (_columns.Latency.Role == LinkRole.RoundTrip)
                yield return $"{name}: '{_columns.Latency.Name}' is a round-trip time, so half of it is used as the latency.";
            if (_columns.Unused.Length > 0)
                yield return $"{name}: these columns are not used: {LinkColumns.Listed(_columns.Unused)}.";
        }
    }

    /// <summary>Reads a file.</summary>
    /// <exception cref="InputException">It is not such a table. Up to 20 faults are reported together.</exception>
    public static LinkTable Read(string path) => CsvText.Read(path, text =>
    {
        var (names, content) = (FileFormat.EdgeSpeeds.Arrays, text.ReadToEnd());
        var start = CsvStart.Find(new StringReader(content), [.. names, "src", "dst", "destination"]);
        var table = new LinkTable(path, start ?? throw new InputException(
            $"{path}: the file is empty; its first line must name the columns {string.Join(", ", names)}."));

        // The search reads past a header that has none of these names.
        using var rows = new StringReader(content);
        for (var line = 0; line < table._start.Line; line++)
            rows.ReadLine();
        CsvText.ForEachRow(path, rows, table._start, table.Add);
        if ((table._numbers.Fault ?? table._numbers.Doubt) is { } unclear)
            table._faults.Add($"{path}: {unclear}");
        return table._faults.Count == 0 ? table : throw new InputException([.. table._faults.Take(MaxFaults)]);
    });

    /// <summary>Returns the links by the numbers of their ends.</summary>
    /// <param name="numbers">The number of each of <see cref="Hosts"/>.</param>
    /// <exception cref="InputException">A link appears twice.</exception>
    public Dictionary<(int From, int To), (long Rate, long Latency)> Numbered(IReadOnlyDictionary<string, int> numbers)
    {
        var edges = new Dictionary<(int, int), (long, long)>(_rows.Count);
        foreach (var row in _rows)
        {
            if (!edges.TryAdd((numbers[row.From], numbers[row.To]), (row.Rate, row.Latency)))
                throw new InputException($"{_path}, line {row.Line}: the edge {row.From} → {row.To} appears twice; remove one.");
        }

        return edges;
    }

    /// <summary>Returns the node number that a host name stands for, or null if it is not an integer from 0 on.</summary>
    public static int? NumberOf(string host) =>
        int.TryParse(host, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    private bool Add(int line, CsvText.Row row)
    {
        // A row may end before its remarks.
        var last = Math.Max(Math.Max(_columns.From.Index, _columns.To.Index), Math.Max(_columns.Rate.Index, _columns.Latency.Index));
        if (_start.FaultOf(row) is { } fault && !(row.Count > last && row.Count < _start.Columns.Length && _columns.Unused.Length > 0))
        {
            _faults.Add($"{_path}, line {line}: {fault}.");
            return _faults.Count < MaxFaults;
        }

        var (from, to) = (HostOf(row, _columns.From, line), HostOf(row, _columns.To, line));
        if (from != to)
            _rows.Add(new(line, from, to, Quantity(row, _columns.Rate, line), Quantity(row, _columns.Latency, line)));
        return _faults.Count < MaxFaults;
    }

    private string HostOf(CsvText.Row row, LinkColumn column, int line)
    {
        var cell = row[column.Index];
        if (cell.IsEmpty)
        {
            Fail(column, line, "the cell is empty");
            return "";
        }

        if (_hosts.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(cell, out var known))
            return known;
        var isNumber = _numbers.Read(cell, line, out var number) is null && number is >= 0 and <= int.MaxValue && double.IsInteger(number);
        return _hosts[cell.ToString()] = isNumber ? ((int)number).ToString(CultureInfo.InvariantCulture) : cell.ToString();
    }

    // Bits per second, or nanoseconds. A unit in the cell takes precedence over the column's.
    private long Quantity(CsvText.Row row, LinkColumn column, int line)
    {
        var cell = row[column.Index];
        var isRate = column.Role == LinkRole.Rate;
        var (example, least) = isRate ? ("900Mbit", 1) : ("12ms", 0);
        var match = cell.IsEmpty || char.IsAsciiDigit(cell[^1]) ? Match.Empty : WithUnit().Match(cell.ToString());
        var unit = !match.Success ? column.Unit
            : isRate ? LinkUnits.OfRate(match.Groups[2].Value)
            : LinkUnits.OfTime(match.Groups[2].Value);
        if (_numbers.Read(match.Success ? match.Groups[1].ValueSpan : cell, line, out var number) is { } problem)
            return Fail(column, line, problem);
        if (unit is not { } size)
            return Fail(column, line, $"'{cell}' has {(match.Success ? "an unknown or ambiguous" : "no")} unit; write it like {example}");
        var value = number * size;
        if (value < least || value > 9e18)
            return Fail(column, line, $"'{cell}' is {(value < least ? "too small" : "too large")}; write it with a unit, like {example}");
        if (!match.Success && isRate && size == 1)
            _leastBareRate = Math.Min(_leastBareRate, value);
        else if (!match.Success && !isRate && size == Nanoseconds.PerSecond)
            _mostBareLatency = Math.Max(_mostBareLatency, value);
        return Nanoseconds.Round(column.Role == LinkRole.RoundTrip ? value / 2 : value);
    }

    private long Fail(LinkColumn column, int line, string problem)
    {
        _faults.Add($"{_path}, line {line}, column '{column.Name}': {problem}.");
        return 0;
    }

    [GeneratedRegex(@"^(.*[0-9.])\s*([\p{L}][\p{L}/ ]*)$", RegexOptions.CultureInvariant)]
    private static partial Regex WithUnit();
}
