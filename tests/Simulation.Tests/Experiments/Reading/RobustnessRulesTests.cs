namespace Starling.Simulation.Tests.Experiments.Reading;

public sealed class RobustnessRulesTests
{
    [Theory]
    [InlineData("attack={ kind: ipm, count: 1 }", "algorithm.weighting: ipm needs equally weighted updates, but fedavg has weighting: samples; use uniform")]
    [InlineData("aggregation={ kind: krum, attackers: 2 }", "aggregation.attackers: 2 attackers need at least 7 updates, but a round has 6; use at most 1")]
    [InlineData("aggregation={ kind: multi_krum, attackers: 1, select: 6 }", "aggregation.select: selecting 6 of 6 updates would include Byzantine ones; use at most 5")]
    [InlineData("attack={ kind: sign_flip, clients: [1, 6] }", "attack.clients: 6 is not one of the 6 simulated clients; use IDs from 0 to 5")]
    [InlineData("attack={ kind: sign_flip, count: 6 }", "attack.count: all 6 simulated clients would attack; use fewer attackers")]
    [InlineData("attack={ kind: sign_flip }", "attack: give exactly one of clients, count")]
    [InlineData("aggregation={ kind: trimmed_mean, trim: 0.5 }", "aggregation.trim: 0.5 is out of range")]
    public void OfFedAvg(string set, string fault) => AssertFault("fedavg", fault, set);

    [Theory]
    [InlineData("scaffold", "aggregation.kind=median", "aggregation: median is not supported with scaffold; remove it, or use one of fedavg")]
    [InlineData("scaffold", "attack={ kind: sign_flip, count: 1 }", "attack: sign_flip is not supported with scaffold; use label_flip")]
    [InlineData("dfedavg", "attack={ kind: alie, z: 1, count: 1 }", "attack.kind: alie needs an algorithm with a server, but dfedavg is decentralised")]
    public void OfOthers(string algorithm, string set, string fault) => AssertFault(algorithm, fault, set);

    [Fact]
    public void UpdatesThatDoNotFitTheMemory_AreRefused()
    {
        var experiment = Digits.Of(
            "fedavg", "algorithm.weighting=uniform", "aggregation.kind=median", "model={ kind: mlp, hidden: [1000] }", "max_memory=1MB");

        Assert.StartsWith(
            "aggregation: the updates of a round need 1.8 MB in total, but max_memory is 1 MB;",
            Assert.Throws<InputException>(() => ExperimentSetup.Load(experiment)).Message);
    }

    // Attackers train on reversed labels, and nobody else does, even where clients share their samples; the loss is that of the honest.
    [Fact]
    public void AttackersAreCounted_AndTheLossIsThatOfTheOthers()
    {
        using var folder = new TempFolder();
        var recorder = new Recorder();
        recorder.Run(Digits.In(folder.Path, "fedavg", "attack={ kind: label_flip, clients: [1, 4] }", "participation={ kind: uniform, count: 5 }"));

        Assert.All(recorder.Records, record => Assert.InRange(record.Extra!["attackers"], 1, 2));
        Assert.Equal([0, 2, 3, 5], ModelEvaluation.ClientsOf(ExperimentSetup.Load(Digits.Of("fedavg", "attack={ kind: label_flip, clients: [1, 4] }"))));
    }

    private static void AssertFault(string algorithm, string fault, params string[] sets) => Assert.Contains(
        Assert.Throws<InputException>(() => Digits.Of(algorithm, sets)).Faults, line => line.Contains(": " + fault, StringComparison.Ordinal));
}
