using System.Text.RegularExpressions;

namespace Starling.Timing.Links;

/// <summary>Recognises the terminal output of measuring tools, which users pass in place of a report or a table.</summary>
internal static partial class ToolOutput
{
    private const int Searched = 4096;
    private const string Remedy =
        "measure with `iperf3 -c HOST -J > FILE.json`, or write a CSV file with from,to,bits_per_second,latency_s";

    /// <summary>Rejects a file that contains the text output of iperf or ping.</summary>
    /// <exception cref="InputException">It does, or it cannot be read.</exception>
    public static void Reject(string path)
    {
        var start = InputFile.Read(path, file =>
        {
            var buffer = new char[Searched];
            return new string(buffer, 0, new StreamReader(file).ReadBlock(buffer));
        });
        if (Iperf().IsMatch(start))
            throw new InputException($"{path}: this is the text output of iperf3, not a JSON report; {Remedy}.");
        if (Ping().IsMatch(start))
            throw new InputException($"{path}: this is the output of ping, which does not measure bandwidth; {Remedy}.");
    }

    [GeneratedRegex(
        @"^(?:Connecting to host |Client connecting to |Server listening on |iperf3: error|\[ *(?:ID|SUM|\d+)\].*(?:Interval|bits/sec))",
        RegexOptions.CultureInvariant | RegexOptions.Multiline)]
    private static partial Regex Iperf();

    [GeneratedRegex(
        @"^(?:PING6? ?\S* ?\(|Pinging \S+ .*bytes of data|\d+ bytes from |--- \S+ ping6? statistics|(?:rtt|round-trip) min/avg/max)",
        RegexOptions.CultureInvariant | RegexOptions.Multiline)]
    private static partial Regex Ping();
}
