namespace Starling.Simulation.Tests.Experiments.Setup.Data;

public sealed class ClientOrderTests : IDisposable
{
    private const string OneClass = "data={ source: digits, train_samples: 300, clients: 12, partition: { kind: pathological, classes_per_client: 1 } }";
    private const string Random = "data.order=random";
    private const string Groups = "data.groups={ count: 2, by: labels }";
    private const string Gossip = "algorithm={ name: dfedsam }";
    private const string Attack = "attack={ kind: label_flip, count: 2 }";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Index_KeepsThePartition_AndRandomPermutesItsShardsByTheSeed()
    {
        var plain = Load("data.order=index").Data;
        var shuffled = Load(Random);

        Assert.Equal(shuffled.File.Text, Load().File.Text);
        Assert.Equal([0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 0, 1], ListClasses(plain));
        Assert.NotEqual(plain.Partition.Sha256, shuffled.Data.Partition.Sha256);
        Assert.Equal(ListShards(plain).Order(), ListShards(shuffled.Data).Order());
        Assert.NotEqual(ListClasses(plain), ListClasses(shuffled.Data));
        Assert.NotEqual(ListClasses(shuffled.Data), ListClasses(Load(Random, "seed=8").Data));
    }

    [Fact]
    public void Random_KeepsTheNoiseOfEachSample_AndShufflesTheGroups()
    {
        const string Noise = "data.partition={ kind: feature-noise, sigma: 1 }";
        var groups = Load("data.partition={ kind: iid }", "data.groups={ count: 2, by: labels }", Random).Data.Groups!;

        Assert.Equal(Load(Noise, "data.order=index").Data.Train.Sha256, Load(Noise, Random).Data.Train.Sha256);
        Assert.Equal(6, Enumerable.Range(0, 12).Sum(groups.GroupOf));
        Assert.Contains(Enumerable.Range(0, 12), client => groups.GroupOf(client) != client % 2);
    }

    [Theory]
    [Integration]
    [InlineData("fedau")]
    [InlineData("dfedsam")]
    public void Random_Resumes(string algorithm) =>
        Interruption.AssertSameRounds(Digits.In(_folder.Path, algorithm, OneClass, Random), after: 2);

    [Theory]
    [InlineData(true, "data.partition={ kind: feature-noise, sigma: 1 }")]
    [InlineData(true, "data.partition={ kind: iid }", Groups)]
    [InlineData(true, "data.partition=null", Groups)]
    [InlineData(true, "data={ source: synthetic, synthetic: { kind: fcube }, clients: 4 }")]
    [InlineData(true, Gossip, "topology={ kind: ring }", Attack)]
    [InlineData(false, "data.partition={ kind: dirichlet, alpha: 1 }")]
    public void TheOrder_IsRandomByDefault_IfTheDataWouldFollowTheIndex(bool isRandom, params string[] sets) =>
        Assert.Equal(isRandom, Load(sets).File.Text.Contains("  order: random\n", StringComparison.Ordinal));

    [Integration]
    [Fact]
    public void TheAttackers_AreDrawnFromTheSeed_AndListedInTheManifest()
    {
        var bySeed = Enumerable.Range(1, 20).Select(seed => Load(Attack, $"seed={seed}").Attack!.Clients).ToArray();
        var run = new Recorder();
        run.Run(Digits.In(_folder.Path, "fedavg", OneClass, Attack, "seed=1", "rounds=1"));

        Assert.All(bySeed, attackers => Assert.Equal(2, attackers.Count));
        Assert.InRange(bySeed.SelectMany(attackers => attackers).Distinct().Count(), 10, 12);
        Assert.True(bySeed[0].IsSubsetOf(Load(Attack, "seed=1", "attack.count=3").Attack!.Clients));
        Assert.Equal(bySeed[0].Order(), new Run(run.Directory).Manifest.Attackers!);
        Assert.Equal([3, 7], Load("attack={ kind: label_flip, clients: [3, 7] }").Attack!.Clients.Order());
    }

    [Fact]
    public void NamedClients_StayInPlace_AndTheirGroupsAreDrawn()
    {
        var data = WriteClients("east", "north", "south", "west");

        Assert.StartsWith("data.order: random cannot move", Assert.Throws<InputException>(() => Load(data, Random)).Message);
        Assert.Equal(Load(data).Data.Partition.Sha256, Load(data, Groups).Data.Partition.Sha256);
        Assert.Equal([0, 1], Enumerable.Range(1, 8).Select(seed => Load(data, Groups, $"seed={seed}").Data.Groups!.GroupOf(0)).Distinct().Order());
        Assert.Equal([0, 1, 0, 1], Enumerable.Range(0, 4).Select(Load(data, Groups, "data.order=index").Data.Groups!.GroupOf));
        Assert.Equal(2, Load(data, "data.partition={ kind: iid }", "data.clients=2", Random).Clients);
    }

    [Theory]
    [InlineData("client_1", "client_2", "client_10")]
    [InlineData("v2_9", "v2_10", "v10_1")]
    [InlineData("client_01", "client_02", "client_10")]
    public void NumberedNames_BecomeClientsInNumericOrder(params string[] names) =>
        Assert.Equal(names.Select(name => $"{name}.csv"), Load(WriteClients(names)).Data.ClientNames);

    [Theory]
    [InlineData("hub.csv", "1,0\n1,2\n")]
    [InlineData("hub.csv", "c2,c10\nc2,c1\n")]
    [InlineData("hub.gml", "graph [ node [ id 0 label \"1\" ] node [ id 1 label \"2\" ] node [ id 2 label \"0\" ] edge [ source 0 target 1 ] edge [ source 0 target 2 ] ]")]
    public void TheNumberOfANode_IsThatOfItsClient(string file, string graph)
    {
        var setup = Load(WriteClients("c1", "c2", "c10"), Gossip, $"topology={{ kind: edges, path: {_folder.Write(file, graph)} }}");

        Assert.Equal([1, 2, 1], Enumerable.Range(0, 3).Select(node => Graph.From(setup.Mixing!.First).Neighbours(node).Count));
    }

    [Theory]
    [InlineData("south", "column 'client': clients are given by number; write 1 in place of 'south'.")]
    [InlineData("west", "'west' is not a finite number; clients are given by number, from 0.")]
    public void ANameInATrace_GetsItsNumber(string cell, string end)
    {
        var trace = _folder.Write("speeds.csv", $"client,ns_per_sample\n0,1\n{cell},2\n");

        var error = Assert.Throws<InputException>(() => Load(WriteClients("north", "south"), $"devices={{ kind: trace, path: {trace} }}"));

        Assert.EndsWith(end, error.Message);
    }

    private static RunSetup Load(params string[] sets) => ExperimentSetup.Load(Digits.Of("fedavg", [OneClass, .. sets]));

    private static int[] ListClasses(FederatedData data) =>
        [.. Enumerable.Range(0, data.Partition.Clients).Select(client => data.Train.Labels[data.Partition.Samples(client).Span[0]])];

    private static string[] ListShards(FederatedData data) =>
        [.. Enumerable.Range(0, data.Partition.Clients).Select(client => string.Join(' ', data.Partition.Samples(client).ToArray()))];

    private string WriteClients(params string[] names)
    {
        Directory.CreateDirectory(_folder["sites"]);
        foreach (var (number, name) in names.Index())
            _folder.Write($"sites/{name}.csv", "x,label\n" + string.Concat(Enumerable.Range(0, 10).Select(i => $"{number}.{i},{i % 2}\n")));
        return $"data={{ source: csv, path: {_folder["sites"]} }}";
    }
}
