namespace Starling.Simulation.Tests.Rounds;

[Slow]
public sealed class ShardedTrainingTests : IDisposable
{
    private const string PlusPlus = "algorithm={ name: zero, node_size: 3, partition: secondary, weight_bits: 8, gradient_bits: 4 }";
    private const string Devices = "devices={ kind: constant, per_sample: 1ms }", Links = "network={ kind: constant, up: 8Mbit, down: 8Mbit }";
    private readonly Outcomes _runs = new();

    public void Dispose() => _runs.Dispose();

    [Fact]
    public void WithoutRounding_ZeroIsFedOptWithOneStepOfRate1() => Outcomes.AssertSameLosses(
        _runs.Run("fedopt", "local.steps=1", "local.learning_rate=1", "algorithm.server_learning_rate=0.05"),
        _runs.Run("zero", "local.steps=1", "algorithm.weight_bits=32", "algorithm.gradient_bits=32", "algorithm.optimizer.kind=adam"));

    [Theory]
    [InlineData("all", 16, 16, 2.99, 0.005)]
    [InlineData("secondary", 8, 4, 0.747, 0.0005)]
    public void ANodeOf8Among384Workers_SendsThePapersShareOfTheModel(string partition, int weights, int gradients, double share, double within)
    {
        const int dim = 393_216;
        var layout = new Starling.Algorithms.Distributed.ZeroLayout(
            new(dim, 384, 1024), 8, Enum.Parse<Starling.Algorithms.Distributed.ZeroPartition>(partition, ignoreCase: true), 2, weights, gradients);

        Assert.Equal(share, layout.Exchange(1).BetweenNodes / 48.0 / (2 * dim), within);
    }

    [Fact]
    public void Rounding_TiesToEven_AndClampsTheLargestPositiveValue()
    {
        var shards = new Starling.Algorithms.Distributed.Shards(Dim: 6, Count: 2, Block: 2);

        Assert.Equal([7, 2, -3, 0, 0, 0.875f], shards.Round(Vector.Of(8, 2.5f, -3, 0, 0, 1), 4).ToArray());
        Assert.Equal([256, 260, 260, -256, 0, 1], shards.Round(Vector.Of(257, 259, 261, -257, 0, 1), 16).ToArray());
    }

    [Theory]
    [InlineData(4)]
    [InlineData(8)]
    public void LongBlocks_AreQuantizedByTheSameFormula_AndKeepANaN(int bits)
    {
        var (shards, half) = (new Starling.Algorithms.Distributed.Shards(Dim: 67, Count: 1, Block: 67), 1 << (bits - 1));
        float[] values = [.. Enumerable.Range(0, 67).Select(i => (32 - (i % 65)) * 0.375f)];
        var c = half / 12.0;

        Assert.Equal(values.Select(v => (float)(Math.Min(Math.Round(v * c), half - 1) * (1 / c))), shards.Round(Vector.Of(values), bits).ToArray());
        values[3] = float.NaN;
        Assert.All(shards.Round(Vector.Of(values), bits).ToArray(), value => Assert.True(float.IsNaN(value)));
    }

    [Fact]
    public void Bytes_AreThoseOfThePlan_WithOrWithoutAClock()
    {
        Recorder[] runs = [_runs.Run("zero", PlusPlus), _runs.Run("zero", PlusPlus, Devices), _runs.Run("zero", PlusPlus, Devices, Links)];

        Assert.All(runs, run =>
        {
            Assert.Equal(RunPlan.Of(run.Setup!).TotalUp, run.Records.Sum(record => record.BytesUp));
            Assert.Equal(Outcomes.Column(runs[2], "bytes_up"), Outcomes.Column(run, "bytes_up"));
            Assert.Equal(runs[2].Records[^1].StateHash, run.Records[^1].StateHash);
        });
    }

    [Fact]
    public void AnInterruptedRun_Resumes() => _runs.AssertResumes(2, "zero", PlusPlus, "algorithm.optimizer.kind=adam", Devices, Links);

    [Theory]
    [InlineData("algorithm.node_size: 6 workers do not fill nodes of 4; use a divisor of 6", "algorithm.node_size=4")]
    [InlineData("algorithm.weight_group: groups of 2 do not fill a node of 3", "algorithm.node_size=3", "algorithm.partition=levels")]
    [InlineData("algorithm.weight_bits: 12 is not allowed; use 32, 16 or 8", "algorithm.weight_bits=12")]
    [InlineData("algorithm.gradient_bits: 6 is not allowed", "algorithm.gradient_bits=6")]
    [InlineData("network.sites: each site must be one node", Devices, Links, "network.sites=[{ clients: 6, up: 1Mbit, down: 1Mbit }]")]
    [InlineData("network.all_reduce: ", Devices, Links, "network.all_reduce=ring")]
    [InlineData("network.server.up: the workers of zero communicate without a server", Devices, Links, "network.server.up=1Mbit")]
    [InlineData("local.epochs: zero needs the same number of micro-batches", "local={ epochs: 1, learning_rate: 0.1 }")]
    [InlineData("local.momentum: zero has its own update rule", "local.momentum=0.9")]
    [InlineData("data.external_clients: zero supports only simulated clients", "data.external_clients=2")]
    public void UnsupportedSettings_AreRejected(string fault, params string[] sets) =>
        Assert.Contains(fault, Outcomes.Rejection("zero", sets), StringComparison.Ordinal);
}
