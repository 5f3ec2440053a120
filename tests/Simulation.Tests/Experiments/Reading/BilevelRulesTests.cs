namespace Starling.Simulation.Tests.Experiments.Reading;

/// <summary>What a problem with two levels cannot be combined with is refused, and how the section reads.</summary>
public sealed class BilevelRulesTests
{
    private const string Bilevel = "bilevel={ upper: { kind: weights, ridge: 0.01 } }";

    [Theory]
    [InlineData("algorithm={ name: fedzo }", "algorithm.name: fedzo needs loss values, but bilevel provides only update directions; use a gradient-based algorithm")]
    [InlineData("local.curriculum={ order: easy_first }", "local.curriculum: this setting needs loss values, but bilevel provides only update directions; remove it")]
    [InlineData("participation={ kind: difficulty }", "participation.kind: difficulty needs loss values, but bilevel provides only update directions; use another kind")]
    [InlineData("model.regulariser={ kind: l2, lambda: 1 }", "model.regulariser: this setting needs a loss to which it can add a penalty, but bilevel has its own regularisation terms; remove it")]
    [InlineData("local.weight_decay=0.1", "local.weight_decay: bilevel has its own regularisation terms; remove this key")]
    [InlineData("local.optimizer={ kind: adamw, weight_decay: 0.1 }", "local.optimizer.weight_decay: bilevel has its own regularisation terms; remove this key")]
    [InlineData("local.privacy={ kind: dp_sgd, clip: 1, noise_multiplier: 1, accounting: none }", "local.privacy: needs per-sample gradients, which a bilevel step does not compute; remove it")]
    [InlineData("model={ kind: game }", "model.kind: bilevel needs a loss that it can change, but game has a built-in loss; use another kind")]
    [InlineData("data.external_clients=1", "data.external_clients: bilevel supports only simulated clients; remove this key")]
    [InlineData("bilevel={ upper: { kind: body, ridge: 0.01 } }", "bilevel.upper.kind: body needs a model with more than one layer, but model.kind: linear has only one; use ridge, or use another model")]
    [InlineData("bilevel={ upper: { kind: weights } }", "bilevel.upper.ridge: missing; allowed: a number > 0")]
    [InlineData("bilevel={ upper: { kind: ridge }, samples: 1 }", "bilevel.samples: 1 is out of range; allowed: a number > 0 and < 1")]
    public void WhatDoesNotGoTogether_IsRefused(string set, string fault) => Assert.EndsWith(": " + fault, Sample.FaultOf(Bilevel, set));

    [Theory]
    [InlineData("pfedme")]
    [InlineData("per_fedavg")]
    public void ModelsOfTheClientsOwn_AreRefused(string algorithm) =>
        Assert.EndsWith($"algorithm.name: bilevel needs one model for all clients, but {algorithm} personalises it; use multiblock", Sample.FaultOf(Bilevel, $"algorithm={{ name: {algorithm} }}"));

    [Theory]
    [InlineData("multiblock")]
    [InlineData("fednest")]
    public void AlgorithmsForTwoLevels_NeedThem(string algorithm) => Assert.EndsWith(
        $"bilevel: missing; {algorithm} needs this section, such as {{ upper: {{ kind: weights, ridge: 0.01 }} }}", Sample.FaultOf($"algorithm={{ name: {algorithm} }}"));

    [Fact]
    public void FedNest_MovesTheAdjointItself() => Assert.EndsWith(
        ": bilevel.direction: fednest needs an adjoint variable, but penalty has none; use implicit",
        Sample.FaultOf("bilevel={ upper: { kind: weights, ridge: 0.01 }, direction: { kind: penalty } }", "algorithm={ name: fednest }"));

    [Fact]
    public void Section_IsReadAndWrittenWithItsDefaults()
    {
        var experiment = Sample.Load("bilevel={ upper: { kind: ridge } }");
        var text = ResolvedExperimentWriter.Write(experiment, path => path);

        Assert.Contains("bilevel:\n  upper:\n    kind: ridge\n    per: parameter\n    largest: 1\n    start: -2\n  direction:\n    kind: implicit\n  upper_rate: 0.1\nlocal:", text);
        Assert.Equal(experiment, ExperimentFile.Parse(text, Sample.Path));
        Assert.Equal(10, Sample.Load("bilevel={ upper: { kind: ridge }, direction: { kind: penalty } }").Bilevel!.Direction.Options.Number("penalty"));
    }
}
