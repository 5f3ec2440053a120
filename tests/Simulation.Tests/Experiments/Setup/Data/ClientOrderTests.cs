using Starling.Experiments.Setup.Data;

namespace Starling.Simulation.Tests.Experiments.Setup.Data;

public sealed class ClientOrderTests : IDisposable
{
    private const string OneClass = "data={ source: digits, train_samples: 300, clients: 12, partition: { kind: pathological, classes_per_client: 1 } }";
    private const string Random = "data.order=random";
    private const string Edges = "hierarchy={ edge_servers: 2, cloud_every: 2 }";
    private const string Constant = "devices={ kind: constant, per_sample: 1ms }";
    private const string LogNormal = "devices={ kind: log-normal, per_sample: 1ms }";
    private const string Gossip = "algorithm={ name: dfedsam }";
    private const string Attack = "attack={ kind: label_flip, count: 2 }";
    private const string Link = "network={ kind: constant, up: 1Mbit, down: 1Mbit, server: { up: 1Mbit } }";
    private const string Halves = "[1, 1, 1, 1, 1, 1, 0.5, 0.5, 0.5, 0.5, 0.5, 0.5]";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Index_KeepsThePartition_AndRandomPermutesItsShardsByTheSeed()
    {
        var plain = Load().Data;
        var index = Load("data.order=index").Data;
        var shuffled = Load(Random);

        Assert.Equal(plain.Partition.Sha256, index.Partition.Sha256);
        Assert.Equal([0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 0, 1], ListClasses(index));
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

        Assert.Equal(Load(Noise).Data.Train.Sha256, Load(Noise, Random).Data.Train.Sha256);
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
    [InlineData("hierarchy", Edges)]
    [InlineData("topology", Gossip, "topology={ kind: ring }", Attack)]
    [InlineData("topology", Gossip, "topology={ kind: pairs, order: circle }", Attack)]
    [InlineData("participation.probabilities", "participation={ kind: bernoulli, probabilities: " + Halves + " }")]
    [InlineData("devices.seconds", "devices={ kind: durations, seconds: " + Halves + " }")]
    [InlineData("local.partial_work.per_client", "local.partial_work={ per_client: [1, 1, 1, 1, 1, 1, 3, 3, 3, 3, 3, 3] }")]
    [InlineData("attack.count", Attack)]
    [InlineData("schedule.wait_for", Constant, "schedule.wait_for=6")]
    [InlineData("schedule.deadline", LogNormal, Link, "schedule.deadline=1s")]
    public void AReader_GetsTheWarning_UntilAnOrderIsSet(string reader, params string[] sets)
    {
        var setup = Load(sets);

        var finding = Assert.Single(SetupFindings.Collect(setup), finding => finding.Topic == OrderNotes.Topic);
        Assert.Equal("warning", finding.Severity);
        Assert.StartsWith($"data.partition: with pathological, client i has class i mod 10, and {reader} also goes by", finding.Text);
        Assert.Contains(finding.Text, setup.Notes);
        Assert.Empty(OrderNotes.Collect(Load([.. sets, Random])));
        Assert.Empty(OrderNotes.Collect(Load([.. sets, "data.order=index"])));
    }

    [Theory]
    [InlineData("participation={ kind: uniform, count: 4 }")]
    [InlineData("participation={ kind: bernoulli, min: 0.1, mean: 0.5, label_alpha: 1 }")]
    [InlineData("participation={ kind: bernoulli, probabilities: [1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1] }")]
    [InlineData(LogNormal, "schedule.wait_for=6")]
    [InlineData(LogNormal, Link, "network.server.sharing=max_min", "schedule.deadline=1s")]
    [InlineData(Gossip, "topology={ kind: random-regular, degree: 3 }")]
    [InlineData("hierarchy={ edge_servers: 1, cloud_every: 2 }")]
    [InlineData(Edges, "data.partition={ kind: dirichlet, alpha: 1 }")]
    [InlineData(Edges, "data.partition.classes_per_client=10")]
    public void WithoutACoupling_ThereIsNoWarning(params string[] sets) => Assert.Empty(OrderNotes.Collect(Load(sets)));

    [Theory]
    [InlineData("data.groups: client i is in group i mod 2", "data.partition={ kind: iid }", "data.groups={ count: 2, by: labels }")]
    [InlineData("data.partition: with feature-noise", "data.partition={ kind: feature-noise, sigma: 1 }")]
    [InlineData("data.partition: with pathological, the clients have the classes in", "data.clients=5", "data.partition.classes_per_client=2")]
    [InlineData("data.synthetic: with fcube", "data={ source: synthetic, synthetic: { kind: fcube }, clients: 4 }")]
    public void TheWarning_StatesTheRuleOfTheData(string start, params string[] sets) =>
        Assert.StartsWith(start, Assert.Single(OrderNotes.Collect(Load([Edges, .. sets]))).Text);

    [Theory]
    [InlineData("the hub of the star", Gossip, "topology={ kind: star }")]
    [InlineData("schedule.wait_for favours them", Constant, "schedule.wait_for=6")]
    public void TheFirstClientsAsAttackers_GetAWarningWithAnyData(string cause, params string[] sets)
    {
        var note = Assert.Single(OrderNotes.Collect(Load([.. sets, Random, Attack]))).Text;

        Assert.Contains(cause, note);
        Assert.Contains("attack.clients", note);
        Assert.Empty(OrderNotes.Collect(Load([.. sets, Random, "attack={ kind: label_flip, clients: [3, 7] }"])));
    }

    [Fact]
    public void ListReaders_HasAllKeysInOrder()
    {
        var experiment = Digits.Of("dfedsam", Attack, Constant, $"network={{ kind: edges, path: {_folder.Write("links.csv", "")} }}");

        Assert.Equal(["topology", "network.path", "attack.count"], ClientOrder.ListReaders(experiment));
    }

    [Fact]
    public void NamedClients_RejectRandom_AndGetAnotherRemedy()
    {
        var data = WriteClients("east", "north", "south", "west");

        Assert.StartsWith("data.order: random cannot move", Assert.Throws<InputException>(() => Load(data, Random)).Message);
        Assert.DoesNotContain("random", Assert.Single(OrderNotes.Collect(Load(data, Edges, "data.groups={ count: 2, by: labels }"))).Text);
        Assert.Equal(2, Load(data, "data.partition={ kind: iid }", "data.clients=2", Random).Clients);
    }

    [Theory]
    [InlineData(true, "client_1", "client_2", "client_10")]
    [InlineData(true, "v2_9", "v2_10", "v2_11")]
    [InlineData(false, "client_01", "client_02", "client_10")]
    [InlineData(false, "a_10", "a_2", "b_3")]
    public void NumberedNamesOutOfOrder_GetAWarningIfAKeyUsesNumbers(bool isDue, params string[] names)
    {
        var data = WriteClients(names);

        Assert.Equal(isDue, OrderNotes.Collect(Load(data, "devices={ kind: durations, seconds: [1, 2, 3] }")).Any());
        Assert.Empty(OrderNotes.Collect(Load(data)));
    }

    [Theory]
    [InlineData("1,2\n2,10\n", "position", true)]
    [InlineData("c1,c2\nc2,c10\n", "position", false)]
    [InlineData("c1,c2\nc2,c10\n", "names", false)]
    public void NumberedNames_GetNoWarningForAGraphWithTheirNames(string edges, string match, bool isDue)
    {
        var topology = $"topology={{ kind: edges, path: {_folder.Write("graph.csv", edges)}, match: {match} }}";
        const string Note = "data: 'c10.csv' is client 1 and 'c2.csv' is client 2, but topology refers to clients by number. Pad the "
            + "numbers in the names with zeros to the same length.";

        Assert.Equal(isDue ? [Note] : [], RunFinding.ListTexts(OrderNotes.Collect(Load(WriteClients("c1", "c2", "c10"), Gossip, topology))));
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
