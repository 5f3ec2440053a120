using System.Runtime.InteropServices;
using Starling.Algorithms.Topology;

namespace Starling.Python.Components;

/// <summary>A <c>starling.Topology</c>, which is evaluated when an experiment is loaded.</summary>
internal static class PythonTopology
{
    public static Kind<MixingSchedule, Nodes> CreateKind(PythonProgram program, PythonDefinition kind)
    {
        var takesLabels = kind.Fault is null && kind.Content.GetProperty("takes_labels").GetBoolean();
        return new(kind.Name, kind.Summary, kind.Options, Create)
        {
            Place = kind.Place,
            Traits = takesLabels ? [Trait.ClientData.Needed, Trait.ClassLabels.Needed] : [],
            PythonFeatures = takesLabels ? ["graphs(label_counts)"] : [],
        };

        MixingSchedule Create(OptionValues options, Nodes nodes) =>
            CreateSchedule(new(program, kind, options), nodes, kind.Place, takesLabels ? CountLabels(nodes, kind.Place) : null);
    }

    private static IReadOnlyList<int>[] CountLabels(Nodes nodes, string place) => nodes.ClassCounts is { } count
        ? [.. Enumerable.Range(0, nodes.Count).Select(count)]
        : throw new InputException(
            $"{place}: label_counts needs samples with classes, and `starling topology` loads no data; "
            + "use this topology in a classification experiment, and inspect it with `starling plan`.");

    private static MixingSchedule CreateSchedule(PythonComponent topology, Nodes nodes, string place, IReadOnlyList<int>[]? labelCounts)
    {
        var seed = PythonComponent.DrawSeed(nodes.Key, Purpose.Topology);
        var answer = topology.CallInSetup(WorkerCall.ListGraphs(topology.Description, nodes.Count, seed, labelCounts));
        byte[][] graphs = [.. answer.GetProperty("graphs").EnumerateArray().Select(graph => graph.GetBytesFromBase64())];
        var form = answer.GetProperty("form").GetString();
        var limit = GraphSequence.MostGraphs(nodes.Count);
        if (graphs.Length > limit)
            throw new InputException($"{place}: a cycle on {nodes.Count} nodes may have at most {limit} graphs; shorten it.");
        try
        {
            return form == "matrices"
                ? GraphSequence.FromWeights(nodes, graphs.SelectMany(ReadNumbers<float>).ToArray())
                : GraphSequence.FromEdges(nodes, graphs.Select(ReadEdges), isDirected: form == "directed edges");
        }
        catch (InputException e)
        {
            throw new InputException([.. e.Faults.Select(fault => $"{place}: {fault}")]);
        }
    }

    private static T[] ReadNumbers<T>(byte[] bytes)
        where T : struct => MemoryMarshal.Cast<byte, T>(bytes).ToArray();

    private static IEnumerable<(int A, int B)> ReadEdges(byte[] bytes) =>
        ReadNumbers<int>(bytes).Chunk(2).Select(pair => (pair[0], pair[1]));
}
