namespace Starling.Simulation.Tests.Experiments.Reading;

/// <summary>What goes with inputs that are moved against the model.</summary>
public sealed class AdversarialRulesTests
{
    private const string Moved = "local.adversarial={ radius: 0.1 }";

    [Theory]
    [InlineData("local.adversarial={ radius: 0 }", "local.adversarial.radius: 0 is out of range; allowed: a number > 0")]
    [InlineData("local.adversarial={ radius: 0.1, lower: 0 }", "local.adversarial: set both lower and upper, or neither")]
    [InlineData("evaluation.adversarial={ radius: 0.1, lower: 1, upper: 0 }", "evaluation.adversarial.lower: 1 is not less than upper (0); use a smaller value")]
    public void Bounds_AreTwoInTheirOrder(string set, string fault) => Assert.EndsWith(": " + fault, Sample.FaultOf(set));

    [Fact]
    public void OnlyClientsOfAServerThatAskForGradients_TrainOnMovedInputs()
    {
        Assert.EndsWith(
            ": local.adversarial: this setting is not supported with dfedavg, which is decentralised; remove it",
            Sample.FaultOf(Moved, "algorithm={ name: dfedavg }", "topology={ kind: ring }"));
        Assert.EndsWith(
            ": local.adversarial: adversarial examples need gradients, but fedzo uses only loss values; remove this key",
            Sample.FaultOf(Moved, "algorithm={ name: fedzo }"));
    }

    [Theory]
    [InlineData(Moved, "local.adversarial: subspace has no gradients with respect to its inputs; use another model.")]
    [InlineData("evaluation.adversarial={ radius: 0.1 }", "evaluation.adversarial: subspace has no gradients with respect to its inputs; use another model.")]
    public void AModelWithoutInputGradients_IsRefused(string set, string fault) => Assert.Equal(
        fault, Assert.Throws<InputException>(() => ExperimentSetup.Load(Sample.Load("model={ kind: subspace, components: 2 }", set))).Message);
}
