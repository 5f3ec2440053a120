namespace Starling.Simulation.Tests.Timing.Links;

public sealed class MeasuredLinksTests : IDisposable
{
    private const string Header = "from,to,bits_per_second,latency_s\n";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(Header + "0,1,8e8,0.0005")]
    [InlineData("# From,To,Bits Per Second,LATENCY_S\n0.0,1e0,8e8,5e-4")]
    [InlineData(Header + "0,1,800Mbit,0.5ms")]
    [InlineData(Header + "0,1,0.8 Gbits/sec,500 µs")]
    [InlineData(Header + "0,1,100MB/s,0.0005s")]
    [InlineData("from,to,bandwidth (Mbit/s),latency [ms]\n0,1,800,0.5")]
    [InlineData("src;dst;Gbps;delay_us\n0;1;0,8;500")]
    [InlineData("Sender\tReceiver\tMbps\tDelay (ms)\n0\t1\t800\t0.5")]
    [InlineData("from,to,mbit_per_second,rtt_ms\n0,1,800,1")]
    [InlineData("from,to,bandwidth,latency\n0,1,800mbps,0.5ms")]
    [InlineData(Header + "0,0,-,\n0,1,8e8,0.0005\n1,1,inf,0")]
    [InlineData("from,to,bits_per_second,latency_s,source,remark\n0,0,0,0\n0,1,8e8,0.0005,iperf,\"at night, twice\"")]
    [InlineData(Header + "b.example,b.example,0,0\na.example,b.example,8e8,0.0005")]
    [InlineData(Header + "9,10,8e8,0.0005")]
    public void EverySpellingOfATable_GivesTheSameLinks(string text)
    {
        var links = Read(text);

        Assert.Equal(Header + "0,1,800000000,0.0005\n1,0,800000000,0.0005\n", links.Edges());
        Assert.False(links.HasDoubtfulUnits);
    }

    [Theory]
    [InlineData(Header + "b,a,9e8,0.001", "Clients: 0 is a, 1 is b.")]
    [InlineData(Header + "10,9,9e8,0.001", "Clients: 0 is 9, 1 is 10.")]
    [InlineData(Header + "0,1,40,0.001", "a bandwidth of 40 bit/s looks like a value in Mbit/s")]
    [InlineData(Header + "0,1,9e8,45", "a latency of 45 s looks like a value in ms")]
    [InlineData("from,to,Mbit/s,ping (ms),loss\n0,1,900,1,0", "'ping (ms)' is a round-trip time")]
    [InlineData("from,to,Mbit/s,ping (ms),loss\n0,1,900,1,0", "these columns are not used: 'loss'")]
    public void WhatMayBeMisread_IsNoted(string text, string note) => Assert.Contains(note, string.Join('\n', Read(text).Notes));

    [Fact]
    public void ASlowLinkWithUnits_IsNotDoubted() => Assert.False(Read(Header + "0,1,40bit,45s").HasDoubtfulUnits);

    [Theory]
    [InlineData("from,to,bandwidth,latency_s\n0,1,900,0", "line 2, column 'bandwidth': '900' has no unit")]
    [InlineData(Header + "0,1,900mb/s,0", "'900mb/s' has an unknown or ambiguous unit")]
    [InlineData(Header + "0,1,0.9,0", "'0.9' is too small")]
    [InlineData(Header + "0,1,9e8,0,5", "the row has 5 cells, but the header has 4")]
    [InlineData(Header + "a,b,9e8,0\na,b,9e8,0", "line 3: the edge a → b appears twice")]
    [InlineData(Header + "a,b,9e8,0\nb,A,9e8,0", "the table covers 3 machines (A, a, b), but the experiment has 2 clients")]
    [InlineData("from,to,Mbps,Gbps,latency_s\n0,1,1,1,0", "the columns 'Mbps', 'Gbps' all give the bandwidth")]
    [InlineData("from,to,bytes,latency_s\n0,1,1,0", "there is no column for the bandwidth")]
    [InlineData("Connecting to host b, port 5201\n[ ID] Interval  Transfer  Bitrate", "this is the text output of iperf3")]
    [InlineData("PING b (10.0.0.2) 56(84) bytes of data.\n", "this is the output of ping")]
    [InlineData("\r\nPinging 10.0.0.2 with 32 bytes of data:\r\n", "this is the output of ping")]
    public void WhatIsNoTableOfLinks_IsRejectedInOneLine(string text, string fault) =>
        Assert.Contains(fault, Assert.Single(Assert.Throws<InputException>(() => Read(text)).Faults));

    [Fact]
    public void ATwoWayReport_GivesBothDirections_WithTheSendersLatency() => Assert.Equal(
        Header + "0,1,400000000,0.00025\n1,0,90000000,0.00025\n",
        Read(Report("\"num_streams\": 1", 4e8, TwoStreams, """, "sum_received_bidir_reverse": { "bits_per_second": 9e7 }""")).Edges());

    [Fact]
    public void ATwoWayReportWithoutTotals_IsRejected() => Assert.Contains(
        "no total for each direction", Assert.Throws<InputException>(() => Read(Report("", 4e8, TwoStreams))).Message);

    [Theory]
    [InlineData(5e7, 1, 5.01e7, true)]
    [InlineData(5e7, 2, 9.9e7, true)]
    [InlineData(5e7, 2, 6e7, false)]
    [InlineData(0, 1, 6e7, false)]
    public void AReportThatReachedItsLimit_IsNoted(double target, int streams, double rate, bool isNoted) => Assert.Equal(
        isNoted,
        Read(Report($"\"target_bitrate\": {target}, \"num_streams\": {streams}", rate, """{ "sender": { "min_rtt": 500 } }"""))
            .Notes.Any(note => note.Contains("measured that limit and not the link", StringComparison.Ordinal)));

    [Fact]
    public void ARun_ReadsUnitsAndNotesDoubts_ButNeedsNodeNumbers()
    {
        var edges = EdgeTimes.Read(_folder.Write("edges.csv", Header + "0,0,,\n0,1,900Mbit,12\n"), 2);

        Assert.Equal((900_000_000, 12_000_000_000), edges.For(0, 1));
        Assert.Contains("looks like a value in ms", Assert.Single(edges.Notes));
        Assert.Contains(
            "line 2: the row refers to a → b, but nodes are numbered from 0 to 1",
            Assert.Throws<InputException>(() => EdgeTimes.Read(_folder.Write("named.csv", Header + "a,b,9e8,0\n"), 2)).Message);
    }

    private static string TwoStreams => """{ "sender": { "min_rtt": 500, "sender": true } }, { "sender": { "min_rtt": 60, "sender": false } }""";

    private static string Report(string test, double rate, string streams, string more = "") =>
        $$"""
        { "start": { "connected": [{ "local_host": "a", "remote_host": "b" }], "test_start": { {{test}} } },
          "end": { "streams": [{{streams}}], "sum_received": { "bits_per_second": {{rate}} }{{more}} } }
        """;

    private MeasuredLinks Read(string text) => MeasuredLinks.Read([_folder.Write("measured", text)], clients: 2);
}
