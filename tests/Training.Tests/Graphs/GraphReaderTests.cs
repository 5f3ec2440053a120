using System.Text.Json.Nodes;
using Starling.Training.Graphs;

namespace Starling.Training.Tests.Graphs;

public sealed class GraphReaderTests
{
    private static readonly long[] _numbers = [0, 1, 2, 3, 4, 5, 7, 16, 17, 64, -1, -2, 1 << 12, 1 << 24, int.MaxValue, int.MinValue, 1L << 40];

    [Theory]
    [InlineData("format", "3", "has format 3, but this version of Starling reads formats up to 2; update Starling")]
    [InlineData("format", "2", "the key 'loss' is missing")]
    [InlineData("training.nodes.0.op", "\"lstm\"", "training: node 0: the operator 'lstm' is unknown")]
    [InlineData("training.nodes.0.inputs.0", "5", "node 0: sub: value 5 is not computed by an earlier node")]
    [InlineData("training.nodes.2.shape.1", "7", "node 2: conv: its result has the shape [-1, 6, 16, 15], but 'shape' is [-1, 7, 16, 15]")]
    [InlineData("training.nodes.2.inputs.1", "\"absent\"", "there is no tensor absent")]
    [InlineData("training.nodes.2.inputs.2", "\"bn.running_mean\"", "a weight must be a parameter or a constant")]
    [InlineData("training.nodes.2.padding_mode", "\"reflect\"", "the key 'padding_mode' is unknown")]
    [InlineData("input", "[3, 4096, 4096]", "has more than 16,777,216 elements per sample")]
    [InlineData("parameters.more", "[65536, 16384]", "more than 268,435,456 parameters")]
    [InlineData("evaluation.outputs", "[1]", "its modes have different outputs")]
    public void AnInvalidGraph_IsRejectedWithThePlaceAndTheCause(string path, string value, string message)
    {
        var graph = RecordedGraphs.Parse("images");
        var keys = path.Split('.');
        var parent = keys[..^1].Aggregate(graph, (node, key) => int.TryParse(key, out var index) ? node[index]! : node[key]!);
        if (parent is JsonArray)
            parent[int.Parse(keys[^1])] = JsonNode.Parse(value);
        else
            parent[keys[^1]] = JsonNode.Parse(value);

        var error = Assert.Throws<InputException>(() => RecordedGraphs.Read(graph.ToJsonString(), "images"));

        Assert.StartsWith($"{RecordedGraphs.Source}: ", error.Message, StringComparison.Ordinal);
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("[]")]
    [InlineData("{\"format\": 1, \"format\": 1}")]
    [InlineData("{\"format\": 1, \"\\ud800\": 1}")]
    [InlineData("[[[[[[[[[[[[[[[[[[[[[[]]]]]]]]]]]]]]]]]]]]]]")]
    public void ATextThatIsNoGraph_IsRejected(string json) => Assert.Throws<InputException>(() => RecordedGraphs.Read(json, "images"));

    /// <summary>
    /// Most changes of an attribute contradict the declared shapes. They are repaired from the error message, so that unusual attributes
    /// reach the kernels. A read outside a buffer would differ between vector widths and between passes.
    /// </summary>
    [Slow]
    [Theory]
    [InlineData("images")]
    [InlineData("tokens")]
    public void AMutatedGraph_IsRejectedOrComputedDeterministically(string name)
    {
        var count = int.Parse(Environment.GetEnvironmentVariable("STARLING_TEST_MUTATIONS") ?? "300");
        var constants = RecordedGraphs.CreateConstants(name);
        var computed = 0;
        for (var seed = 0; seed < count; seed++)
        {
            var json = RecordedGraphs.Parse(name);
            Mutate(json, new Random(seed));
            if (ReadAfterRepairs(json, constants) is { } graph && IsSmall(graph) && IsComputed(graph, seed))
                computed++;
        }

        Assert.InRange(computed, count / 20, count - (count / 20));
    }

