namespace Starling.Simulation.Tests.Experiments.Reading;

public sealed class LanguageRulesTests
{
    [Theory]
    [InlineData("data={ source: digits, clients: 2 }", "verses.yaml:4: model.kind: gpt needs text; use data: { source: text }")]
    [InlineData("model={ kind: linear }", "model.kind: linear needs continuous features, but data.source: text has discrete tokens; use gpt")]
    [InlineData("model={ kind: gpt, heads: 3 }", "model.width: 128 is not divisible by the number of heads (3)")]
    [InlineData("model.heads=0", "model.heads: 0 is out of range")]
    [InlineData("model.loss=logistic", "model.loss: next-token prediction is multi-class classification")]
    [InlineData("device=cuda", "device: gpt runs only on the CPU")]
    [InlineData("local.privacy={ clip_norm: 1, noise_multiplier: 1 }", "local.privacy: gpt has no native kernel for per-sample clipping")]
    [InlineData("data.partition={ kind: shards }", "data.partition.kind: shards needs class labels")]
    [InlineData("data.partition={ kind: feature-noise, sigma: 1 }", "data.partition.kind: feature-noise needs continuous features, but data.source: text has discrete tokens")]
    [InlineData("data.normalise=true", "data.normalise: the features are character indices")]
    [InlineData("data.augment={ flip: true }", "data.augment: this setting needs continuous features, but data.source: text has discrete tokens")]
    [InlineData("data.external_clients=1", "data.external_clients: not supported with text data")]
    [InlineData("bilevel={ upper: { kind: ridge } }", "bilevel: not supported with text data")]
    [InlineData("attack={ kind: label_flip, count: 1 }", "attack.kind: label_flip needs class labels, but data.source: text has none")]
    [InlineData("participation={ kind: bernoulli, label_alpha: 1 }", "participation.label_alpha: needs class labels")]
    [InlineData("evaluation.metrics=[perplexity, f1]", "evaluation.metrics: f1 is not supported with text data")]
    [InlineData("evaluation.client_test_fraction=0.2", "evaluation.client_test_fraction: test and training windows would overlap")]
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
