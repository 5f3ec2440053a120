namespace Starling.Simulation.Tests.Experiments.Reading;

/// <summary>A configuration whose guarantee would be false is refused, or marked where it may be meant.</summary>
public sealed class PrivacyRulesTests
{
    private const string DpSgd = "local.privacy={ kind: dp_sgd, clip: 1, noise_multiplier: 1, delta: 0.0001 }";
    private const string WithAccount = "algorithm={ name: dp_fedavg, clip: 1, noise_multiplier: 1, delta: 0.001 }";
    private const string WithoutDelta = "algorithm={ name: dp_fedavg, clip: 1, noise_multiplier: 1 }";

    [Theory]
    [InlineData("participation={ kind: uniform, count: 2 }", "participation.kind: the privacy accountant needs the same independent participation probability for every client")]
    [InlineData("participation={ kind: markov, mean: 0.5, min: 0.5 }", "participation.kind: the privacy accountant needs the same independent participation probability")]
    [InlineData("participation={ kind: bernoulli, probabilities: [1, 1, 1, 1, 1, 0.5] }", "participation.kind: the privacy accountant needs the same independent participation probability")]
    [InlineData("compression.up={ kind: top_k, k: 10 }", "compression.up: ")]
    [InlineData(WithoutDelta, "algorithm.delta: missing; allowed: a number > 0 and < 1")]
    [InlineData("algorithm={ name: dp_fedavg, clip: 1, delta: 0.001 }", "algorithm: give exactly one of noise_multiplier, target_epsilon")]
    [InlineData("algorithm={ name: dp_fedavg, clip: 1, target_epsilon: 1, accounting: none }", "algorithm.target_epsilon: needs accounting: rdp")]
    [InlineData("local.privacy={ kind: dp_sgd, clip: 1, target_epsilon: 5, delta: 0.001 }", "local.privacy.target_epsilon: dp_fedavg reports a client-level epsilon")]
    public void OfClients(string set, string fault) => AssertFault("dp_fedavg", fault, WithAccount, set);

    [Theory]
    [InlineData("local.privacy.sampling=shuffled", "local.privacy.sampling: the privacy accountant does not cover shuffled batches")]
    [InlineData("data.normalise=true", "data.normalise: local.privacy needs preprocessing that does not depend on the private samples, but normalise: true computes statistics from them; use {")]
    [InlineData("local.clip_norm=1", "local.clip_norm: cannot be combined with local.privacy.clip; remove it")]
    [InlineData("local.curriculum={ order: easy_first }", "local.curriculum: depends on losses that local.privacy must keep private")]
    [InlineData("local.optimizer={ kind: sgd, sam: { rho: 0.1 } }", "local.optimizer.sam: uses each batch twice")]
    [InlineData("local.privacy={ kind: dicesgd, clip: 1, error_clip: 1, noise_multiplier: 1, delta: 0.1 }", "local.privacy.accounting: no privacy guarantee is known for dicesgd; use none")]
    [InlineData("participation={ kind: bernoulli, mean: 0.5, min: 0.1, label_alpha: 0.5 }", "participation.label_alpha: participation would depend on the private data")]
    [InlineData("algorithm.name=scaffold", "local.privacy: this setting is not supported with scaffold; remove it, or use one of fedavg")]
    public void OfSamples(string set, string fault) => AssertFault("fedavg", fault, DpSgd, set);

    // What one client sends is counted, and the others that hold the sample send it, too.
    [Fact]
    public void ASampleOfSeveralClients_HasNoGuarantee()
    {
        string[] pool = [DpSgd, "data.partition={ kind: pool, samples: 100 }"];

        var fault = Assert.Throws<InputException>(() => ExperimentSetup.Load(Digits.Of("fedavg", pool))).Message;
        var setup = ExperimentSetup.Load(Digits.Of("fedavg", [.. pool, "local.privacy.accounting=none"]));

        Assert.StartsWith("data.partition: several clients may hold the same sample", fault);
        Assert.Null(setup.Privacy!.After(5));
        Assert.NotNull(ExperimentSetup.Load(Digits.Of("dp_fedavg", [WithAccount, pool[1]])).Privacy!.After(5));
    }

    [Fact]
    public void WithoutAccounting_AnySamplingIsAllowed_AndSaidToPromiseNothing()
    {
        var setup = ExperimentSetup.Load(Digits.Of("dp_fedavg", "participation={ kind: uniform, count: 2 }"));

        Assert.Null(setup.Privacy!.After(5));
        Assert.Contains("no privacy guarantee is computed (accounting: none)", setup.Notes);
    }

    [Fact]
    public void ALargeDelta_AndAnEndThatTheDataDecide_AreMarked()
    {
        var notes = ExperimentSetup.Load(Digits.Of("dp_fedavg", "algorithm.accounting=rdp", "algorithm.delta=0.5", "evaluation.stop_at_accuracy=0.9")).Notes;

        Assert.Contains(notes, note => note.StartsWith("delta is not less than 1/6", StringComparison.Ordinal));
        Assert.Contains(notes, note => note.StartsWith("evaluation.stop_at_accuracy makes the stopping round depend on the data", StringComparison.Ordinal));
    }

    // The noise found for a target stands in the resolved file, and the last round's epsilon is below it.
    [Theory]
    [InlineData("dp_fedavg", "algorithm={ name: dp_fedavg, clip: 1, target_epsilon: 5, delta: 0.001 }")]
    [InlineData("fedavg", "local.privacy={ kind: dp_sgd, clip: 1, target_epsilon: 5, delta: 0.001 }")]
    public void TheNoiseOfATarget_KeepsIt(string algorithm, string set)
    {
        var setup = ExperimentSetup.Load(Digits.Of(algorithm, set));

        Assert.InRange(setup.Privacy!.After(setup.Experiment.Rounds)!.Epsilon, 4.99, 5);
        Assert.Contains($"noise_multiplier: {setup.Privacy.NoiseMultiplier}", setup.File.Text);
    }

    private static void AssertFault(string algorithm, string fault, params string[] sets) => Assert.Contains(
        Assert.Throws<InputException>(() => Digits.Of(algorithm, sets)).Faults, line => line.Contains(": " + fault, StringComparison.Ordinal));
}
