namespace Starling.Simulation.Tests.Experiments.Reading;

public sealed class LanguageRulesTests
{
    [Theory]
    [InlineData("data={ source: digits, clients: 2 }", "verses.yaml:4: model.kind: gpt reads data: { source: text }")]
    [InlineData("model={ kind: linear }", "model.kind: gpt reads data: { source: text }, and linear does not")]
    [InlineData("model={ kind: gpt, heads: 3 }", "model.width: 3 heads cannot share 128 numbers")]
    [InlineData("model.heads=0", "model.heads: 0 is out of range")]
    [InlineData("model.loss=logistic", "model.loss: the next token is one of many")]
    [InlineData("device=cuda", "device: gpt is computed by the processor")]
    [InlineData("local.privacy={ clip_norm: 1, noise_multiplier: 1 }", "local.privacy: gpt has no closed form")]
    [InlineData("data.partition={ kind: shards }", "data.partition.kind: shards goes by classes")]
    [InlineData("data.partition={ kind: feature-noise, sigma: 1 }", "data.partition.kind: tokens are no measurements")]
    [InlineData("data.normalise=true", "data.normalise: features are numbers of characters")]
    [InlineData("data.augment={ flip: true }", "data.augment: tokens are no measurements")]
    [InlineData("data.external_clients=1", "data.external_clients: clients from outside cannot join with text")]
    [InlineData("bilevel={ upper: { kind: ridge } }", "bilevel: it is not for text")]
    [InlineData("attack={ kind: label_flip, count: 1 }", "attack.kind: label_flip changes classes")]
    [InlineData("participation={ kind: bernoulli, label_alpha: 1 }", "participation.label_alpha: it goes by classes")]
    [InlineData("evaluation.metrics=[perplexity, f1]", "evaluation.metrics: f1 is not for text")]
    [InlineData("evaluation.client_test_fraction=0.2", "evaluation.client_test_fraction: such windows would overlap")]
    public void WhatDoesNotFitText_IsRefusedWithItsKey(string set, string fault) =>
        Assert.Contains(fault, Assert.Throws<InputException>(() => ExperimentSetup.Load(Verses.Of(set))).Message);

    [Fact]
    public void Shakespeare_StaysAWordInTheResolvedFile_UnlessAFileIsCalledSo()
    {
        using var folder = new TempFolder();
        var resolved = new ResolvedFile(Verses.Of("data.path=shakespeare"));
        var own = folder.Write("shakespeare", "mine");

        Assert.Contains("  path: shakespeare\n", resolved.Text);
        Assert.Empty(resolved.Inputs);
        Assert.Equal([("data.path", own)], ExperimentFiles.Of(ExperimentFile.Load(folder.Write("own.yaml", resolved.Text))));
    }
}