    private static void Mutate(JsonNode graph, Random random)
    {
        // With one mode, a mutation is not rejected merely because the modes differ.
        graph["evaluation"] = new JsonObject { ["nodes"] = new JsonArray(), ["outputs"] = new JsonArray() };
        var all = ListNodes(graph["training"]!["nodes"]!).Concat(ListNodes(graph["input"]!)).Concat(ListNodes(graph["parameters"]!)).ToArray();
        var changeable = all.Where(node => !node.GetPath().Contains(".shape", StringComparison.Ordinal)).ToArray();
        for (var changes = 1 + random.Next(2); changes > 0; changes--)
        {
            var node = changeable[random.Next(changeable.Length)];
            if (node.Parent is null)
                continue;
            node.ReplaceWith(random.Next(10) switch
            {
                0 => null,
                1 => all[random.Next(all.Length)].DeepClone(),
                2 => new JsonArray(),
                3 => JsonValue.Create(random.Next(2) == 0),
                4 => JsonValue.Create(random.Next(30)),
                _ => (JsonNode)JsonValue.Create(_numbers[random.Next(random.Next(2) == 0 ? 6 : _numbers.Length)]),
            });
        }
    }

    private static IEnumerable<JsonNode> ListNodes(JsonNode node)
    {
        var children = node switch
        {
            JsonObject entries => entries.Select(entry => entry.Value),
            JsonArray items => items,
            _ => [],
        };
        return children.OfType<JsonNode>().SelectMany(child => ListNodes(child).Prepend(child));
    }

    // Corrects declared shapes, and ends the graph before the first later node that no longer fits.
    private static LayerGraph? ReadAfterRepairs(JsonNode graph, Dictionary<string, float[]> constants)
    {
        var nodes = graph["training"]!["nodes"]!.AsArray();
        var hasChanged = false;
        for (var attempt = 0; attempt < 60; attempt++)
        {
            graph["training"]!["outputs"] = new JsonArray(nodes.Count);
            graph["evaluation"] = CopyForEvaluation(graph["training"]!);
            try
            {
                return GraphReader.Read(graph.ToJsonString(), constants, RecordedGraphs.Source);
            }
            catch (InputException error)
            {
                var fault = System.Text.RegularExpressions.Regex.Match(error.Message, @"training: node (\d+): (?:\w+: its result has the shape (\[.*?\]))?");
                if (!fault.Success || (!fault.Groups[2].Success && !hasChanged))
                    return null;
                var index = int.Parse(fault.Groups[1].Value);
                if (fault.Groups[2].Success)
                    nodes[index]!["shape"] = JsonNode.Parse(fault.Groups[2].Value);
                else
                    nodes.RemoveRange(index, nodes.Count - index);
                hasChanged = true;
            }
        }

        return null;
    }

    private static JsonNode CopyForEvaluation(JsonNode training) =>
        JsonNode.Parse(training.ToJsonString().Replace("\"training\":true", "\"training\":false", StringComparison.Ordinal))!;

    private static bool IsSmall(LayerGraph graph) =>
        graph.Layout.Dim + graph.Training.CountWork() + graph.Training.Nodes.Sum(node => (double)node.Shape.Size) < 2e6;

    private static bool IsComputed(LayerGraph graph, int seed)
    {
        try
        {
            var narrow = RecordedGraphs.Compute(graph, GraphMode.Training, lanes: 4);
            var wide = RecordedGraphs.Compute(graph, GraphMode.Training);
            var areEqual = narrow.Outputs.SequenceEqual(wide.Outputs)
                && narrow.Gradient.SequenceEqual(wide.Gradient)
                && narrow.InputDeltas.SequenceEqual(wide.InputDeltas);
            Assert.True(areEqual, $"The mutation with seed {seed} gives other results with narrower vectors.");
            return true;
        }
        catch (InputException error) when (error.Message.Contains("embedding", StringComparison.Ordinal))
        {
            // Only the samples can tell whether an index is in range.
            return false;
        }
    }
}
