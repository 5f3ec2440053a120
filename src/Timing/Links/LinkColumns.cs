using System.Text.RegularExpressions;

namespace Starling.Timing.Links;

/// <summary>What a column of a table of links contains.</summary>
internal enum LinkRole
{
    Other,
    From,
    To,
    Rate,
    Latency,
    RoundTrip,
}

/// <summary>A column of a table of links.</summary>
/// <param name="Index">Its position, 0-based.</param>
/// <param name="Name">Its heading.</param>
/// <param name="Role">What it contains.</param>
/// <param name="Unit">Bits per second, or nanoseconds, of a number without a unit; null if the heading has no unit.</param>
internal sealed record LinkColumn(int Index, string Name, LinkRole Role, double? Unit = null);

/// <summary>The columns of a table of links, recognised by headings such as latency_s, Bandwidth (Mbit/s) or rtt_ms.</summary>
/// <param name="Latency">The one-way latency or, if the table has none, the round-trip time.</param>
/// <param name="Unused">The other columns that have a heading.</param>
internal sealed partial record LinkColumns(LinkColumn From, LinkColumn To, LinkColumn Rate, LinkColumn Latency, LinkColumn[] Unused)
{
    /// <summary>Recognises the headings.</summary>
    /// <exception cref="InputException">A column is missing or appears twice. All faults are reported together.</exception>
    public static LinkColumns Read(string path, CsvStart start)
    {
        LinkColumn[] all = [.. start.Columns.Index().Where(column => !start.IsUnnamed(column.Index)).Select(Recognise)];
        var (faults, place) = (new List<string>(), $"{path}, line {start.Line}");
        var isOneWay = Array.Exists(all, column => column.Role == LinkRole.Latency);
        LinkColumn[] used =
        [
            Single(LinkRole.From, "sender", "from"),
            Single(LinkRole.To, "receiver", "to"),
            Single(LinkRole.Rate, "bandwidth", "bits_per_second or bandwidth_mbit"),
            Single(isOneWay ? LinkRole.Latency : LinkRole.RoundTrip, "latency", "latency_s, latency_ms or rtt_ms"),
        ];
        return faults.Count == 0 ? new(used[0], used[1], used[2], used[3], [.. all.Except(used)]) : throw new InputException(faults);

        LinkColumn Single(LinkRole role, string content, string names)
        {
            var found = Array.FindAll(all, column => column.Role == role);

            // Beside "from", a column "source" is a remark.
            if (Array.FindAll(found, column => Names.Find(FileFormat.EdgeSpeeds.Arrays, column.Name) >= 0) is [var usual])
                return usual;
            if (found.Length == 0)
                faults.Add($"{place}: there is no column for the {content} among {Listed(all)}; name it {names}.");
            else if (found.Length > 1)
                faults.Add($"{place}: the columns {Listed(found)} all give the {content}; keep one.");
            return found.FirstOrDefault()!;
        }
    }

    /// <summary>Lists the headings of columns for a message.</summary>
    public static string Listed(IEnumerable<LinkColumn> columns) => string.Join(", ", columns.Select(column => $"'{column.Name}'"));

    /// <summary>Returns the end of a link that a lower-case word names, or null.</summary>
    public static LinkRole? FindEndpoint(string word) => word switch
    {
        "from" or "source" or "src" or "sender" => LinkRole.From,
        "to" or "destination" or "dst" or "dest" or "target" or "receiver" => LinkRole.To,
        _ => null,
    };

    private static LinkColumn Recognise((int Index, string Name) column)
    {
        // NumPy writes "# " before the first heading.
        var heading = column.Name.TrimStart('#', ' ');

        // A unit alone, such as bits_per_second or Mbps. A column such as "bytes" is an amount instead.
        if (LinkUnits.OfRate(heading) is { } rate && !Amount().IsMatch(heading))
            return new(column.Index, column.Name, LinkRole.Rate, rate);
        var match = Heading().Match(heading);
        var (word, unit) = (match.Groups["word"].Value.ToLowerInvariant(), match.Groups["unit"].Value);
        var (role, size) = word switch
        {
            _ when FindEndpoint(word) is { } endpoint && unit is "" or "host" => (endpoint, (double?)1),
            "bandwidth" or "throughput" or "bitrate" or "rate" or "speed" or "bw" => (LinkRole.Rate, LinkUnits.OfRate(unit)),
            "latency" or "delay" => (LinkRole.Latency, LinkUnits.OfTime(unit)),
            "rtt" or "ping" => (LinkRole.RoundTrip, LinkUnits.OfTime(unit)),
            _ => (LinkRole.Other, null),
        };
        return new(column.Index, column.Name, size is null && unit.Length > 0 ? LinkRole.Other : role, size);
    }

    [GeneratedRegex("^(?:bits|[kmgt]?i?(?:b|bytes?))$", RegexOptions.CultureInvariant | RegexOptions.IgnoreCase)]
    private static partial Regex Amount();

    [GeneratedRegex(@"^(?<word>[A-Za-z]*)[\s_\-/(\[]*(?:in[ _])?(?<unit>.*?)[\s)\]]*$", RegexOptions.CultureInvariant)]
    private static partial Regex Heading();
}
