using System.IO.Compression;
using System.Text;

namespace Starling.Simulation.Tests.Experiments.Graphs;

/// <summary>Every valid file describes the edges 0 → 1, 1 → 2, 2 → 3, 3 → 0 and 0 → 2.</summary>
public sealed class GraphFormatsTests : IDisposable
{
    private const string Directed = "01 02 12 23 30", Undirected = "01 02 03 10 12 20 21 23 30 32";
    private const string Named = "a b {'km': 1.5, 'by': \"O'Neil; #1\"}\nb c {}\nc d {}\nd a {}\na c {}\n";
    private const string Table = "Our links\n,to,from,km\n0,Graz,\"Bern, CH\",0\n1,New York,Graz,2\n2,Oslo,New York,\n3,\"Bern, CH\",Oslo,1\n4,New York,\"Bern, CH\",1\n";
    private const string Gml =
        """
        Creator "a ] b" # node [
        graph
        [
          node [ id 10 label "Z&#252;rich" graphics [ id 7 ] ] node [ id 2 label "x" ] node [ id 1 label "x" ] node [ id 3 ]
          edge [ source 1 target 2 weight 0.5 ] edge [ target 3 source 2 ] edge [ source 3 target 10 ]
          edge [ source 10 target 1 ] edge [ source 1 target 3 ] edge [ source 1 target 3 ] edge [ source 3 target 3 ]
          directed 1
        ]
        """;

