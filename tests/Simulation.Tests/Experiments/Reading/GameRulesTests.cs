namespace Starling.Simulation.Tests.Experiments.Reading;

/// <summary>A game has neither labels nor losses to compare, and says so.</summary>
public sealed class GameRulesTests
{
    [Theory]
    [InlineData("evaluation.metrics=[f1]", "evaluation.metrics: a game does not look at labels, so it cannot be right about them; remove it")]
    [InlineData("evaluation.stop_at_accuracy=0.9", "evaluation.stop_at_accuracy: a game does not look at labels, so it cannot be right about them; remove it")]
    [InlineData("attack={ kind: label_flip, count: 1 }", "attack.kind: label_flip changes labels, and a game does not look at them; use sign_flip or another")]
    [InlineData("local.curriculum={ order: easy_first }", "local.curriculum: it compares losses, and a game has none; remove it")]
    [InlineData("evaluation.per_client=true", "evaluation.per_client: it compares losses, and a game has none; remove it")]
    [InlineData("participation={ kind: difficulty }", "participation.kind: difficulty compares losses, and a game has none; use another")]
    [InlineData("model.regulariser={ kind: l2, lambda: 1 }", "model.regulariser: it is part of a loss, and a game has none; make it part of the data")]
    [InlineData("algorithm={ name: fedzo }", "algorithm.name: fedzo compares losses, and a game has none; use one that takes gradients")]
    public void WhatNeedsLabelsOrLosses_IsRefused(string set, string fault) =>
        Assert.EndsWith(": " + fault, Sample.FaultOf("model={ kind: game }", set));

    [Fact]
    public void Codes_NeedAllSamplesEverywhere() => Assert.Contains(
        "data.partition: gradient_coding needs every client to hold all samples; use { kind: pool, samples: 300 }",
        Assert.Throws<InputException>(() => ExperimentSetup.Load(Digits.Of("gradient_coding", "data.partition={ kind: iid }"))).Message);

    [Theory]
    [InlineData("gradient_coding", "evaluation.client_test_fraction: it sets other samples aside", "evaluation={ personalised: true, client_test_fraction: 0.2 }")]
    [InlineData("sequential_coding", "bilevel: it sets other samples aside", "bilevel={ upper: { kind: ridge } }")]
    [InlineData("fedzo", "algorithm.directions: 700 orthonormal directions do not fit 650", "algorithm.directions=700")]
    [InlineData("fzoos", "algorithm.history: a client can store 143 points", "model={ kind: mlp, hidden: [50000] }", "rounds=100")]
    public void WhatCannotBeRun_IsRefusedBeforeRound1(string algorithm, string fault, params string[] sets) =>
        Assert.StartsWith(fault, Assert.Throws<InputException>(() => ExperimentSetup.Load(Digits.Of(algorithm, sets))).Message);

    [Fact]
    public void FedPca_IsForSubspacesAlone() =>
        Assert.EndsWith(": algorithm.name: fedpca needs model: { kind: subspace }", Sample.FaultOf("algorithm={ name: fedpca }"));

    [Theory]
    [InlineData("local.optimizer={ kind: sgd, sam: { rho: 0.1 }, extragradient: { rate: 0.1 } }", "local.optimizer.extragradient: it excludes sam; use one of the two")]
    [InlineData("local.optimizer={ kind: sgd, extragradient: { rate: 0 } }", "local.optimizer.extragradient.rate: 0 is out of range; allowed: a number > 0")]
    public void ASecondLook_IsOneOfTwo(string set, string fault) => Assert.EndsWith(": " + fault, Sample.FaultOf(set));
}
