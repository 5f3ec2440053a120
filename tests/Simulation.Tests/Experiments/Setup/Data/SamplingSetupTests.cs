namespace Starling.Simulation.Tests.Experiments.Setup.Data;

public sealed class SamplingSetupTests
{
    [Theory]
    [InlineData("dirichlet, alpha: 0.1", "set data.partition.min_samples: 40")]
    [InlineData("dirichlet-per-client, alpha: 0.3, sigma: 1.5", "lower data.partition.sigma")]
    [InlineData("pathological, sigma: 2", "lower data.partition.sigma")]
    [InlineData("iid", "give that client more samples")]
    public void TheAdviceForASmallClient_NamesOnlyKeysOfItsPartition(string partition, string advice)
    {
        var experiment = Digits.Of(
            "fedavg", "data.clients=10", $"data.partition={{ kind: {partition} }}",
            "local={ epochs: 1, batch_size: 40, drop_last: true, learning_rate: 0.1 }");

        Assert.EndsWith($"or {advice}.", Assert.Throws<InputException>(() => Simulator.Load(experiment)).Message);
    }
}
