using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Starling.Client.Tests.Shipping;
using Starling.Experiments.Writing;

namespace Starling.Client.Tests.Reference;

/// <summary>docs/reference/experiment-file.md has every key of the schema once, and its examples run. AlgorithmPageTests compare its text.</summary>
public sealed partial class ExperimentPageTests
{
    private const string Page = "docs/reference/experiment-file.md";

    // By heading, the lines below it.
    private static readonly Dictionary<string, string[]> _sections = SourceTree.Read(Page).Split("\n## ")
        .SelectMany(text => text.Split("\n### ")).Skip(1).Select(text => text.Split('\n')).ToDictionary(lines => lines[0]);

    public static TheoryData<int> Examples => [.. Enumerable.Range(1, CodeBlock.In(Page).Count() - 1)];

    [Fact]
    public void EveryKey_HasOneLine() => AssertDescribed(JsonNode.Parse(ExperimentJsonSchema.Write())!, "", "All sections", "");

    [Fact]
    public void EverySection_HasAnExample() =>
        Assert.All(_sections.Where(section => section.Key != "All sections"), section => Assert.Contains("```yaml", section.Value));

    // As the page says: its lines take the place of those of the same name in the first file.
    [Long]
    [Theory]
    [MemberData(nameof(Examples))]
    public async Task Example_Runs(int number)
    {
        var blocks = CodeBlock.In(Page).ToArray();
        using var folder = new TempFolder();
        var sets = blocks[number].Code.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .SelectMany(line => (string[])["--set", string.Join('=', line.Split(": ", 2))]);

        var (code, _, error) = await Captured.RunAsync(
            ["run", folder.Write("first.yaml", blocks[0].Code), .. sets, "--quiet", "--out", folder["runs"]]);

        Assert.True((code, error) == (ExitCode.Done, ""), $"{blocks[number]}: {error}");
    }

    private static void AssertDescribed(JsonNode section, string path, string heading, string prefix)
    {
        var branches = section["allOf"]?.AsArray().Select(rule => rule!["then"]!) ?? [];
        foreach (var (name, key) in branches.Prepend(section).SelectMany(branch => branch["properties"]!.AsObject()))
        {
            if (key is not JsonObject)
                continue;
            var kinds = _sections[heading].Where(line => line.StartsWith($"| `{prefix}{name}: ", StringComparison.Ordinal)).ToArray();
            if (kinds.Length > 0)
            {
                Assert.All(key["enum"]!.AsArray(), kind => Assert.Single(kinds, line => Regex.IsMatch(line, $"^\\|[^|]*[ `]{kind}`")));
                continue;
            }

            var row = Assert.Single(_sections[heading], line => line.StartsWith($"| `{prefix}{name}` |", StringComparison.Ordinal));
            var inner = path == "" ? name : $"{path}.{name}";
            if (key["properties"] is null || inner == "algorithm" || SameKeys().IsMatch(row))
                continue;
            var hasHeading = _sections.ContainsKey(inner);
            AssertDescribed(key, inner, hasHeading ? inner : heading, hasHeading ? "" : $"{prefix}{name}.");
        }
    }

    [GeneratedRegex(@"\| same as `[a-z_.]+`")]
    private static partial Regex SameKeys();
}
