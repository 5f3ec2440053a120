using Starling.Experiments.Yaml;

namespace Starling.Simulation.Tests.Experiments.Reading;

public sealed class RuledOutKeysTests
{
    private const string Private = "dp_fedavg, clip: 1, noise_multiplier: 1";

    [Fact]
    public void EveryKind_CanReplaceEveryOther_AndNeedsOnlyItsKeysWithoutDefaults()
    {
        var sections = ListSections(ExperimentSchema.Root(Catalogue.BuiltIn)).Where(spec => spec.Selector is not null).Distinct().ToArray();

        Assert.True(sections.Length >= 18);
        foreach (var spec in sections)
        {
            foreach (var (first, second) in spec.Kinds.SelectMany(_ => spec.Kinds, (first, second) => (first, second)))
                AssertSwitches(spec, first, second);
        }
    }

    [Theory]
    [InlineData("fedau, interval_cutoff: 5", "fedavg", "ignores the file's interval_cutoff.")]
    [InlineData("fedprox, mu: 0.5", "moon, mu: 0.5", "keeps the mu that the file sets for fedprox.")]
    [InlineData(Private, "fedavg", "ignores the file's clip and noise_multiplier. Unlike dp_fedavg, fedavg provides no differential privacy.")]
    public void AnotherAlgorithm_GivesTheEditedExperiment_WithANote(string before, string after, string note)
    {
        var set = $"algorithm.name={after.Split(',')[0]}";

        var experiment = Parse(before, set);

        Assert.Equal(Parse(after), experiment);
        Assert.Equal([$"{set} {note}"], experiment.OverrideEffects.Notes);
    }

    [Theory]
    [InlineData("topology: { kind: small-world, k: 4, p: 0.5 }", "topology.kind=erdos-renyi", "ignores the file's k, but keeps the p that the file sets for small-world.")]
    [InlineData("", "data.partition.kind=quantity-dirichlet", "keeps the alpha that the file sets for dirichlet.")]
    [InlineData("compression: { up: { kind: top_k, fraction: 0.1 } }", "compression.up.kind=rand_k", null)]
    public void AKeptOption_IsNamedIfItsMeaningChanges(string section, string set, string? note)
    {
        var text = $$"""
            rounds: 1
            data: { source: digits, clients: 10, partition: { kind: dirichlet, alpha: 0.3 } }
            model: { kind: linear }
            local: { steps: 2, batch_size: 8, learning_rate: 0.2 }
            algorithm: { name: {{(section.StartsWith("topology", StringComparison.Ordinal) ? "dfedsam" : "fedavg")}} }
            {{section}}
            """;

        Assert.Equal(note is null ? [] : [$"{set} {note}"], ExperimentFile.Parse(text, "kept.yaml", [set]).OverrideEffects.Notes);
    }

    [Fact]
    public void AnAlternative_ReplacesThatOfTheFile()
    {
        var experiment = Parse("fedavg", "local.steps=5");

        Assert.Equal(Parse("fedavg", "local.steps=5", "local.epochs=null"), experiment);
        Assert.Equal(["local.steps replaces the file's epochs."], experiment.OverrideEffects.Notes);
    }

    [Theory]
    [InlineData("algorithm.name=fedprox")]
    [InlineData("data.partition.kind=dirichlet-per-client")]
    [InlineData("local.steps=null")]
    public void AnOverrideThatRulesOutNothing_HasNoNote(string set) => Assert.Empty(Parse("fedprox, mu: 0.5", set).OverrideEffects.Notes);

    [Theory]
    [InlineData("fedau, interval_cutof: 5", "algorithm.interval_cutof")]
    [InlineData("fedau, interval_cutof: 5", "algorithm.interval_cutof", "algorithm.name=fedavg")]
    [InlineData(Private + ", optimizer: { kind: adam, betta1: 0.5 }", "algorithm.optimizer.betta1", "algorithm.name=fedavg")]
    [InlineData(Private + ", optimizer: { kind: adam }", "algorithm.optimizer", "algorithm.name=fedavg", "algorithm.optimizer.kind=sgd")]
    [InlineData("fedavg, mu: 1", "algorithm.mu", "algorithm.weighting=uniform")]
    [InlineData("fedprox, mu: 1", "algorithm.mu", "algorithm.mu=2", "algorithm.name=fedavg")]
    [InlineData("fedavg", "local.epochs", "local.epochs=2", "local.steps=2")]
    public void MisspeltKeys_AndConflictingOverrides_AreErrors(string algorithm, string key, params string[] sets)
    {
        var failure = Assert.Throws<InputException>(() => Parse(algorithm, sets));

        Assert.Equal(key, Assert.Single(failure.Details).Key);
    }

    private static Experiment Parse(string algorithm, params string[] sets) => Runner.Parse(
        $$"""
        rounds: 2
        data: { source: digits, clients: 4, partition: { kind: dirichlet, alpha: 0.5 } }
        model: { kind: mlp, hidden: [4] }
        local: { epochs: 1, batch_size: 16, learning_rate: 0.1 }
        algorithm: { name: {{algorithm}} }
        """,
        sets);

    private static IEnumerable<SectionSpec> ListSections(SectionSpec spec) =>
        spec.Kinds.SelectMany(kind => kind.Options).Concat(spec.Keys).Select(option => option.Section).OfType<SectionSpec>()
            .SelectMany(ListSections).Prepend(spec);

    private static void AssertSwitches(SectionSpec spec, Kind first, Kind second)
    {
        string[] own = [.. first.Options.Select(option => option.Name).Except(second.Options.Select(option => option.Name))];
        var common = spec.Keys.Where(key => key.Required).Select(key => key.Name).Concat(spec.ExactlyOne is [.., var group] ? group : []);
        var text = $"{spec.Selector}: {first.Name}\n" + string.Concat(own.Concat(common).Select(key => $"{key}: 1\n"));
        var faults = new ErrorList();
        var file = (MapNode)YamlReader.Read(text, line => new("file", (int)line), faults)!;
        var reader = new SectionReader(new(".", faults), faults);

        reader.Read(spec, Overrides.Apply(file, $"{spec.Selector}={second.Name}", faults), "");

        List<string> needed = [.. second.Options.Where(option => option.Required).Select(option => option.Name)];

        // The error on a choice between keys is that of the section.
        if (second.ExactlyOne.Count > 0)
            needed.Add("");
        Assert.Equal(needed, faults.ToException().Details.Select(fault => fault.Key));
        Assert.Equal(own, reader.OverrideEffects.IgnoredKeys);
        Assert.All(own, key => Assert.Contains(key, reader.OverrideEffects.Notes.Single(), StringComparison.Ordinal));
    }
}
