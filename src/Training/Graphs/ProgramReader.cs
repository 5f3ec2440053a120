using System.Text.Json;
using Starling.Training.Graphs.Nodes;
using Starling.Training.Graphs.Operators;

namespace Starling.Training.Graphs;

/// <summary>Reads and checks the nodes of a graph's modes.</summary>
/// <param name="input">The shape of one sample.</param>
/// <param name="tensors">The parameters, buffers and constants by name.</param>
internal sealed class ProgramReader(int[] input, IReadOnlyDictionary<string, Operand> tensors)
{
    // Modes with the same text share one program, and so their layers.
    private readonly Dictionary<string, GraphProgram> _programs = [];

    /// <summary>Tests whether a BatchNorm layer of a program updates its running statistics.</summary>
    public static bool ChangesBuffers(GraphProgram program) => FindBuffers(program, areUpdated: true).Any();

    /// <exception cref="InputException">The mode is missing or invalid.</exception>
    public GraphProgram Read(Attributes graph, string mode)
    {
        var entries = graph.Read(mode);
        var text = entries.GetRawText();
        if (_programs.TryGetValue(text, out var program))
            return program;
        try
        {
            return _programs[text] = ReadProgram(new(entries));
        }
        catch (InputException error)
        {
            throw new InputException($"{mode}: {error.Message}");
        }
    }

    private GraphProgram ReadProgram(Attributes entries)
    {
        var builder = new ProgramBuilder(input);
        RequireBoundedSize(builder.Input.Shape);
        foreach (var (index, node) in Attributes.ToList(entries.Read("nodes"), "nodes", GraphLimits.MaxNodes).Index())
        {
            try
            {
                ReadNode(new(node), builder);
            }
            catch (InputException error)
            {
                throw new InputException($"node {index}: {error.Message}");
            }
        }

        Operand[] outputs = [.. entries.ReadIntegers("outputs", min: 0, maxCount: 2).Select(builder.FindValue)];
        entries.RejectUnread();
        GraphCheck.Require(outputs.Length > 0, "'outputs' is empty");
        GraphCheck.Require(
            outputs.All(output => output.Shape is { IsBatched: true, IsIndex: false }), "each output must hold float32 numbers per sample");
        var program = builder.Build(outputs[0], outputs.ElementAtOrDefault(1));
        CheckProgram(program);
        return program;
    }

    private void ReadNode(Attributes node, ProgramBuilder builder)
    {
        var name = node.ReadText("op");
        var op = OperatorTable.Create(name, node);
        try
        {
            var inputs = Attributes.ToList(node.Read("inputs"), "inputs", GraphLimits.MaxInputs);
            GraphCheck.Require(inputs is [{ ValueKind: not JsonValueKind.Null }, ..], "its first input is missing");
            var declared = node.ReadShape();
            node.RejectUnread();
            var shape = builder.Add(op, [.. inputs.Select(operand => ReadOperand(operand, builder))]).Shape;
            GraphCheck.Require(shape.HasSameAxes(declared), $"its result has the shape {shape}, but 'shape' is {declared}");
            RequireBoundedSize(shape);
        }
        catch (InputException error)
        {
            throw new InputException($"{name}: {error.Message}");
        }
    }

    private Operand? ReadOperand(JsonElement operand, ProgramBuilder builder)
    {
        switch (operand.ValueKind)
        {
            case JsonValueKind.Null:
                return null;
            case JsonValueKind.String:
                var name = operand.GetString()!;
                return tensors.GetValueOrDefault(name) ?? throw new InputException($"there is no tensor {Attributes.Shorten(name)}");
            case JsonValueKind.Object:
                var entries = new Attributes(operand);
                var number = entries.ReadNumber("number");
                entries.RejectUnread();
                return Operand.OfNumber((float)number);
            default:
                return builder.FindValue(Attributes.ToInteger(operand, "inputs", min: 0));
        }
    }

    private static void RequireBoundedSize(ValueShape shape) => GraphCheck.Require(
        shape.Size <= GraphLimits.MaxValueSize, $"the shape {shape} has more than {GraphLimits.MaxValueSize:N0} elements per sample");

    private static void CheckProgram(GraphProgram program)
    {
        var elements = program.Nodes.Sum(node => node.Shape.Size + node.Inputs.Sum(operand => (long)(operand?.Shape.Size ?? 0)));
        GraphCheck.Require(
            elements <= GraphLimits.MaxTotalSize, $"its nodes read and write more than {GraphLimits.MaxTotalSize:N0} elements per sample");
        GraphCheck.Require(
            program.CountWork() <= GraphLimits.MaxWork, $"it needs more than {GraphLimits.MaxWork:N0} operations per sample");

        // Buffers are updated after the forward pass, so a later node would not see the new values as it does in PyTorch.
        var both = FindBuffers(program, areUpdated: true).Intersect(FindBuffers(program, areUpdated: false)).FirstOrDefault();
        GraphCheck.Require(both is null, $"one node updates the buffer {both}, and another normalises with it");
    }

    private static IEnumerable<string> FindBuffers(GraphProgram program, bool areUpdated) =>
        from node in program.Nodes
        where node.Operator.MixesSamples == areUpdated
        from operand in node.Inputs
        where operand?.Kind == OperandKind.Buffer
        select operand.Name;
}
