namespace Starling.Timing.Links;

/// <summary>Speed and latency from every client to every other one.</summary>
internal sealed class MeasuredLinks
{
    private const int Shown = 5;

    private readonly (long Rate, long Latency)[,] _links;

    private MeasuredLinks(string source, string[] names, Func<int, int, (long Rate, long? Latency)?> measured, IEnumerable<string> notes)
    {
        _links = new (long, long)[names.Length, names.Length];
        List<string> missing = [], turned = [], untimed = [];
        foreach (var (from, to) in Pairs)
        {
            var (there, back) = (measured(from, to), measured(to, from));
            var (rate, latency) = ((there ?? back)?.Rate, there?.Latency ?? back?.Latency);
            if (latency is null && from < to)
                (rate is null ? missing : untimed).Add($"{names[from]} and {names[to]}");
            if (there is null)
                turned.Add($"{names[from]} → {names[to]}");
            _links[from, to] = (rate ?? 0, latency ?? 0);
        }

        string[] faults =
        [
            .. Said(missing, pairs => $"{source}: there is no measurement between {pairs}; measure every pair in at least one direction."),
            .. Said(untimed, pairs => $"{source}: no report has a min_rtt between {pairs}; measure once on Linux, without --reverse."),
        ];
        Notes = faults.Length > 0
            ? throw new InputException(faults)
            : [.. notes, .. Said(turned, ways => $"These directions were not measured, so the reverse direction is used: {ways}.")];
    }

    /// <summary>Which machine is which client, and what was not measured; a sentence each.</summary>
    public IReadOnlyList<string> Notes { get; }

    /// <summary>The files that were read.</summary>
    public IReadOnlyList<string> Files { get; private init; } = [];

    /// <inheritdoc cref="LinkTable.HasDoubtfulUnits"/>
    public bool HasDoubtfulUnits { get; private init; }

    private IEnumerable<int> Clients => Enumerable.Range(0, _links.GetLength(0));

    private IEnumerable<(int From, int To)> Pairs => Clients.SelectMany(from => Clients.Where(to => to != from).Select(to => (from, to)));

    /// <summary>Reads one table of links, or reports of iperf3.</summary>
    /// <param name="paths">Files, and directories with *.json files.</param>
    /// <param name="clients">Number of clients N.</param>
    /// <exception cref="InputException">A file is neither, or a pair of clients is missing. All faults are reported together.</exception>
    public static MeasuredLinks Read(IReadOnlyList<string> paths, int clients)
    {
        if (paths is [var table] && !Directory.Exists(table) && !IperfReport.IsAt(table))
            return OfTable(table, clients);
        var all = IperfReport.ReadAll(paths);
        var reports = all.ToDictionary(report => (report.From, report.To));
        var names = Numbered(all.SelectMany(report => (string[])[report.From, report.To]), clients, "--links: the reports cover");
        var limited = all.Where(report => report.IsLimited).Select(report => report.Path).Distinct().ToList();
        return new(
            "--links", names,
            (from, to) => reports.TryGetValue((names[from], names[to]), out var report) ? (report.Rate, report.Latency) : null,
            [
                Numbering(names),
                .. Said(limited, files => $"{files}: iperf3 reached its target bitrate (-b), so it measured that limit and not the link. "
                    + "The link may be faster; measure again without -b."),
            ])
        {
            Files = [.. all.Select(report => report.Path)],
        };
    }

    /// <summary>The table that <c>network: { kind: edges }</c> reads.</summary>
    public string Edges() => "from,to,bits_per_second,latency_s\n" + string.Concat(
        from way in Pairs
        let link = _links[way.From, way.To]
        select $"{way.From},{way.To},{link.Rate},{Seconds(link.Latency)}\n");

    /// <summary>
    /// The links to a server that stands at a client: the table that <c>network: { kind: trace }</c> reads, with the mean latency of both
    /// directions, and bits per second of the server's own link, which is as fast as its fastest edge.
    /// </summary>
    public (string Table, long Up, long Down) ServerAt(int root)
    {
        var (up, down) = (Clients.Max(i => _links[i, root].Rate), Clients.Max(i => _links[root, i].Rate));
        var rows = Clients.Select(i => i == root
            ? $"{i},{up},{down},0\n"
            : $"{i},{_links[i, root].Rate},{_links[root, i].Rate},{Seconds((_links[i, root].Latency + _links[root, i].Latency) / 2)}\n");
        return ("client,up_bps,down_bps,latency_s\n" + string.Concat(rows), up, down);
    }

    private static MeasuredLinks OfTable(string path, int clients)
    {
        ToolOutput.Reject(path);
        var table = LinkTable.Read(path);
        var isNumbered = table.Hosts.All(host => LinkTable.NumberOf(host) < clients);
        var names = isNumbered
            ? [.. Enumerable.Range(0, clients).Select(client => $"{client}")]
            : Numbered(table.Hosts, clients, $"{path}: the table covers");
        var edges = table.Numbered(names.Index().ToDictionary(name => name.Item, name => name.Index));
        return new(
            path, names, (from, to) => edges.TryGetValue((from, to), out var edge) ? edge : null,
            isNumbered ? table.Notes : table.Notes.Prepend(Numbering(names)))
        {
            Files = [path],
            HasDoubtfulUnits = table.HasDoubtfulUnits,
        };
    }

    private static string[] Numbered(IEnumerable<string> hosts, int clients, string subject)
    {
        string[] names = [.. Names.InNumericOrder(hosts.Distinct())];
        return names.Length == clients ? names : throw new InputException(
            $"{subject} {names.Length} machines ({string.Join(", ", names)}), but the experiment has {clients} clients; "
            + "each client needs one name or address that is the same everywhere.");
    }

    private static string Numbering(string[] names) =>
        $"Clients: {string.Join(", ", names.Select((name, client) => $"{client} is {name}"))}.";

    private static string Seconds(long nanoseconds) =>
        ((decimal)nanoseconds / Nanoseconds.PerSecond).ToString(CultureInfo.InvariantCulture);

    private static string[] Said(List<string> items, Func<string, string> sentence) => items.Count == 0
        ? []
        : [sentence(string.Join(", ", items.Take(Shown)) + (items.Count > Shown ? $", and {items.Count - Shown} more" : ""))];
}
