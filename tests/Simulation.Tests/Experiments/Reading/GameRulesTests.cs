namespace Starling.Simulation.Tests.Experiments.Reading;

/// <summary>A game has neither labels nor losses to compare, and says so.</summary>
public sealed class GameRulesTests
{
    [Theory]
    [InlineData("evaluation.metrics=[f1]", "evaluation.metrics: a game model does not predict labels, so this cannot be measured; remove this key")]
    [InlineData("evaluation.stop_at_accuracy=0.9", "evaluation.stop_at_accuracy: a game model does not predict labels, so this cannot be measured; remove this key")]
    [InlineData("attack={ kind: label_flip, count: 1 }", "attack.kind: label_flip needs training labels to flip, but model.kind: game uses none; use another attack, such as sign_flip")]
    [InlineData("local.curriculum={ order: easy_first }", "local.curriculum: this setting needs loss values, but model.kind: game has none; remove it")]
    [InlineData("evaluation.per_client=true", "evaluation.per_client: this needs loss values, but a game model has none; remove it")]
    [InlineData("participation={ kind: difficulty }", "participation.kind: difficulty needs loss values, but model.kind: game has none; use another kind")]
    [InlineData("model.regulariser={ kind: l2, lambda: 1 }", "model.regulariser: this setting needs a loss to which it can add a penalty, but model.kind: game has none; remove it, or include the term in the data")]
    [InlineData("algorithm={ name: fedzo }", "algorithm.name: fedzo needs loss values, but model.kind: game has none; use a gradient-based algorithm")]
    public void WhatNeedsLabelsOrLosses_IsRefused(string set, string fault) =>
        Assert.EndsWith(": " + fault, Sample.FaultOf("model={ kind: game }", set));

    [Fact]
    public void Codes_NeedAllSamplesEverywhere() => Assert.Contains(
        "data.partition: gradient_coding needs every client to hold all samples; use { kind: pool, samples: 300 }",
        Assert.Throws<InputException>(() => ExperimentSetup.Load(Digits.Of("gradient_coding", "data.partition={ kind: iid }"))).Message);

    [Theory]
    [InlineData("gradient_coding", "evaluation.client_test_fraction: this holds out different samples on each client", "evaluation={ personalised: true, client_test_fraction: 0.2 }")]
    [InlineData("sequential_coding", "bilevel: this holds out different samples on each client", "bilevel={ upper: { kind: ridge } }")]
    [InlineData("fedzo", "algorithm.directions: 700 orthonormal directions are too many for 650", "algorithm.directions=700")]
    [InlineData("fzoos", "algorithm.history: 150 points are too many, because a client can store only 143", "model={ kind: mlp, hidden: [50000] }", "rounds=100", "algorithm={ name: fzoos }")]
    public void WhatCannotBeRun_IsRefusedBeforeRound1(string algorithm, string fault, params string[] sets) =>
        Assert.StartsWith(fault, Assert.Throws<InputException>(() => ExperimentSetup.Load(Digits.Of(algorithm, sets))).Message);

    [Fact]
    public void FedPca_IsForSubspacesAlone() =>
        Assert.EndsWith(": algorithm.name: fedpca needs model: { kind: subspace }", Sample.FaultOf("algorithm={ name: fedpca }"));

    [Theory]
    [InlineData("local.optimizer={ kind: sgd, sam: { rho: 0.1 }, extragradient: { rate: 0.1 } }", "local.optimizer.extragradient: cannot be combined with sam; remove one of them")]
    [InlineData("local.optimizer={ kind: sgd, extragradient: { rate: 0 } }", "local.optimizer.extragradient.rate: 0 is out of range; allowed: a number > 0")]
    public void ASecondLook_IsOneOfTwo(string set, string fault) => Assert.EndsWith(": " + fault, Sample.FaultOf(set));
}
