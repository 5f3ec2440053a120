namespace Starling.Simulation.Tests.Experiments.Setup;

/// <summary>Widths, groups and graphs are what the experiment describes, or a note says that they are not.</summary>
public sealed class ExperimentDesignTests : IDisposable
{
    private const string OneClassEach = "data={ source: digits, clients: 200, partition: { kind: pathological, classes_per_client: 1 } }";
    private const string TwoGroups = "data.groups={ count: 2, by: rotation }";
    private const string TwoWidths = "algorithm.widths=[1, 0.5]";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void WidthsAndGroups_AreIndependentOfTheClass_AndOfEachOther()
    {
        var setup = Load("heterofl", OneClassEach, TwoWidths, TwoGroups);

        var wide = Enumerable.Range(0, 200).Where(client => setup.Problem.SubModels![client].Width == 1).ToArray();
        var rotated = Enumerable.Range(0, 200).Where(client => setup.Data.Groups!.GroupOf(client) == 1).ToArray();
        Assert.All([wide, rotated], clients => Assert.Equal((100, 10), (clients.Length, clients.DistinctBy(i => i % 10).Count())));
        Assert.InRange(wide.Intersect(rotated).Count(), 35, 65);
    }

    [Theory]
    [InlineData("iid", "[1, 0.5]")]
    [InlineData("pathological", "[1, 0.5, 1, 0.5, 1, 0.5]")]
    public void Widths_KeepTheirOrder_WithARandomPartitionOrOneEntryPerClient(string partition, string widths)
    {
        var setup = Load("heterofl", $"data.partition={{ kind: {partition} }}", $"algorithm.widths={widths}");

        Assert.Equal([1, 0.5, 1, 0.5, 1, 0.5], Enumerable.Range(0, 6).Select(client => setup.Problem.SubModels![client].Width));
        Assert.Null(setup.Experiment.Corrections);
    }

    [Fact]
    public void ClientsInTheOrderOfASortedFile_GetANote()
    {
        var path = _folder.Write("sorted.csv", "x,label\n" + string.Concat(Enumerable.Range(0, 40).Select(i => $"{i}.5,{i / 10}\n")));
        var data = $"data={{ source: csv, path: {path}, clients: 4, test_fraction: 0, partition: {{ kind: contiguous }} }}";

        AssertNote("the clients of width 1 hold only 2 of 4 classes", Load("heterofl", data, TwoWidths));
        AssertNote("no training sample has class 1, 3", Load("fedavg", data, "data.order=index", "data.groups={ count: 2, by: labels }"));
    }

    [Fact]
    public void ResampledGraph_HasEachEdgeWithProbabilityP()
    {
        var mixing = Load("dfedavg", "topology={ kind: erdos-renyi, p: 0.1, redraw_every: 1 }").Mixing!;

        Assert.Equal(0.1, Enumerable.Range(1, 1000).Average(round => mixing.At(round, 0).Messages / 30.0), tolerance: 0.01);
    }

    [Theory]
    [InlineData("edges", "receiver,sender", "{1},{0}")]
    [InlineData("edges", "# Directed graph\n# ToNodeId\tFromNodeId", "{1}\t{0}")]
    [InlineData("edges", "\"dst_id\";\"src_id\"", "{1};{0}")]
    [InlineData("edges", "s,t", "{0},{1}")]
    [InlineData("sequence", "source,target,time", "{0},{1},0")]
    [InlineData("sequence", "u v t", "{0} {1} 0")]
    [InlineData("sequence", "day,to,from", "0,{1},{0}")]
    [InlineData("sequence", "# a random graph", "0,{0},{1}")]
    public void ColumnsOfAnEdgeList_AreFoundByName(string kind, string header, string line)
    {
        var mixing = LoadRing(kind, header, line).Mixing!;

        Assert.Equal([0, 1], Assert.Single(mixing.Period).Row(1).Select(edge => edge.From));
    }

    [Theory]
    [InlineData("source,target,weight")]
    [InlineData("source,target,day")]
    [InlineData("time,source,sender")]
    public void ContradictingHeader_IsRejected(string header) =>
        Assert.Contains($"ring.csv:1: the header '{header.Replace(',', ' ')}'", Assert.Throws<InputException>(() => LoadRing("sequence", header, "0,{0},{1}")).Message);

    [Fact]
    public void RoundsThatDoNotConnectTheClients_GetANote()
    {
        AssertNote("only the first 5 of 6 graphs, which do not connect", LoadRing("sequence", "", "5,{0},{1}"));
        AssertNote("do not connect the nodes", Load("dfedavg", "topology={ kind: erdos-renyi, p: 0.001, redraw_every: 2 }"));
        AssertNote("the cloud never aggregates", Load("fedavg", "hierarchy={ edge_servers: 2, cloud_every: 6 }"));
        Assert.Empty(DesignNotes.Collect(LoadRing("sequence", "", "4,{0},{1}")));
        Assert.Empty(DesignNotes.Collect(Load("fedavg", "hierarchy={ edge_servers: 2, cloud_every: 5 }")));
    }

    [Slow]
    [Fact]
    public void TorchvisionInitialisation_HasTheVarianceTwoOverFanOut()
    {
        var setup = Load("fedavg", "model={ kind: resnet18-gn, stem: pooled, init: torchvision }");

        var parameters = setup.Start.ToArray();
        Assert.All(setup.Architecture.Layout.Slots.Where(slot => slot.Shape.Count == 4), slot =>
        {
            var variance = new ArraySegment<float>(parameters, slot.Offset, 3000).Average(value => (double)value * value);
            Assert.Equal(2, variance * slot.Length / slot.Shape[1], tolerance: 0.2);
        });
    }

    private static RunSetup Load(string algorithm, params string[] sets) => ExperimentSetup.Load(Digits.Of(algorithm, sets));

    private static void AssertNote(string text, RunSetup setup) => Assert.Contains(text, string.Join('\n', setup.Notes));

    // Node i sends to node i + 1.
    private RunSetup LoadRing(string kind, string header, string line)
    {
        var lines = Enumerable.Range(0, 6).Select(i => line.Replace("{0}", $"{i}").Replace("{1}", $"{(i + 1) % 6}"));
        var path = _folder.Write("ring.csv", string.Join('\n', lines.Prepend(header)));
        return Load("sgp", $"topology={{ kind: {kind}, path: {path}, directed: true }}");
    }
}
