namespace Starling.Timing.Clients;

/// <summary>How fast messages go over each directed edge of a graph.</summary>
internal sealed class EdgeTimes
{
    private readonly string _path;
    private readonly Dictionary<(int From, int To), (long Rate, long Latency)> _edges = [];

    private EdgeTimes(string path, ClientTable table, int nodes)
    {
        _path = path;
        var (from, to) = (table.Column("from", min: 0), table.Column("to", min: 0));
        var (rates, latencies) = (table.Speeds("bits_per_second"), table.Times("latency_s"));
        for (var row = 0; row < from.Length; row++)
        {
            if (from[row] != Math.Floor(from[row]) || to[row] != Math.Floor(to[row]) || Math.Max(from[row], to[row]) >= nodes)
            {
                throw new InputException(
                $"{path}: row {row + 1} refers to {from[row]} → {to[row]}, but nodes are numbered from 0 to {nodes - 1}.");
            }

            if (!_edges.TryAdd(((int)from[row], (int)to[row]), (rates[row], latencies[row])))
                throw new InputException($"{path}: the edge {from[row]} → {to[row]} appears twice; remove one.");
        }
    }

    public static Kind<NetworkTimes, NetworkTask> Kind { get; } = new(
        "edges",
        "Per-edge bandwidth and latency are read from a file. For decentralised algorithms and all_reduce.",
        [
            Option.File(
                "path",
                "A CSV file with the columns from, to, bits_per_second and latency_s, and one row per "
                + "directed edge.", FileFormat.EdgeSpeeds),
        ],
        (o, task) => NetworkTimes.Of(Read(o.Text("path"), task.Clients.Clients)));

    /// <summary>Reads a CSV file of edges between so many nodes.</summary>
    /// <exception cref="InputException">It is no such table, or has an edge twice, or other nodes.</exception>
    public static EdgeTimes Read(string path, int nodes) =>
        new(path, ClientTable.Read(new(("path", path), ("format", "csv")), FileFormat.EdgeSpeeds), nodes);

    /// <summary>Requires that there are these edges and no others.</summary>
    public void Check(HashSet<(int From, int To)> edges)
    {
        foreach (var (from, to) in edges)
            _ = Of(from, to);
        if (_edges.Keys.Where(edge => !edges.Contains(edge)).Cast<(int From, int To)?>().FirstOrDefault() is { } surplus)
        {
            throw new InputException(
                $"network.path: {_path} has a line for {surplus.From} → {surplus.To}, which is not an edge of the graph; remove it.");
        }
    }

    /// <summary>Whether the file has a line for an edge.</summary>
    public bool Has(int from, int to) => _edges.ContainsKey((from, to));

    /// <summary>Bits per second and latency in nanoseconds of an edge.</summary>
    /// <exception cref="InputException">The file has no line for it.</exception>
    public (long Rate, long Latency) Of(int from, int to) => _edges.TryGetValue((from, to), out var edge)
        ? edge
        : throw new InputException($"network.path: {_path} has no line for the edge {from} → {to}; add one.");
}
