namespace Starling.Simulation.Tests.Timing.Clients;

/// <summary>Times and presences from files.</summary>
public sealed class TraceTests : IDisposable
{
    private static readonly Population _clients = new(4, 10, new(3));

    private readonly TempFolder _folder = new();

    [NumPyFact]
    public void FedScaleCapacities_AreDealtToClients()
    {
        NumPy.Run(_folder.Path, "import pickle; pickle.dump({7: {'computation': 10.0, 'communication': 1000}, 2: {'computation': 20.0, 'communication': 500}}, open('a', 'wb'))");
        var devices = DeviceTimes.Kinds.Named("trace").Create(new(("path", _folder["a"]), ("format", "fedscale")), _clients);
        var network = NetworkTimes.Kinds.Named("trace").Create(new(("path", _folder["a"]), ("format", "fedscale")), new(_clients, devices, null));
        var times = new ClientTimes(devices, network, _clients.Key, [1, 1, 1, 1]);

        var work = Enumerable.Range(0, 4).Select(client => times.OfWork(client, 0)).ToArray();
        Assert.Equal([30_000_000, 60_000_000], work[..2].Order());
        Assert.Equal(work[..2], work[2..]);
        Assert.Equal(Array.ConvertAll(work, time => time == 30_000_000 ? 1_024_000L : 512_000L), network.Up);
    }

    [NumPyFact]
    public void AnotherDictionary_IsNoFedScaleTrace()
    {
        NumPy.Run(_folder.Path, "import pickle; pickle.dump({'phone': {'computation': 10.0}}, open('a', 'wb'))");

        var fault = Assert.Throws<InputException>(() => DeviceTimes.Kinds.Named("trace").Create(new(("path", _folder["a"]), ("format", "fedscale")), _clients));

        Assert.Contains("this is not a FedScale trace", fault.Message);
    }

    [NumPyFact]
    public void FedScaleBehaviours_RepeatAfterTheirLastInstant()
    {
        NumPy.Run(_folder.Path, "import pickle; pickle.dump({1: {'active': [0, 50], 'inactive': [10], 'finish_time': 100}}, open('b', 'wb'))");
        var there = Availability.Kinds.Named("trace").Create(new(("path", _folder["b"]), ("format", "fedscale")), _clients);

        Assert.Equal((true, Seconds(10)), there.At(0, 0));
        Assert.Equal((false, Seconds(50)), there.At(0, Seconds(10)));
        Assert.Equal((true, Seconds(110)), there.At(0, Seconds(60)));
        Assert.Equal((false, Seconds(150)), there.At(3, Seconds(120)));
    }

    [Theory]
    [InlineData("client,ns_per_sample\n0,1\n1,2\n", "must count from 0 to 3")]
    [InlineData("client,ns_per_sample\n0,1\n1,2\n2,-3\n3,4\n", "'ns_per_sample' in row 3 is -3; use 0 or more")]
    [InlineData("client,ns_per_sampel\n0,1\n", "unknown column 'ns_per_sampel'; remove it, or rename it to one of client, ns_per_sample")]
    [InlineData("client,ns_per_sample\n0,x\n1,2,3\n", "line 2, column 'ns_per_sample': 'x' is not a finite number")]
    public void WrongTables_AreRefused(string text, string fault)
    {
        File.WriteAllText(_folder["speeds.csv"], text);
        var options = new OptionValues(("path", _folder["speeds.csv"]), ("format", "csv"));

        Assert.Contains(fault, Assert.Throws<InputException>(() => DeviceTimes.Kinds.Named("trace").Create(options, _clients)).Message);
    }

    public void Dispose() => _folder.Dispose();

    private static long Seconds(int seconds) => seconds * 1_000_000_000L;
}
