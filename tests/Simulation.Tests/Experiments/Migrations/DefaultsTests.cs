using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Starling.Simulation.Tests.Experiments.Migrations;

/// <summary>A stored experiment lacks the keys that were at their default, so a changed default changes it.</summary>
public sealed partial class DefaultsTests
{
    private const string Separator = " = ";

    private static readonly string[] _coreAlgorithms = ["fedavg", "fedau", "fedspeed", "dfedsam", "onebit_adam", "econtrol"];

    [Fact]
    public void NoDefault_ChangesWithoutAMigration()
    {
        var schema = JsonNode.Parse(Starling.Experiments.Writing.ExperimentJsonSchema.Write())!;
        string[] current = [.. ListDeclared(schema, "", "").Concat(_coreAlgorithms.SelectMany(ListResolved)).Distinct()];
        var listed = File.ReadAllLines(SourceTree.Path("tests/Simulation.Tests/Experiments/Migrations/Snapshots/defaults.txt"));

        // This comes first, so that updating the snapshot cannot hide a change.
        var changed = FindUnmigrated(listed, current, DefaultChange.All);
        Assert.True(changed.Length == 0, $"Add a row to DefaultChange.All for each earlier default:\n{string.Join('\n', changed)}");
        Snapshot.Matches("defaults", string.Concat(current.Select(line => $"{line}\n")));
    }

    [Theory]
    [InlineData("local.momentum = 0.9", "0", true)]
    [InlineData("local.momentum = 0.9", "0.5", false)]
    [InlineData("local.momentum = 0", "0.5", true)]
    [InlineData("local.weight_decay = 0", "0.5", false)]
    public void AChange_NeedsARowWithTheEarlierValue(string current, string earlierValue, bool isMigrated)
    {
        DefaultChange row = new("local.momentum", earlierValue, "9.0.0", _ => true);

        Assert.Equal(isMigrated, FindUnmigrated(["local.momentum = 0"], [current], [row]).Length == 0);
    }

    private static string[] FindUnmigrated(string[] listed, string[] current, IReadOnlyList<DefaultChange> changes) =>
    [
        .. from line in listed.Except(current)
           let parts = line.Split(Separator, 2)
           let key = parts[0].Split(' ')[0]
           where !changes.Any(change => Configuration.IsIn(key, change.Key) && (IsEqual(change.EarlierValue, parts[1]) || parts[1].StartsWith('(')))
           select line,
    ];

    private static bool IsEqual(string one, string other) => one == other || (one, other) is ("false", "null") || Configuration.ParseNumber(one) is { } number && number == Configuration.ParseNumber(other);

    // A default that depends on other keys is described in words, in brackets.
    private static List<string> ListDeclared(JsonNode? node, string key, string kinds)
    {
        if (node is not JsonObject schema)
            return [];
        List<string> lines = [];
        if (schema["default"] is { } value)
            lines.Add($"{key}{kinds}{Separator}{value.ToJsonString().Trim('"')}");
        else if (Described().Match((string?)schema["description"] ?? "") is { Success: true } described)
            lines.Add($"{key}{kinds}{Separator}({described.Groups[1].Value})");
        else if (schema.ContainsKey("description") && !schema.ContainsKey("properties"))
            lines.Add($"{key}{kinds}{Separator}null");
        foreach (var (name, child) in schema["properties"]?.AsObject() ?? [])
            lines.AddRange(ListDeclared(child, key == "" ? name : $"{key}.{name}", kinds));
        foreach (var alternative in schema["anyOf"]?.AsArray() ?? [])
            lines.AddRange(ListDeclared(alternative, key, kinds));
        foreach (var branch in schema["allOf"]?.AsArray() ?? [])
        {
            var kind = branch!["if"]?["properties"]?.AsObject().First().Value?["const"];
            lines.AddRange(ListDeclared(branch["then"], key, $"{kinds} [{kind}]"));
        }

        return lines;
    }

    // The set-up fills in further keys, which the schema cannot show.
    private static IEnumerable<string> ListResolved(string algorithm)
    {
        var setup = ExperimentSetup.Load(Digits.Of(algorithm, "device=cpu", "parallelism=1"));
        return
            from key in Configuration.Of(setup.File.Text)
            where key.Name is not ("data.sha256" or "corrections" or "max_memory")
            select $"{key.Name} [run of {algorithm}]{Separator}{key.Value}";
    }

    [GeneratedRegex(@"Default: (.*)\.$")]
    private static partial Regex Described();
}
