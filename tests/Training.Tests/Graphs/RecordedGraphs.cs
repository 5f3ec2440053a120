using System.Text.Json.Nodes;
using Starling.Training.Graphs;

namespace Starling.Training.Tests.Graphs;

/// <summary>Two small graphs of format 1 that together use every operator.</summary>
internal static class RecordedGraphs
{
    public const string Source = "net.graph";

    public static JsonNode Parse(string name) => JsonNode.Parse(SourceTree.Read($"tests/Training.Tests/Graphs/Recorded/{name}.json"))!;

    public static LayerGraph Read(string name) => Read(Parse(name).ToJsonString(), name);

    /// <summary>Reads a text with the constants of a recorded graph.</summary>
    public static LayerGraph Read(string json, string name) => GraphReader.Read(json, CreateConstants(name), Source);

    public static Dictionary<string, float[]> CreateConstants(string name) => Parse(name)["constants"]!.AsObject().ToDictionary(
        constant => constant.Key,
        constant => Draw(constant.Value!.AsArray().Aggregate(1, (product, size) => product * (int)size!), seed: 1, 0, 1));

    /// <summary>Returns parameters around 0, and positive buffers.</summary>
    public static float[] DrawModel(LayerGraph graph) =>
        [.. Draw(graph.ParameterDim, seed: 2, -0.5f, 0.5f), .. Draw(graph.Layout.Dim - graph.ParameterDim, seed: 3, 1, 2)];

    /// <summary>Returns samples whose integer parts are valid tokens.</summary>
    public static float[] DrawSamples(LayerGraph graph, int count) => Draw(count * graph.Features, seed: 4, 0, 5);

    public static GraphTrial Compute(LayerGraph graph, GraphMode mode, int? lanes = null) =>
        GraphTrial.Compute(graph, mode, DrawModel(graph), DrawSamples(graph, 3), Draw(3 * graph.Outputs, seed: 5, -1, 1), lanes);

    private static float[] Draw(int count, ulong seed, float low, float high)
    {
        var random = new RandomKey(seed).Stream(Purpose.Synthetic);
        return [.. Enumerable.Range(0, count).Select(_ => low + ((high - low) * (float)random.NextDouble()))];
    }
}
