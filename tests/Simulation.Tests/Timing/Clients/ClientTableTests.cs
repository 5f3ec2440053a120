using System.Text;

namespace Starling.Simulation.Tests.Timing.Clients;

/// <summary>Tables of clients, edges and rounds, as spreadsheets and NumPy write them.</summary>
public sealed class ClientTableTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("client,up_bps,down_bps,latency_s\n0,1000000,8e6,0.01\n1,2000000,8e6,0.02\n")]
    [InlineData("client;up_bps;down_bps;latency_s\r\n0;1000000;8000000;0,01\r\n1;2000000;8000000;0,02\r\n")]
    [InlineData("\"client\";\"up_bps\";\"down_bps\";\"latency_s\"\n\"0\";\"1000000\";\"8000000\";\"0,01\"\n1;2000000;8000000;0,02\n")]
    [InlineData("\uFEFFsep=;\nclient;up_bps;down_bps;latency_s;\n0;1000000;8000000;0,01;\n1;2000000;8000000;0,02;\n;;;;\n")]
    [InlineData("Our clients\n\nClient\tUp bps\tDown bps\tLatency s\n0\t1\u00A0000\u00A0000\t8000000\t0,01\n1\t2000000\t8000000\t0,02\n")]
    [InlineData("# client,up_bps,down_bps,latency_s\n0.0e+00,1.0e+06,8.0e+06,1.0e-02\n1.0e+00,2.0e+06,8.0e+06,2.0e-02\n")]
    public void LinkSpeeds_AreReadAlike(string text)
    {
        var table = Read(text);

        Assert.Equal([1_000_000, 2_000_000], table.Speeds("up_bps"));
        Assert.Equal([10_000_000, 20_000_000], table.Times("latency_s"));
    }

    [Theory]
    [InlineData("client;latency_s\n0;1,250\n", "'1,250' in line 2 is ambiguous")]
    [InlineData("client;latency_s\n0;1,5\n1;2.5\n", "decimal commas (line 2) and decimal points (line 3)")]
    [InlineData("client,latency_s\n0,1,5\n", "line 2: the row has 3 cells, but the header has 2")]
    [InlineData("client,latency\n0,1\n", "line 1: unknown column 'latency'; remove it, or rename it to one of client, ns_per_sample")]
    [InlineData(",client,latency_s\n0,0,1\n", "column 1 has no name but contains values, so it is probably an index")]
    [InlineData("client,latency_s\n0,\n", "line 2, column 'latency_s': the cell is empty")]
    public void WhatIsUnclear_IsRefused(string text, string expected) =>
        Assert.Contains(expected, Assert.Throws<InputException>(() => Read(text)).Message);

    [Theory]
    [InlineData("0,1\n1,2\n2,0\n")]
    [InlineData("0;1\r\n1;2\r\n2;0\r\n;\r\n")]
    [InlineData("\"0\",\"1\"\n\"1\",\"2\"\n\"2\",\"0\"\n")]
    [InlineData("0.000000000000000000e+00 1.000000000000000000e+00\n1e+00 2e+00\n2e+00 0e+00\n")]
    [InlineData("0 1 {}\n1 2 {}\n2 0 {}\n")]
    [InlineData("# Nodes: 3 Edges: 3\n# From\tTo\n0\t1\n1\t2  # the long one\n2\t0")]
    [InlineData("sep=,\nfrom,to,\n0,1,\n1, 2,\n\n2 0\n")]
    [InlineData("0,0;1,0\n1,0;2,0\n2,0;0,0\n")]
    public void Edges_AreReadAlike(string text)
    {
        var graph = Graph(text).First;

        Assert.Equal([0, 1, 2], graph.Row(0).Select(edge => edge.From).Order());
        Assert.Equal(6, graph.Messages);
    }

    [Theory]
    [InlineData("0,1\n1,x\n", ":2: an edge must be two node IDs, such as '0,3', but this line is '1 x'.")]
    [InlineData("0,1\n1,0.5\n", ":2: an edge must be two node IDs")]
    [InlineData("0 1 {'weight': 3.0}\n", "the file has 2 nodes, not 3")]
    [InlineData("0,1\n-1,0\n", ":2: an edge must be two node IDs")]
    [InlineData("#DIV/0!,1\n1,2\n2,0\n0,2\n", ":1: an edge must be two node IDs, such as '0,3', but this line is '#DIV/0! 1'.")]
    [InlineData("from,to\n", "the file contains no edges")]
    public void WhatIsNoEdge_IsRefused(string text, string expected) =>
        Assert.Contains(expected, Assert.Throws<InputException>(() => Graph(text)).Message);

    [Theory]
    [InlineData("1,0,1\n0,1,1\n")]
    [InlineData("1.000000000000000000e+00,0.000000000000000000e+00,1.000000000000000000e+00\n0e+00,1e+00,1e+00\n")]
    [InlineData("a;b;c\r\nTrue;False;True\r\nFalse;True;True\r\n")]
    [InlineData("1 0 1\n0 1 1")]
    public void RowsOfParticipation_AreReadAlike(string text)
    {
        var kind = Catalogue.BuiltIn.Participation.Named("trace");
        var trace = kind.Create(new(("path", _folder.Write("trace.csv", text))), new(3, 2, new(1)));

        Assert.Equal([0, 2], trace.Participants(1));
        Assert.Equal([1, 2], trace.Participants(2));
    }

    private ClientTable Read(string text) =>
        ClientTable.Read(new(("path", _folder.Write("a.csv", Encoding.UTF8.GetBytes(text))), ("format", "csv")), FileFormat.LinkSpeeds);

    private MixingSchedule Graph(string text) =>
        Catalogue.BuiltIn.Topologies.Named("edges").Create(new(("path", _folder.Write("edges.csv", text))), new(3, new(1), 1));
}
