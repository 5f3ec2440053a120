namespace Starling.Simulation.Tests.Rounds;

/// <summary>MOON and FedNTD, which add a term on a layer of the model to the loss.</summary>
[Slow]
public sealed class LayerRunTests
{
    private const string Augmented = "data.augment={ flip: true, crop: 1 }", Curriculum = "local.curriculum={ order: easy_first }";

    // In a round's first step the client's model is the one received, so that FedNTD's term is 0 if both see the same samples.
    [Theory]
    [InlineData("{ name: moon, mu: 0 }")]
    [InlineData("{ name: moon }", "rounds=1")]
    [InlineData("{ name: moon }", "rounds=1", Augmented)]
    [InlineData("{ name: fedntd, beta: 0 }", "model.regulariser={ kind: l2, lambda: 0.1 }")]
    [InlineData("{ name: fedntd }", "local.steps=1")]
    [InlineData("{ name: fedntd }", "local.steps=1", Augmented)]
    [InlineData("{ name: fedntd }", "local.steps=1", Augmented, Curriculum)]
    [InlineData("{ name: fedntd }", "local.steps=1", "local.batch_size=full", "data={ source: digits, clients: 1 }")]
    public void WithoutItsTerm_ItIsFedAvg(string algorithm, params string[] sets) =>
        Assert.Equal(Model("{ name: fedavg }", sets), Model(algorithm, sets), (a, b) => Math.Abs(a - b) < 1e-6);

    [Theory]
    [InlineData("{ name: moon }")]
    [InlineData("{ name: fedntd }")]
    public void SamplesInAnotherOrder_GiveTheSameSteps(string algorithm) => Assert.Equal(
        Model(algorithm, "local.batch_size=full"), Model(algorithm, "local.batch_size=300"), (a, b) => Math.Abs(a - b) < 1e-6);

    [Theory]
    [InlineData("moon", "model={ kind: linear }", "model.kind: moon needs a representation of each sample, which linear does not expose")]
    [InlineData("fedntd", "model={ kind: subspace, components: 2 }", "model.kind: fedntd needs the per-class outputs of each sample")]
    [InlineData("moon", "bilevel={ upper: { kind: ridge } }", "bilevel: moon adds a term to the loss")]
    [InlineData("fedntd", "local.adversarial={ radius: 0.1 }", "local.adversarial: fedntd compares")]
    public void WhereTheLayerIsNotShown_ItIsRefused(string algorithm, string set, string fault) =>
        Assert.StartsWith(fault, Assert.Throws<InputException>(() => ExperimentSetup.Load(Digits.Of(algorithm, set))).Message);

    [Fact]
    public void FedNtd_NeedsClasses() => Assert.Equal(
        "model.loss: fedntd needs one output per class; use cross_entropy.",
        Assert.Throws<InputException>(() => Model(
            "{ name: fedntd }", "model.loss=half_squared_error", $"data={{ source: federated-npz, path: {Claims.LeastSquares.Path} }}")).Message);

    private static float[] Model(string algorithm, params string[] sets)
    {
        var loop = new RoundLoop(ExperimentSetup.Load(Digits.Of("moon", [$"algorithm={algorithm}", .. sets])));
        loop.Run(new MemoryLedger(), _ => { }, CancellationToken.None);
        return loop.Rounds.Models.Model.ToArray();
    }
}
