namespace Starling.Simulation.Tests.Experiments.Reading;

/// <summary>What the rules of single algorithms exclude.</summary>
public sealed class AlgorithmRulesTests
{
    [Theory]
    [InlineData("local.learning_rate_decay=0.9", "local.learning_rate_decay: dual_averaging adapts its own learning rate; remove this key")]
    [InlineData("local.schedule={ kind: cosine }", "local.schedule: dual_averaging adapts its own learning rate; remove this key")]
    [InlineData("schedule={ kind: asynchronous, staleness: { kind: polynomial } }", "schedule.staleness: dual_averaging compensates for staleness itself; remove this key")]
    public void DualAveraging_TakesNoOtherRate(string set, string fault) => Assert.EndsWith(": " + fault, Sample.FaultOf(
        "algorithm={ name: dual_averaging }", "local={ steps: 1, batch_size: 32, learning_rate: 10 }", "devices={ kind: durations, seconds: [1, 2, 3, 4] }", set));

    [Theory]
    [InlineData("local.batch_size=32", "local.batch_size: fzoos compares values across steps, so every step must use the same samples; use full")]
    [InlineData("local.curriculum={ order: easy_first }", "local.curriculum: fzoos compares values across steps, so every step must use the same samples; remove this key")]
    public void FZooS_SeesAllSamplesInEveryStep(string set, string fault) =>
        Assert.EndsWith(": " + fault, Sample.FaultOf("algorithm={ name: fzoos }", "local.batch_size=full", set));

    [Fact]
    public void FedBuff_AsAnAlgorithm_IsRejectedWithAHintToTheBufferedSchedule()
    {
        var fault = Sample.FaultOf("algorithm={ name: fedbuff }");

        Assert.Contains(": algorithm.name: 'fedbuff' is unknown; ", fault);
        Assert.Contains("; FedBuff is a schedule: use algorithm: { name: fedavg, weighting: uniform } with schedule: { kind: buffered", fault);
    }
}
