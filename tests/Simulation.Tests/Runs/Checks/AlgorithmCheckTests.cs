using Starling.Runs.Checks;

namespace Starling.Simulation.Tests.Runs.Checks;

/// <summary>The check finds no fault with algorithms that do other things than local steps. It poisons the memory of the whole process.</summary>
[Slow]
[Collection(nameof(Rounds.Alone))]
public sealed class AlgorithmCheckTests
{
    public static TheoryData<string> Algorithms =>
    [
        .. AlgorithmCatalogue.All.Where(entry => entry is { HasUnevenWork: true } or { IsAsynchronous: true } or { NeedsLevels: true }
            or { HasOwnRate: true } or { NeedsModel: not null } or { NeedsLayer: not null }).Select(entry => entry.Name),
    ];

    public static TheoryData<string> All =>
        [.. AlgorithmCatalogue.All.Where(entry => !entry.NeedsSingleUploads).Select(entry => entry.Name)];

    [Theory]
    [MemberData(nameof(Algorithms))]
    public void EveryKindOfAlgorithm_Holds(string algorithm) => Holds(Digits.Of(algorithm, "rounds=3"));

    [Theory]
    [MemberData(nameof(All))]
    public void EveryAlgorithm_ComputesTheGradientsThatItsTimeCounts(string algorithm) =>
        Assert.Null(new AlgorithmCheck(Digits.Of(algorithm, "rounds=3")).Run().First().Fault);

    [Theory]
    [InlineData("bilevel={ upper: { kind: ridge } }")]
    [InlineData("bilevel={ upper: { kind: ridge }, direction: { kind: penalty } }")]
    [InlineData("participation={ kind: walk, repulsion: 3 }", "topology={ kind: ring }")]
    [InlineData("local.adversarial={ radius: 0.1, steps: 2, random_start: true }")]
    [InlineData("local.optimizer={ kind: sgd, extragradient: { rate: 0.1 } }")]
    [InlineData("algorithm={ name: fedlesam, variant: dynamic, direction: released }", "compression.down={ kind: top_k, k: 65 }")]
    [InlineData("algorithm={ name: fedcm }", "local.schedule={ kind: cosine }")]
    [InlineData("algorithm={ name: proxskip_vip, probability: 0.3 }", "local.steps=1", "local.schedule={ kind: cyclic, half_period: 2 }")]
    [InlineData("algorithm={ name: per_fedavg }", "local={ steps: 5, batch_size: 32, learning_rate: 0.1 }")]
    public void MethodsThatAreSettings_Hold(params string[] sets) => Holds(Digits.Of("fedavg", sets));

    private static void Holds(Experiment experiment) =>
        Assert.Equal([null, null, null, null, null], new AlgorithmCheck(experiment).Run().Select(rule => rule.Fault));
}
