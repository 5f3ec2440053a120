using System.Text.Json.Nodes;

namespace Starling.Simulation.Tests.Experiments.Schema;

public sealed class SchemaTests
{
    [Fact]
    public void EveryKey_HasAPropertyAndEveryPropertyAKey() =>
        AssertMatch(ExperimentSchema.Root(Catalogue.BuiltIn), typeof(Experiment));

    [Fact]
    public void JsonSchema_DescribesEveryKeyWithItsDefault()
    {
        var schema = JsonNode.Parse(ExperimentJsonSchema.Write())!;

        Assert.Equal("https://json-schema.org/draft/2020-12/schema", (string?)schema["$schema"]);
        Assert.Equal(["rounds", "data", "model", "local", "algorithm"], schema["else"]!["required"]!.AsArray().Select(n => (string)n!));
        var local = schema["properties"]!["local"]!["properties"]!;
        Assert.Equal(1.0, (double)local["learning_rate_decay"]!["default"]!);
        Assert.Equal(0.0, (double)local["learning_rate"]!["exclusiveMinimum"]!);
        var federation = schema["properties"]!["federation"]!["properties"]!;
        Assert.Equal((1, 600.0), ((int)federation["min_clients"]!["default"]!, (double)federation["round_deadline_seconds"]!["default"]!));
        Assert.Equal(0, (int)schema["properties"]!["data"]!["properties"]!["external_clients"]!["default"]!);
        Assert.Equal(AlgorithmCatalogue.All.Count, schema["properties"]!["algorithm"]!["allOf"]!.AsArray().Count);
    }

    [Theory]
    [InlineData("steps", "stesp", 1)]
    [InlineData("rounds", "round", 1)]
    [InlineData("alpha", "beta", 4)]
    [InlineData("", "abc", 3)]
    public void Distance_CountsEdits(string a, string b, int edits)
    {
        Assert.Equal(edits, Spelling.Distance(a, b));
        Assert.Equal(edits, Spelling.Distance(b, a));
    }

    // What an algorithm or a solver is asked for itself it reads by name.
    private static void AssertMatch(SectionSpec spec, Type record)
    {
        if (record == typeof(OptionValues))
            return;

        // The record of a topology is shared with other sections, so its options hold the placement.
        var keys = spec.Keys.Append(spec.SelectorKey).OfType<Option>().Where(key => key != NodePlacement.Option).ToList();
        var options = spec.Kinds.SelectMany(kind => kind.Options).Select(option => option.Name).ToHashSet();
        var names = record.GetProperties().Where(p => p.CanWrite && p.PropertyType != typeof(Catalogue)).Select(p => RecordBinder.SnakeCase(p.Name));
        Assert.Equal(keys.Select(key => key.Name).Order(), names.Where(name => name != "options" && !options.Contains(name)).Order());
        foreach (var key in keys.Where(key => key.Kind == OptionKind.Section))
            AssertMatch(key.Section!, record.GetProperty(RecordBinder.PascalCase(key.Name))!.PropertyType);
    }
}
