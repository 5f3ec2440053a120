namespace Starling.Simulation.Tests.Experiments.Setup.Model;

public sealed class PartsSetupTests
{
    private const string All = "0.weight, 0.bias, 2.weight, 2.bias";

    [Theory]
    [InlineData("personal: 1", "0.weight 0.bias", "2.weight 2.bias")]
    [InlineData("shared: 1", "2.weight 2.bias", "0.weight 0.bias")]
    [InlineData("shared: 1, frozen: 0.weight", "2.weight 2.bias", "0.bias")]
    [InlineData("personal: ['*.bias', '2.*']", "0.weight", "0.bias 2.weight 2.bias")]
    [InlineData("adapters: { rank: 2, on: 1 }", "2.lora_A.weight 2.lora_B.weight", "")]
    [InlineData("adapters: { rank: 2, on: '0.*' }, shared: 1", "2.weight 2.bias 0.lora_A.weight 0.lora_B.weight", "")]
    [InlineData("adapters: { rank: 2 }, personal: '*.lora_B.weight'", "0.lora_A.weight 2.lora_A.weight", "0.lora_B.weight 2.lora_B.weight")]
    public void Tensors_HaveTheirRoles_AlsoByTheResolvedFile(string parts, string shared, string personal)
    {
        var setup = Load("fedavg", parts);

        Assert.Equal((shared, personal), (Names(setup.Problem.Layout), Names(setup.Problem.Parts!.Layout.Personal.Layout)));
        Assert.Equal(setup.Experiment.Model, ExperimentFile.Parse(setup.File.Text, "digits.yaml").Model);
        Assert.Equal(["model.parts"], ExternalConfiguration.LaterKeys(setup).Except(["evaluation.personalised"]));

        // With shared and frozen, the keys do not show whether a personal part is left.
        var asksForIt = setup.Notes.Any(note => note.Contains("evaluation.personalised", StringComparison.Ordinal));
        Assert.Equal((personal != "" && !parts.Contains("frozen"), parts.Contains("frozen")), (setup.Experiment.Evaluation.Personalised, asksForIt));
    }

    [Theory]
    [InlineData("fedavg", "", "model.parts: the section is empty")]
    [InlineData("fedavg", "personal: 0", "model.parts.personal: 0 is out of range")]
    [InlineData("fedavg", "personal: []", "model.parts.personal: an empty list")]
    [InlineData("fedavg", "personal: 3", $"model.parts.personal: the model has fewer than 3 layers (its tensors are {All}); use at most 2")]
    [InlineData("fedavg", "personal: ['2.*', 'fc*']", $"model.parts.personal: 'fc*' matches none of the tensors {All};")]
    [InlineData("fedavg", "personal: 1, frozen: '*.bias'", "model.parts.frozen: 2.bias cannot be both frozen and personal")]
    [InlineData("fedavg", "frozen: '*'", $"model.parts.frozen: none of the tensors {All} is left to train;")]
    [InlineData("fedavg", "frozen: 1, personal_steps: 2", "model.parts.personal_steps: no parameters are personal")]
    [InlineData("fedavg", "adapters: { rank: 2, on: '*.bias' }", "adapters.on: '*.bias' matches none of the tensors 0.weight, 2.weight;")]
    [InlineData("fedavg", "adapters: { rank: 10000000 }", "model.parts.adapters.rank: ")]
    [InlineData("fedavg", "adapters: { rank: 2 }, frozen: '*B.weight'", "0.lora_B.weight is frozen at 0")]
    [InlineData("fedavg", "personal: 1", "local.privacy does not cover", "local.privacy={ kind: dp_sgd, clip: 1, noise_multiplier: 1, delta: 0.001 }")]
    [InlineData("fedavg", "personal: '*'", "compression: model.parts shares no parameters", "compression.up={ kind: sign }")]
    [InlineData("scaffold", "personal: '*'", "every client trains on its own; use fedavg")]
    [InlineData("ditto", "personal: 1", "model.parts.personal: ditto already has personalised models; remove parts.personal")]
    [InlineData("apfl", "personal: 1", "model.parts.personal: apfl already has personalised models")]
    [InlineData("per_fedavg", "shared: 1", "model.parts.shared: per_fedavg already has personalised models")]
    [InlineData("onebit_adam", "shared: 1", "zero_inputs needs 0.weight to be shared", "algorithm.frozen_mask=zero_inputs")]
    [InlineData("flexlora", "frozen: 1", "model.parts.adapters: missing; flexlora needs LoRA adapters")]
    [InlineData("flexlora", "adapters: { rank: 2 }, frozen: '*A.weight'", "flexlora needs both 0.lora_A.weight and 0.lora_B.weight")]
    public void WhatCannotBeDone_IsRefused(string algorithm, string parts, string fault, params string[] sets) =>
        Assert.Contains(fault, Assert.Throws<InputException>(() => Load(algorithm, parts, sets)).Message, StringComparison.Ordinal);

    [Fact]
    public void Adapters_AreDrawnBehindTheModel_WhichStaysAsItIs()
    {
        var (start, plain) = (Load("fedavg", "adapters: { rank: 2, on: '0.*' }").Start.ToArray(), Load("fedavg", "frozen: 1").Start.ToArray());

        Assert.Equal(plain, start[..610]);
        Assert.InRange(start[610..738].Max(Math.Abs), 0.11, 0.125);
        Assert.NotEqual(plain[..128], start[610..738]);
        Assert.Equal(new float[16], start[738..]);
    }

    [Fact]
    public void StoredAdapters_OfAnotherRank_AreRefused() => WhatCannotBeDone_IsRefused(
        "fedavg", "adapters: { rank: 3 }", "has 180 values in 'adapters', but model.parts.adapters needs 270",
        $"model.init={{ path: {SourceTree.Path("tests/golden/p1-flexlora-full/init.npz")} }}");

    private static RunSetup Load(string algorithm, string parts, params string[] sets) =>
        ExperimentSetup.Load(Digits.Of(algorithm, [$"model={{ kind: mlp, hidden: [8], parts: {{ {parts} }} }}", .. sets]));

    private static string Names(ParameterLayout layout) => string.Join(' ', layout.Slots.Select(slot => slot.Name));
}
