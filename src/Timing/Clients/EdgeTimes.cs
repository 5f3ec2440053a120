namespace Starling.Timing.Clients;

/// <summary>How fast messages go over each directed edge of a graph.</summary>
internal sealed class EdgeTimes
{
    private readonly string _path;
    private readonly Dictionary<(int From, int To), (long Rate, long Latency)> _edges;

    // The same as a matrix, which is much faster to read, if most pairs are linked. A missing edge has the rate 0.
    private readonly (long Rate, long Latency)[,]? _matrix;

    private EdgeTimes(string path, LinkTable table, int nodes)
    {
        if (table.Rows.FirstOrDefault(row => !IsNode(row.From) || !IsNode(row.To)) is { Line: > 0 } wrong)
        {
            throw new InputException(
                $"{path}, line {wrong.Line}: the row refers to {wrong.From} → {wrong.To}, but nodes are numbered from 0 to {nodes - 1}; "
                + "use these numbers. `starling advise --links` converts host names to numbers.");
        }

        (_path, Notes) = (path, [.. table.Notes]);
        _edges = table.Numbered(table.Hosts.Where(IsNode).ToDictionary(host => host, host => LinkTable.NumberOf(host)!.Value));
        if (_edges.Count > (long)nodes * nodes / 4)
        {
            _matrix = new (long, long)[nodes, nodes];
            foreach (var ((from, to), edge) in _edges)
                _matrix[from, to] = edge;
        }

        bool IsNode(string host) => LinkTable.NumberOf(host) < nodes;
    }

    /// <summary>Warnings about how the file was read, one sentence each.</summary>
    public IReadOnlyList<string> Notes { get; }

    public static Kind<NetworkTimes, NetworkTask> Kind { get; } = new(
        "edges",
        "Per-edge bandwidth and latency are read from a file. For decentralised algorithms and all_reduce.",
        [
            Option.File(
                "path",
                "A CSV file with the columns from, to, bits_per_second and latency_s, and one row per "
                + "directed edge.", FileFormat.EdgeSpeeds),
        ],
        (o, task) => NetworkTimes.From(Read(o.Text("path"), task.Clients.Clients)))
    { Validate = Validate };

    /// <summary>Reads a CSV file of edges between so many nodes.</summary>
    /// <exception cref="InputException">It is no such table, or has an edge twice, or other nodes.</exception>
    public static EdgeTimes Read(string path, int nodes) => new(path, LinkTable.Read(path), nodes);

    /// <summary>Requires that there are these edges and no others.</summary>
    public void Check(HashSet<(int From, int To)> edges)
    {
        foreach (var (from, to) in edges)
            _ = For(from, to);
        if (_edges.Keys.Where(edge => !edges.Contains(edge)).Cast<(int From, int To)?>().FirstOrDefault() is { } surplus)
        {
            throw new InputException(
                $"network.path: {_path} has a line for {surplus.From} → {surplus.To}, which is not an edge of the graph; remove it.");
        }
    }

    /// <summary>Whether the file has a line for an edge.</summary>
    public bool Has(int from, int to) => Find(from, to).Rate > 0;

    /// <summary>Bits per second and latency in nanoseconds of an edge.</summary>
    /// <exception cref="InputException">The file has no line for it.</exception>
    public (long Rate, long Latency) For(int from, int to) => Find(from, to) is { Rate: > 0 } edge
        ? edge
        : throw new InputException($"network.path: {_path} has no line for the edge {from} → {to}; add one.");

    private (long Rate, long Latency) Find(int from, int to) => _matrix?[from, to] ?? _edges.GetValueOrDefault((from, to));

    private static void Validate(Validation v)
    {
        v.Forbid("kind edges already defines the links between sites; remove this key, or use another kind", "network.sites");
        if (v.HasServer && !v.IsSet("network.all_reduce"))
            v.Reject("network.kind", $"edges is for decentralised algorithms, but {v.Algorithm!.Name} uses a server; use another kind");
    }
}
