using System.Text.Json;
using Starling.Training.Graphs.Nodes;

namespace Starling.Training.Graphs;

/// <summary>Writes the graph of a built-in model as the JSON that <see cref="GraphReader"/> and the Python interpreter read.</summary>
internal static class GraphWriter
{
    /// <exception cref="NotSupportedException">The graph has a constant, or an operator that no built-in model uses.</exception>
    public static string Write(LayerGraph graph) => JsonSerializer.Serialize(new
    {
        format = GraphReader.Format,
        input = graph.Input,
        parameters = graph.Layout.Slots.Take(graph.ParameterCount).ToDictionary(slot => slot.Name, slot => slot.Shape),
        buffers = graph.Layout.Slots.Skip(graph.ParameterCount).ToDictionary(slot => slot.Name, slot => slot.Shape),
        constants = new { },
        training = WriteProgram(graph.Training),
        evaluation = WriteProgram(graph.Evaluation),
        frozen = WriteProgram(graph.Frozen),
    });

    private static object WriteProgram(GraphProgram program)
    {
        Operand?[] outputs = [program.Scores, program.Representation];
        return new { nodes = program.Nodes.Select(WriteNode), outputs = outputs.OfType<Operand>().Select(output => output.Index) };
    }

    private static Dictionary<string, object?> WriteNode(Node node)
    {
        var written = node.Operator.ListAttributes().ToDictionary();
        written["inputs"] = node.Inputs.Select(WriteOperand).ToArray();
        written["shape"] = node.Shape.ToTorch(-1);
        return written;
    }

    private static object? WriteOperand(Operand? operand) => operand?.Kind switch
    {
        null => null,
        OperandKind.Value => operand.Index,
        OperandKind.Parameter or OperandKind.Buffer => operand.Name,
        _ => throw new NotSupportedException("The constants of a layer graph cannot be written."),
    };
}
