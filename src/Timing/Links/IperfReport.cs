using System.Text.Json;

namespace Starling.Timing.Links;

/// <summary>What <c>iperf3 -J</c> measured of one direction between two machines.</summary>
/// <param name="Path">Its file.</param>
/// <param name="From">Address of the sender.</param>
/// <param name="To">Address of the receiver.</param>
/// <param name="Rate">Bits per second that arrived, at least 1.</param>
/// <param name="Latency">Half of the shortest round trip, nanoseconds; null where the report has none, as those of receivers.</param>
internal sealed record IperfReport(string Path, string From, string To, long Rate, long? Latency)
{
    private const int MaxBytes = 64 << 20;
    private const string Remedy = "create reports with `iperf3 -c HOST -J`, one file per test";

    // Headers and the start of a connection keep a limited test slightly below its target.
    private const double NearLimit = 0.9;

    /// <summary>Whether the test reached the limit that was set with <c>-b</c>, so that the link may be faster.</summary>
    public bool IsLimited { get; private init; }

    /// <summary>Whether a file is JSON, by its name or its first character.</summary>
    /// <exception cref="InputException">It cannot be read.</exception>
    public static bool IsAt(string path) => IsNamed(path) || InputFile.Read(path, file => new StreamReader(file).Peek() == '{');

    /// <summary>Reads files, and the *.json of folders.</summary>
    /// <exception cref="InputException">One is not a report of a TCP test, or a direction was measured twice.</exception>
    public static IReadOnlyList<IperfReport> ReadAll(IEnumerable<string> paths)
    {
        var (reports, faults) = (new List<IperfReport>(), new List<string>());
        foreach (var path in paths.SelectMany(FilesAt))
        {
            try
            {
                ToolOutput.Reject(path);
                reports.AddRange(InputFile.Read(path, file => Read(path, file)));
            }
            catch (InputException e)
            {
                faults.AddRange(e.Faults);
            }
        }

        faults.AddRange(
            from same in reports.GroupBy(report => $"{report.From} → {report.To}", report => report.Path)
            where same.Count() > 1
            select $"{string.Join(", ", same)}: these reports all measure {same.Key}; keep one.");
        return faults.Count == 0 ? reports : throw new InputException(faults);
    }

    private static bool IsNamed(string path) => path.EndsWith(".json", StringComparison.OrdinalIgnoreCase);

    private static string[] FilesAt(string path) => !Directory.Exists(path) ? [path]
        : Directory.GetFiles(path).Where(file => IsNamed(file) && System.IO.Path.GetFileName(file)[0] != '.')
            .Order(StringComparer.Ordinal).ToArray() is { Length: > 0 } files ? files
        : throw new InputException($"{path}: the directory contains no *.json report; {Remedy}.");

    private static IperfReport[] Read(string path, FileStream file)
    {
        if (file.Length > MaxBytes)
            throw new InputException($"{path}: larger than {MaxBytes >> 20} MiB, the limit for an iperf3 report; {Remedy}.");
        try
        {
            // PowerShell writes UTF-16.
            using var document = JsonDocument.Parse(new StreamReader(file).ReadToEnd());
            return Parse(path, document.RootElement);
        }
        catch (JsonException e)
        {
            throw new InputException($"{path}, line {e.LineNumber + 1}: this is not a single JSON report; {Remedy}.");
        }
    }

    private static IperfReport[] Parse(string path, JsonElement report)
    {
        if (Text("error") is { } error)
            throw new InputException($"{path}: iperf3 failed ({error}); measure again.");
        if (Text("start.test_start.protocol") is not (null or "TCP"))
            throw new InputException($"{path}: this is not a TCP test; measure without --udp.");
        var (local, remote) = (Host("start.connected.0.local_host"), Host("start.connected.0.remote_host"));
        if (local == remote)
            throw new InputException($"{path}: both ends are {local}; measure between two machines.");
        const string Received = "end.sum_received.bits_per_second", Returned = "end.sum_received_bidir_reverse.bits_per_second";
        JsonElement[] streams = Find(report, "end.streams") is { ValueKind: JsonValueKind.Array } list ? [.. list.EnumerateArray()] : [];
        var sending = Array.FindAll(streams, stream => Find(stream, "sender.sender")?.ValueKind != JsonValueKind.False);
        var isTwoWay = Number(Returned) is not null;
        if (!isTwoWay && sending.Length > 0 && sending.Length < streams.Length)
            throw new InputException($"{path}: this --bidir report has no total for each direction; measure without --bidir.");

        // In a two-way test, only the streams that this end sends have a meaningful round-trip time.
        var latency = (isTwoWay ? sending : streams) is [var first, ..] ? LatencyOf(first) : null;
        var isOfServer = Find(report, "start.accepted_connection") is not null;
        var (from, to) = (Number("start.test_start.reverse") == 1) == isOfServer ? (local, remote) : (remote, local);

        // The limit of -b applies to each stream.
        var limit = (Number("start.test_start.target_bitrate") ?? Number("start.target_bitrate"))
            * (Number("start.test_start.num_streams") ?? 1);

        // The server does not learn what arrived at the client.
        return isTwoWay && !isOfServer
            ? [Way(from, to, Received, latency), Way(to, from, Returned, null)]
            : [Way(from, to, Received, latency)];

        IperfReport Way(string sender, string receiver, string key, long? delay) => Number(key) is double bits and >= 1 and < 1e18
            ? new(path, sender, receiver, Nanoseconds.Round(bits), delay) { IsLimited = limit > 0 && bits >= NearLimit * limit }
            : throw Lacks(key);

        string? Text(string key) => Find(report, key) is { ValueKind: JsonValueKind.String } text ? text.GetString() : null;

        double? Number(string key) => Find(report, key) is { ValueKind: JsonValueKind.Number } number ? number.GetDouble() : null;

        string Host(string key) => Text(key) ?? throw Lacks(key);

        InputException Lacks(string key) => new($"{path}: {key} is missing or invalid; {Remedy}.");
    }

    private static long? LatencyOf(JsonElement stream) =>
        Find(stream, "sender.min_rtt") is { ValueKind: JsonValueKind.Number } number && number.GetDouble() is > 0 and < 1e12 and var trip
            ? Nanoseconds.Round(trip * 1000 / 2)
            : null;

    // By names with dots between them; 0 is the first of a list.
    private static JsonElement? Find(JsonElement node, string key)
    {
        foreach (var name in key.Split('.'))
        {
            if (name == "0" && node.ValueKind == JsonValueKind.Array && node.GetArrayLength() > 0)
                node = node[0];
            else if (node.ValueKind == JsonValueKind.Object && node.TryGetProperty(name, out var inner))
                node = inner;
            else
                return null;
        }

        return node;
    }
}
