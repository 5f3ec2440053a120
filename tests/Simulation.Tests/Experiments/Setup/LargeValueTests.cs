namespace Starling.Simulation.Tests.Experiments.Setup;

/// <summary>Values near the limits of their keys.</summary>
public sealed class LargeValueTests
{
    [Fact]
    public void TheLargestBatch_IsTheFullBatch() =>
        Assert.Equal(5, new LocalOptions { Epochs = 5, BatchSize = int.MaxValue, LearningRate = 1 }.StepsFor(180));

    [Fact]
    public void MoreStepsThanARoundCanCount_AreRejected()
    {
        var experiment = Digits.Of("fedavg", "local={ epochs: 2000000000, batch_size: 8, learning_rate: 0.1 }");

        Assert.StartsWith("local.epochs: a round would have", Assert.Throws<InputException>(() => ExperimentSetup.Load(experiment)).Message);
    }

    [Fact]
    [Integration]
    public void ALargeCircle_KeepsOneMatching_AndEveryNodeStillMeetsEveryOther()
    {
        const int nodes = 514;
        var mixing = Pairs.Kind.Create(Pairs.Kind.Values(("order", "circle")), new(nodes, new(1)));

        var met = Enumerable.Range(1, nodes - 1).SelectMany(round => mixing.At(round, 0).Row(7).Select(edge => edge.From));

        Assert.Single(mixing.Period);
        Assert.Equal(nodes, met.Distinct().Count());
    }
}
