namespace Starling.Simulation.Tests.Experiments.Graphs;

/// <summary>A star around north, whose clients are the files east.csv, north.csv, south.csv and west.csv.</summary>
public sealed class NodeMatchingTests : IDisposable
{
    private static readonly string[] _sites = ["east", "north", "south", "west"];

    private readonly TempFolder _folder = new();

    public NodeMatchingTests()
    {
        Directory.CreateDirectory(_folder["sites"]);
        foreach (var (number, site) in _sites.Index())
            _folder.Write($"sites/{site}.csv", "x,label\n" + string.Concat(Enumerable.Range(0, 10).Select(i => $"{number}.{i},{i % 2}\n")));
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("graphml", "dfedavg")]
    [InlineData("gml", "dfedsam")]
    [InlineData("graphml", "ad_psgd")]
    public void ByPosition_AnotherOrderIsRejected_UnlessThePlacementIsWritten(string format, string algorithm)
    {
        var experiment = Describe(algorithm, WriteStar(format, "north", "south", "east", "west"), "position");

        var error = Assert.Throws<InputException>(() => Simulator.Load(experiment));

        Assert.Contains("the client 'east.csv' is the node 'north'; set topology.match: names, or topology.placement: index", error.Message);
        Assert.Empty(DesignNotes.Collect(Simulator.Load(experiment.With("topology.placement", "index"))));
        Assert.Empty(DesignNotes.Collect(Simulator.Load(Describe(algorithm, WriteStar(format, _sites), "position"))));
    }

    [Theory]
    [InlineData("dfedsam")]
    [InlineData("ad_psgd")]
    public void ByNames_NorthIsTheHub_InEveryFormatAndOrder(string algorithm)
    {
        var numbered = Train(Describe(algorithm, _folder.Write("numbers.edges", "1,0\n1,2\n1,3\n"), "position"));

        Assert.Equal(numbered, Train(Describe(algorithm, WriteStar("graphml", "north", "south", "east", "west"), "names")));
        Assert.Equal(numbered, Train(Describe(algorithm, WriteStar("graphml", "west", "east", "south", "north"), "names")));
        Assert.Equal(numbered, Train(Describe(algorithm, WriteStar("gml", "south", "west", "north", "east"), "names")));
        Assert.Equal(numbered, Train(Describe(algorithm, _folder.Write("a.edges", "west,north\nnorth,south\nnorth,east.csv\n"), "names")));
        var byPosition = Describe(algorithm, WriteStar("graphml", "north", "south", "east", "west"), "position");
        Assert.NotEqual(numbered, Train(byPosition.With("topology.placement", "index")));
    }

    [Theory]
    [InlineData("north,West\nnorth,east\nnorth,south\n", "the client 'east.csv' is the node 'West'; set topology.match: names")]
    [InlineData("north,east\nnorth,south\nnorth,centre\n", "the client 'east.csv' is the node 'centre' and not 'east'; give each node")]
    public void ByPosition_ANodeWithAnotherClientsName_IsRejected(string edges, string text)
    {
        var experiment = Describe("dfedsam", _folder.Write("a.edges", edges), "position");

        Assert.Contains(text, Assert.Throws<InputException>(() => Simulator.Load(experiment)).Message);
    }

    [Fact]
    public void ByNames_IgnoresCase()
    {
        var exact = Describe("dfedsam", WriteStar("graphml", "west", "north", "south", "east"), "names");
        var loose = Describe("dfedsam", _folder.Write("a.edges", "north,West\nnorth,EAST\nnorth,south\n"), "names");

        Assert.Equal(Train(exact), Train(loose));
    }

    [Fact]
    public void ByNames_IgnoresLeadingZerosAndCase_OnlyIfOnePartnerIsLeft()
    {
        Assert.Equal([1, 2, 0], NodeMatching.MatchNames("g", ["100", "7", "10"], ["007.csv", "010.csv", "100.csv"], 3));
        Assert.Equal([1, 0], NodeMatching.MatchNames("g", ["a", "A"], ["A.csv", "a.csv"], 2));
        Assert.Throws<InputException>(() => NodeMatching.MatchNames("g", ["ab", "AB"], ["Ab.csv", "aB.csv"], 2));
    }

    [Fact]
    public void NodesFromZero_AreNotTakenForClientsThatAreCalledOneToN() =>
        Assert.Null(NodeMatching.DescribeMismatch(names: null, ["1", "2", "3"]));

    [Fact]
    public void ANameWithoutAPartner_ListsBothSides()
    {
        var error = Assert.Throws<InputException>(
            () => Simulator.Load(Describe("dfedavg", WriteStar("graphml", "north", "Sud", "east", "centre", "west"), "names")));

        Assert.Contains("Nodes: 'Sud', 'centre'. Clients: 'south.csv'.", error.Message);
    }

    [Fact]
    public void ClientsWithoutNames_AreRejected()
    {
        var topology = $"topology={{ kind: edges, path: {WriteStar("graphml", _sites)}, match: names }}";

        var error = Assert.Throws<InputException>(() => Simulator.Load(Digits.Of("dfedavg", "data.clients=4", topology)));

        Assert.Contains("needs a name for each client", error.Message);
    }

    private static string Train(Experiment experiment) =>
        new Simulator(TimeProvider.System).Run(experiment, new Recorder(), CancellationToken.None).FinalHash;

    private Experiment Describe(string algorithm, string graph, string match) => Digits.In(
        _folder["runs"], algorithm, "rounds=2", $"data={{ source: csv, path: {_folder["sites"]} }}",
        $"topology={{ kind: edges, path: {graph}, match: {match} }}");

    private string WriteStar(string format, params string[] nodes)
    {
        var hub = Array.IndexOf(nodes, "north");
        var leaves = nodes.Index().Where(node => node.Index != hub).ToArray();
        var text = format == "gml"
            ? $"graph [ {string.Concat(nodes.Select((name, id) => $"node [ id {id} label \"{name}\" ] "))}"
                + $"{string.Concat(leaves.Select(leaf => $"edge [ source {hub} target {leaf.Index} ] "))}]"
            : $"<graphml><graph edgedefault='undirected'>{string.Concat(nodes.Select(name => $"<node id='{name}'/>"))}"
                + $"{string.Concat(leaves.Select(leaf => $"<edge source='north' target='{leaf.Item}'/>"))}</graph></graphml>";
        return _folder.Write($"{string.Concat(nodes)}.{format}", text);
    }
}
