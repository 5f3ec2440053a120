using System.Text.Json.Nodes;
using Starling.Training.Graphs.Nodes;

namespace Starling.Training.Graphs;

/// <summary>Writes the graph of a built-in model as the JSON that <see cref="GraphReader"/> and the Python interpreter read.</summary>
internal static class GraphWriter
{
    /// <exception cref="NotSupportedException">The graph has a constant, or an operator that no built-in model uses.</exception>
    public static string Write(LayerGraph graph)
    {
        var root = new JsonObject
        {
            ["format"] = GraphReader.Format,
            ["input"] = WriteIntegers(graph.Input),
            ["parameters"] = WriteShapes(graph.Layout.Slots.Take(graph.ParameterCount)),
            ["buffers"] = WriteShapes(graph.Layout.Slots.Skip(graph.ParameterCount)),
            ["constants"] = new JsonObject(),
            ["training"] = WriteProgram(graph.Training),
            ["evaluation"] = WriteProgram(graph.Evaluation),
            ["frozen"] = WriteProgram(graph.Frozen),
        };
        return root.ToJsonString();
    }

    private static JsonArray WriteIntegers(IEnumerable<int> values) => [.. values.Select(value => (JsonNode)value)];

    private static JsonObject WriteShapes(IEnumerable<TensorSlot> slots)
    {
        var shapes = new JsonObject();
        foreach (var slot in slots)
            shapes[slot.Name] = WriteIntegers(slot.Shape);
        return shapes;
    }

    private static JsonObject WriteProgram(GraphProgram program)
    {
        Operand?[] outputs = [program.Scores, program.Representation];
        return new()
        {
            ["nodes"] = new JsonArray([.. program.Nodes.Select(WriteNode)]),
            ["outputs"] = WriteIntegers(outputs.OfType<Operand>().Select(output => output.Index)),
        };
    }

    private static JsonObject WriteNode(Node node)
    {
        var written = new JsonObject();
        foreach (var (key, value) in node.Operator.ListAttributes())
            written[key] = WriteAttribute(value);
        written["inputs"] = new JsonArray([.. node.Inputs.Select(WriteOperand)]);
        written["shape"] = WriteIntegers(node.Shape.ToTorch(-1).Select(size => (int)size));
        return written;
    }

    private static JsonNode? WriteAttribute(object? value) => value switch
    {
        null => null,
        string text => text,
        bool flag => flag,
        int[] values => WriteIntegers(values),
        float number => number,
        _ => Convert.ToDouble(value, CultureInfo.InvariantCulture),
    };

    private static JsonNode? WriteOperand(Operand? operand) => operand?.Kind switch
    {
        null => null,
        OperandKind.Value => operand.Index,
        OperandKind.Parameter or OperandKind.Buffer => operand.Name,
        _ => throw new NotSupportedException("The constants of a layer graph cannot be written."),
    };
}
