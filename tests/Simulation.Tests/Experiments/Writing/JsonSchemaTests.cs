using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Json.Schema;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Starling.Simulation.Tests.Experiments.Writing;

/// <summary>What <c>starling schema</c> prints, in the hands of a validator as editors have one.</summary>
public sealed class JsonSchemaTests
{
    private static readonly JsonSchema _schema = JsonSchema.FromText(ExperimentJsonSchema.Write());

    public static TheoryData<string> Files =>
    [
        .. SourceTree.ListExamples()
            .Concat(Directory.GetFiles(Path.Combine(SourceTree.Root, "tests/golden"), "experiment.yaml", SearchOption.AllDirectories))
            .Select(path => Path.GetRelativePath(SourceTree.Root, path)).Order(StringComparer.Ordinal),
    ];

    [Slow]
    [Theory]
    [MemberData(nameof(Files))]
    public void FilesThatRun_AreValid(string path) => Assert.Empty(Faults(SourceTree.Read(path)));

    [Theory]
    [InlineData("rounds: 10", "rounds: ten")]
    [InlineData("rounds: 10", "rounds: 1.5")]
    [InlineData("rounds: 10", "rounds: 0")]
    [InlineData("rounds: 10", "")]
    [InlineData("rounds: 10", "rounds: 10\nround: 10")]
    [InlineData("clients: 4", "clients: -1")]
    [InlineData("kind: iid", "kind: idd")]
    [InlineData("kind: iid", "kind: iid, alpha: 0.3")]
    [InlineData("kind: iid", "kind: dirichlet, alpha: 0")]
    [InlineData("kind: linear", "kind: linear, hidden: [10]")]
    [InlineData("kind: linear", "kind: mlp, hidden: 10")]
    [InlineData("steps: 5", "steps: 5, epochs: 1")]
    [InlineData("learning_rate: 0.05", "learning_rate: 0")]
    [InlineData("learning_rate: 0.05", "learning_rate: [0.05]")]
    [InlineData("name: fedavg", "name: fedavgg")]
    [InlineData("name: fedavg", "name: fedavg, mu: 0.1")]
    [InlineData("name: fedavg", "name: fedprox, mu: -1")]
    [InlineData("algorithm: { name: fedavg }", "algorithm: fedavg")]
    public void FilesThatTheProgramRejects_AreInvalid(string right, string wrong)
    {
        var text = Sample.Text.Replace(right, wrong, StringComparison.Ordinal);

        Assert.NotEmpty(Sample.FaultsOf(text));
        Assert.NotEmpty(Faults(text));
    }

    [Theory]
    [InlineData("compression: { up: { kind: qsgd, levels: 1048576 } }", true)]
    [InlineData("compression: { up: { kind: qsgd, levels: 1048577 } }", false)]
    [InlineData("compression: { up: { kind: top_k, levels: 16 } }", false)]
    [InlineData("participation: { kind: uniform }", false)]
    [InlineData("topology: { kind: ring, degree: 4 }", false)]
    [InlineData("parallelism: auto", true)]
    public void Sections_AreValid_WhereTheProgramTakesThem(string section, bool isValid)
    {
        var text = $"{Sample.Text}\n{section}";

        Assert.Equal(isValid, Faults(text).Count == 0);
        Assert.Equal(isValid, Record.Exception(() => ExperimentFile.Parse(text, Sample.Path)) is null);
    }

    private static IReadOnlyList<string> Faults(string text)
    {
        var yaml = new YamlStream();
        yaml.Load(new StringReader(text));
        var result = _schema.Evaluate(
            JsonSerializer.SerializeToElement(Json(yaml.Documents[0].RootNode)), new() { OutputFormat = OutputFormat.List });
        return result.IsValid ? [] : [.. result.Details!.Where(detail => detail.Errors is not null)
            .Select(detail => $"{detail.InstanceLocation}: {string.Join("; ", detail.Errors!.Values)}").DefaultIfEmpty("invalid")];
    }

    private static JsonNode? Json(YamlNode node) => node switch
    {
        YamlMappingNode map => new JsonObject(map.Children.Select(pair => KeyValuePair.Create($"{pair.Key}", Json(pair.Value)))),
        YamlSequenceNode list => new JsonArray([.. list.Select(Json)]),
        YamlScalarNode { Style: not ScalarStyle.Plain } quoted => quoted.Value,
        YamlScalarNode { Value: "true" or "false" } flag => flag.Value == "true",
        YamlScalarNode { Value: "null" or "~" or "" } => null,
        YamlScalarNode scalar when decimal.TryParse(scalar.Value, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) => number,
        _ => ((YamlScalarNode)node).Value,
    };
}
