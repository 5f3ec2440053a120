using System.Globalization;

namespace Starling.Simulation.Tests.Experiments.Setup;

public sealed class PlacementTests : IDisposable
{
    private const string OneClass = "data={ source: digits, train_samples: 300, clients: 12, partition: { kind: pathological, classes_per_client: 1 } }";
    private const string Isolated = "topology={ kind: isolated }";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("topology={ kind: grid }")]
    [InlineData("topology={ kind: one-peer-exponential }")]
    [InlineData("topology={ kind: pairs, order: circle }")]
    [InlineData("topology={ kind: pairs }")]
    [InlineData("topology={ kind: random-regular, degree: 3, redraw_every: 2 }")]
    public void APlacement_RenumbersEveryGraphOfTheRunInOneWay_AndKeepsTheDataAndTheGap(string graph)
    {
        var plain = Load(graph, Place("index"), "algorithm.gossip_steps=2");
        var placed = Load(graph, Place("random"), "algorithm.gossip_steps=2");
        var clientAt = placed.Mixing!.ClientAt!;

        Assert.NotEqual(Enumerable.Range(0, 12), clientAt);
        Assert.NotEqual(clientAt, Load(graph, Place("random"), "seed=8").Mixing!.ClientAt);
        foreach (var (round, phase, node) in Enumerable.Range(0, 120).Select(i => (1 + (i / 24), i / 12 % 2, i % 12)))
        {
            var expected = plain.Mixing!.At(round, phase).Row(node).Select(edge => edge with { From = clientAt[edge.From] });
            Assert.Equal(expected.OrderBy(edge => edge.From), placed.Mixing.At(round, phase).Row(clientAt[node]));
        }

        Assert.Equal(plain.Data.Partition.Sha256, placed.Data.Partition.Sha256);
        Assert.True(Heterogeneity.SpectralGap(plain) > 0);
        Assert.Equal(Heterogeneity.SpectralGap(plain), Heterogeneity.SpectralGap(placed));
    }

    [Fact]
    public void HubsAndLeaves_OrderTheClientsByDegree_AndTheNodesKeepTheirNames()
    {
        var path = _folder.Write("named.csv", "a,hub\nb,hub\nc,hub\nd,hub\nd,e\n");
        string[] sets = ["data.clients=6", "data.partition={ kind: iid }", $"topology={{ kind: edges, path: '{path}' }}"];

        var hubs = Load([.. sets, Place("hubs")]);
        var leaves = Load([.. sets, Place("leaves")]);

        Assert.Equal([4, 2, 1, 1, 1, 1], Enumerable.Range(0, 6).Select(hubs.Mixing!.First.InDegree));
        Assert.Equal([1, 1, 1, 1, 2, 4], Enumerable.Range(0, 6).Select(leaves.Mixing!.First.InDegree));
        Assert.Equal(["hub", "d"], hubs.NodeNames!.Take(2));
    }

    // With four clients of each class on a ring, the best arrangements are known: blocks, and a repeated sequence.
    [Fact]
    public void ClusteredAndMixed_FindTheExtremeArrangements()
    {
        var ring = FixedGraphs.Ring.Create(OptionValues.None, new(8, default));
        double Measure(string placement) =>
            LabelMixing.MeasureDistance(NodePlacement.Apply(placement, ring, new(8, default) { ClassCounts = Count }), 1, Count)!.Value;

        Assert.Equal(1.0 / 3, Measure("clustered"), tolerance: 1e-6);
        Assert.Equal(1.0 / 6, Measure("mixed"), tolerance: 1e-6);

        static IReadOnlyList<int> Count(int client) => client < 4 ? [5, 0] : [0, 7];
    }

    [Integration]
    [Fact]
    public void OnARingOf100_MixedIsBetterThanRandom_AndRandomThanClustered()
    {
        string[] sets = ["data={ source: digits, clients: 100, partition: { kind: dirichlet-per-client, alpha: 0.1 } }", "rounds=20", "evaluation.every=0"];

        var runs = Array.ConvertAll(["mixed", "random", "clustered"], placement => Run([.. sets, "local.learning_rate=0.5", Place(placement)]));

        var distances = Array.ConvertAll(runs, run => Manifest.Read(Path.Combine(run.Directory, "manifest.json")).NeighbourhoodDistance!.Value);
        var accuracies = Array.ConvertAll(runs, run => run.Records[^1].MeanNodeAccuracy!.Value);
        Assert.True(distances[0] + 0.05 < distances[1] && distances[1] + 0.05 < distances[2], string.Join(' ', distances));
        Assert.True(accuracies[0] > accuracies[1] && accuracies[1] > accuracies[2], string.Join(' ', accuracies));
    }

    [Fact]
    public void TheDefault_IsTheIndex_AndAWalkFollowsAPlacement()
    {
        string[] walk = ["algorithm={ name: fedavg }", "participation={ kind: walk }"];

        Assert.Null(Load().Mixing!.ClientAt);
        Assert.Equal(Graph.From(Load(Place("random")).Mixing!.First).Edges, Load([.. walk, Place("random")]).Problem.Graph!.Edges);
        Assert.Equal([1, 11], Load(walk).Problem.Graph!.Neighbours(0));
    }

    [Theory]
    [InlineData("this graph is resampled", "topology={ kind: pairs, placement: hubs }")]
    [InlineData("this graph is resampled", "topology={ kind: erdos-renyi, p: 0.5, redraw_every: 1, placement: mixed }")]
    [InlineData("needs class labels", "topology.placement=mixed", "model.loss=half_squared_error", "data.partition={ kind: iid }")]
    [InlineData("needs the data of all clients", "topology.placement=clustered", "data.external_clients=1")]
    [InlineData("topology.match: names already", "topology={ kind: edges, path: FILE, match: names, placement: random }")]
    [InlineData("links of network.kind: edges", "topology.placement=random", "devices={ kind: constant, per_sample: 1ms }", "network={ kind: edges, path: FILE }")]
    [InlineData("needs a graph with edges", Isolated, "algorithm={ name: ad_psgd }", "local.steps=1")]
    [InlineData("needs a graph with edges", Isolated, "algorithm={ name: fedavg }", "participation={ kind: walk }")]
    public void AnUndefinedCombination_IsRejectedWithItsReason(string reason, params string[] sets)
    {
        var path = _folder.Write("edges.csv", "0,1\n");

        var error = Assert.ThrowsAny<InputException>(() => Load([.. sets.Select(set => set.Replace("FILE", $"'{path}'"))]));

        Assert.Contains(reason, error.Message);
    }

    [Fact]
    public void ASearchOfMinutes_IsRejected()
    {
        var nodes = new Nodes(150, default) { ClassCounts = _ => new int[1000] };

        var error = Assert.Throws<InputException>(() => NodePlacement.Apply("mixed", FixedGraphs.Complete.Create(OptionValues.None, nodes), nodes));

        Assert.Contains("would take minutes", error.Message);
    }

    [Fact]
    public void APlugIn_KeepsItsOwnPlacementOption_AndItsOwnIsolatedGraph()
    {
        var seen = new List<object?>();
        var own = new Kind<MixingSchedule, Nodes>("isolated", "", [Option.Choice("placement", "north", "", "north", "random")], (options, nodes) =>
        {
            seen.Add(options["placement"]);
            return FixedGraphs.Ring.Create(OptionValues.None, nodes);
        });
        var catalogue = Catalogue.BuiltIn with { Topologies = [.. Catalogue.BuiltIn.Topologies, own] };
        MixingSchedule Create(string kind) =>
            TopologyKeys.CreateGraph(ExperimentFile.ParseTopology(kind, ["placement=random"], catalogue), catalogue, new(6, default));

        Assert.Null(Create("isolated").ClientAt);
        Assert.Equal(["random"], seen);
        Assert.NotNull(Create("ring").ClientAt);
    }

    [Theory]
    [InlineData("topology.placement=mixed")]
    [InlineData("evaluation.per_node=true")]
    [InlineData("evaluation.metrics=[gradient_dissimilarity]")]
    [InlineData(Isolated)]
    [InlineData(OneClass)]
    public void ExternalClients_GetNoKeyOfThePlacement(string set)
    {
        var setup = ExperimentSetup.Load(Digits.Of("dfedsam", set));

        Assert.DoesNotMatch("placement|per_node|isolated|dissimilarity|shuffled", ExternalConfiguration.Write(setup));
    }

    // The hub sends and receives five messages, and each leaf one.
    [Integration]
    [Fact]
    public void TheBytesAndTimes_FollowThePlacedGraph()
    {
        string[] sets =
        [
            "data.clients=6", "data.partition={ kind: iid }", "topology={ kind: star }", "rounds=1",
            "devices={ kind: durations, seconds: [9, 1, 1, 1, 1, 1] }",
        ];

        var run = Run([.. sets, Place("leaves")]);
        var rows = File.ReadAllLines(Path.Combine(run.Directory, "clients.csv")).Select(line => line.Split(',')).ToArray();
        double[] Read(string name) => [.. rows[1..].Select(row => double.Parse(row[Array.IndexOf(rows[0], name)], CultureInfo.InvariantCulture))];

        Assert.Equal([1, 1, 1, 1, 1, 5], Read("bytes_up").Select(bytes => bytes / (4 * Digits.Dim)));

        // Only the hub waits for the slow client 0.
        Assert.Equal([5], Enumerable.Range(0, 6).Where(client => Read("idle_seconds")[client] > 7));
    }

    [Integration]
    [Fact]
    public void IsolatedNodes_TrainAsIfEachWereTheOnlyClient_AndGetNoAdviceOnConsensus()
    {
        string[] sets = ["local.batch_size=full", "rounds=12", "local.learning_rate=0.5"];
        var run = Run([.. sets, Isolated, "algorithm={ name: dfedavg }", "evaluation.per_node=true"]);
        var manifest = Manifest.Read(Path.Combine(run.Directory, "manifest.json"));

        var alone = Enumerable.Range(0, 12).Select(client => TrainAlone(client)[^1].TestLoss!.Value);

        Assert.Equal(alone.Average(), run.Records[^1].ExtraOf("mean_node_loss")!.Value, tolerance: 1e-4);
        Assert.All(run.Records, record => Assert.Equal(0, record.BytesUp + record.BytesDown));
        Assert.Equal(0, manifest.SpectralGap);
        Assert.DoesNotContain(manifest.Observations, text => text.Contains("consensus", StringComparison.Ordinal) || text.Contains("topology", StringComparison.Ordinal));

        IReadOnlyList<RoundRecord> TrainAlone(int client)
        {
            var row = string.Join(',', Enumerable.Range(0, 12).Select(other => other == client ? 1 : 0)) + "\n";
            var trace = _folder.Write($"{client}.csv", string.Concat(Enumerable.Repeat(row, 12)));
            string[] only = ["algorithm={ name: fedavg }", "topology=null", $"participation={{ kind: trace, path: '{trace}' }}", "evaluation.every=0"];
            return Run([.. sets, .. only]).Records;
        }
    }

    [Slow]
    [Fact]
    public void EverySynchronousGossipAlgorithm_RunsOnIsolatedNodes_AndSendsNothing() => Assert.All(
        AlgorithmCatalogue.All.Where(entry => entry is { Kind: AlgorithmKind.Gossip, IsAsynchronous: false, NeedsPairs: false }),
        entry => Assert.Equal(0, new Recorder().Run(Digits.In(_folder.Path, entry.Name, Isolated, "rounds=2")).Sum(record => record.BytesUp)));

    private static string Place(string placement) => $"topology.placement={placement}";

    private static RunSetup Load(params string[] sets) => ExperimentSetup.Load(Digits.Of("dfedsam", [OneClass, .. sets]));

    private Recorder Run(params string[] sets)
    {
        var run = new Recorder();
        run.Run(Digits.In(_folder.Path, "dfedsam", [OneClass, .. sets]));
        return run;
    }
}