    private const string GraphMl =
        """
        <?xml version="1.0" encoding="utf-8"?>
        <graphml xmlns="http://graphml.graphdrawing.org/xmlns"><graph edgedefault="directed">
        <edge source="z" target="y"><data key="d"><node id="no"/></data></edge>
        <node id="z"/><node id="y"/><node id="x"/><node id="w"/>
        <edge source="y" target="x"/><edge source="x" target="w"/><edge source="w" target="z"/><edge source="z" target="x"/>
        </graph></graphml>
        """;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(Named)]
    [InlineData(Table)]
    [InlineData(Gml)]
    [InlineData(GraphMl)]
    [InlineData("a b\nb c\nc d\nd a\na c")]
    [InlineData("a,X b,X {}\nb,X c,Y {}\nc,Y d,X {}\nd,X a,X {}\na,X c,Y {}")]
    [InlineData("node1,node2\nnode2,node3\nnode3,node4\nnode4,node1\nnode1,node3")]
    [InlineData("\"a 1\"  b\nb c\nc d\nd \"a 1\"\n\"a 1\" c")]
    [InlineData("4\n0 1\n1 2\n2 3\n3 0\n0 2")]
    [InlineData("4 5\n0 1\n1 2\n2 3\n3 0\n0 2")]
    [InlineData("%%MatrixMarket matrix coordinate pattern general\n4 4 5\n1 2\n2 3\n3 4\n4 1\n1 3")]
    [InlineData("# ToNodeId\tFromNodeId\n9\t1\n10\t9\n200\t10\n1\t200\n10\t1")]
    [InlineData("0 1 2\n1 2 1\n2 3 2.5\n3 0 1 # slow\n0.0e0 2 7")]
    [InlineData("\uFEFFsep=;\r\nWeight;Target;Source\r\n0,5;1;0\r\n1;2;1\r\n1;3;2\r\n1;0;3\r\n1;2;0\r\n;;\r\n")]
    public void EveryFormat_GivesTheSameEdges(string text) => Assert.Equal(Directed, ListEdges(Read(text, isDirected: true)));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void UndirectedFile_HasBothDirections(bool isDirected)
    {
        Assert.Equal(Undirected, ListEdges(Read(Gml.Replace("directed 1", ""), isDirected)));
        Assert.Equal(Undirected, ListEdges(Read(GraphMl.Replace("\"directed", "\"undirected"), isDirected)));
    }

    [Fact]
    public void Sequence_MayHaveNamesAndAttributes()
    {
        var path = _folder.Write("graphs", "source,target,km,time\na,b,5,1\nb,c,5,0\nc,d,5,1\n");

        var mixing = GraphFiles.Sequence.Create(new(("path", path)), new(4, new(1)));

        Assert.Equal("12 21", ListEdges(mixing));
        Assert.Equal(4, mixing.Period[1].Messages);
    }

    [Fact]
    public void Experiment_TakesItsClientsFromTheFile_AndNotesWhatIsIgnored()
    {
        var topology = $"topology={{ kind: edges, directed: true, path: {_folder.Write("g.gml", Gml)} }}";

        var setup = ExperimentSetup.Load(Digits.Of("sgp", "data.clients=null", topology));

        Assert.Equal(4, setup.Clients);
        Assert.Matches(@"3 is 'Zürich'\. Edge weights .* ignored.*Self-loops are ignored \(1\)", string.Concat(setup.Notes));
    }

    [Theory]
    [InlineData("Oslo Rome {}\nNew York Rome {}", ":2: 'New York Rome' is ambiguous: node names")]
    [InlineData("0 1 2 3\n1 2\n2 3", ":2: '1 2' is ambiguous: line 1 has 4 cells")]
    [InlineData("0 1 3\n1 0 2\n2 1 3\n3 0 2", ":1: this may be an adjacency list")]
    [InlineData("0,1,0,1\n1,0,1,0\n0,1,0,1\n1,0,1,0", ":1: this may be an adjacency matrix")]
    [InlineData("0,0,1\n1,1,2\n2,2,3", ":1: '0 0 1' is ambiguous: a column may be")]
    [InlineData("u,v,weight\n0,1,1\n1,2,0\n2,3,1", ":3: the weight 0")]
    [InlineData("source,target,time\n0,1,1\n1,2,2\n2,3,1", ":1: the column 'time'")]
    [InlineData("from,source,to\n0,1,2\n1,2,3", ":1: the header")]
    [InlineData("4 3\n1 2\n1 3\n1 4", ":1: this is either an edge or")]
    [InlineData("5\n0 1\n1 2\n2 3", ":1: this line announces 5 nodes")]
    [InlineData("a b\nb c", ": the file has 3 nodes, not 4")]
    [InlineData("{\"nodes\": []}", ":1: expected an edge list, GML or GraphML")]
    [InlineData(Gml, ":5: this edge is one-way")]
    [InlineData(Gml + "\n" + Gml, ":12: this belongs to a second graph")]
    [InlineData("graph [\nnode [ id 1 ]\nnode [ id 1 ] ]", ":3: node '1' is declared twice")]
    [InlineData("graph [ node [ id 1 ]\nedge [ source 1 target 2 ] ]", ":2: the edge refers to node '2'")]
    [InlineData("graph [ node [ id 1\nid 2 ] ]", ":2: the key id is given twice")]
    [InlineData("graph [ edge [ source 1\nsource 2 ] ]", ":2: the key source is given twice")]
    [InlineData("graph [ directed 0\ndirected 1 ]", ":2: the key directed is given twice")]
    [InlineData("graph [ node [ id 1 ]", ":1: this list has no closing bracket")]
    [InlineData("<graphml><graph>\n<hyperedge/></graph></graphml>", ":2: hyperedges")]
    [InlineData("<graphml><graph><node id='a'>\n<graph/></node></graph></graphml>", ":2: this is a second or nested graph")]
    public void AmbiguousFile_IsRejectedWithLineAndCause(string text, string expected) =>
        Assert.StartsWith(_folder["graph"] + expected, Assert.Throws<InputException>(() => Read(text)).Message);

    [Fact]
    public void Gml_AcceptsListsWhoseNamesAreKeysOfOtherElements()
    {
        var withLists = Read("""
            graph [ id 7 id 8 node [ id 0 source 5 source 6 ] node [ id 1 ] node [ id 2 ] node [ id 3 ]
            edge [ source 0 target 1 id 3 id 4 ] edge [ source 1 target 2 ] edge [ source 2 target 3 ] ]
            """);

        Assert.Equal("01 10 12 21 23 32", ListEdges(withLists));
    }

    [Fact]
    public void Entities_AreNeverExpanded()
    {
        var other = new Uri(_folder.Write("other.xml", "<node id='v'/>"));
        foreach (var definition in (string[])[$"SYSTEM '{other}'", "'text'"])
        {
            var text = $"<!DOCTYPE graphml [<!ENTITY e {definition}>]><graphml><graph>&e;</graph></graphml>";
            Assert.Contains("undeclared entity 'e'", Assert.Throws<InputException>(() => Read(text)).Message);
        }
    }

    [Theory]
    [InlineData("graph [", "a [ ", 1, "nested more than 64")]
    [InlineData("<graphml>", "<a> ", 1, "nested more than 64")]
    [InlineData("<graphml>", "    ", 1025, "exceeds 64 MiB")]
    public void Limits_ApplyAfterDecompression(string start, string repeated, int blocks, string expected)
    {
        var block = Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat(repeated, 1 << 14)));
        using (var file = new GZipStream(File.Create(_folder["graph"]), CompressionLevel.Fastest))
        {
            file.Write(Encoding.UTF8.GetBytes(start));
            for (var i = 0; i < blocks; i++)
                file.Write(block);
        }

        Assert.Contains(expected, Assert.Throws<InputException>(() => Load(_folder["graph"], isDirected: false)).Message);
    }

    [Slow]
    [Theory]
    [InlineData(Named)]
    [InlineData(Table)]
    [InlineData(Gml)]
    [InlineData(GraphMl)]
    [InlineData("# u v w\n4\n0 1 2\n1 2 1\n2 3 2.5\n3 0 1\n0 2 7")]
    public void MutatedFile_IsReadOrRejectedByName(string text)
    {
        var errors = FileMutations.Create(Encoding.UTF8.GetBytes(text))
            .Select(bytes => Record.Exception(() => Load(_folder.Write("graph", bytes), isDirected: true))).OfType<Exception>().ToArray();

        Assert.NotEmpty(errors);
        Assert.All(errors, error => Assert.True(error is InputException && error.Message.Contains(_folder["graph"]), $"{error}"));
    }

    private MixingSchedule Read(string text, bool isDirected = false) => Load(_folder.Write("graph", text), isDirected);

    private static MixingSchedule Load(string path, bool isDirected) =>
        GraphFiles.Edges.Create(new(("path", path), ("directed", isDirected)), new(4, new(1)));

    private static string ListEdges(MixingSchedule mixing) => string.Join(
        ' ',
        from to in Enumerable.Range(0, mixing.Nodes)
        from edge in mixing.First.Row(to)
        where edge.From != to
        orderby edge.From, to
        select $"{edge.From}{to}");
}
