using System.Text.Json;
using Starling.Training.Graphs.Nodes;

namespace Starling.Training.Graphs;

/// <summary>Reads a layer graph from JSON. The text is untrusted, so every shape is inferred again and every size is bounded.</summary>
internal static class GraphReader
{
    /// <summary>The format of a graph without a loss. It also fixes the rules that choose kernels.</summary>
    public const int Format = 1;

    /// <summary>The newest format, which adds the entry <c>loss</c>.</summary>
    public const int FormatWithLoss = 2;

    /// <param name="json">The graph.</param>
    /// <param name="constants">The elements of each constant that the graph lists.</param>
    /// <param name="source">The name of the file or module, with which error messages start.</param>
    /// <exception cref="InputException">The graph is invalid, exceeds the <see cref="GraphLimits"/>, or has a newer format.</exception>
    public static LayerGraph Read(string json, IReadOnlyDictionary<string, float[]> constants, string source)
    {
        int format;
        try
        {
            GraphCheck.Require(json.Length <= GraphLimits.MaxLength, $"it is longer than {GraphLimits.MaxLength:N0} characters");
            using var document = JsonDocument.Parse(json, new() { MaxDepth = 16, AllowDuplicateProperties = false });
            var root = new Attributes(document.RootElement);
            format = root.ReadInteger("format", min: 1);
            if (format <= FormatWithLoss)
                return ReadGraph(root, format, constants) with { Source = new(json, constants) };
        }
        catch (Exception error) when (error is InputException or JsonException or InvalidOperationException or ArgumentException)
        {
            // System.Text.Json reports invalid UTF-16 with the last two exceptions.
            throw new InputException(
                $"{source}: the layer graph is invalid: {error.Message.TrimEnd('.')}. Create it again from the module, or set "
                + "model.cpu_backend: python.");
        }

        throw new InputException(
            $"{source}: the layer graph has format {format}, but this version of Starling reads formats up to {FormatWithLoss}; "
            + "update Starling.");
    }

    private static LayerGraph ReadGraph(Attributes root, int format, IReadOnlyDictionary<string, float[]> constants)
    {
        var input = root.ReadIntegers("input", min: 1, Attributes.MaxRank - 1);
        var buffers = ReadShapes(root, "buffers");
        var layout = CreateLayout([.. ReadShapes(root, "parameters"), .. buffers]);
        GraphCheck.Require(layout.Slots.Count > buffers.Length, "it has no parameters");
        var tensors = Operand.OfLayout(layout, buffers.Length);
        foreach (var (name, sizes) in ReadShapes(root, "constants"))
            AddConstant(tensors, name, sizes, constants);

        var reader = new ProgramReader(input, tensors);
        var training = reader.Read(root, "training");
        var evaluation = reader.Read(root, "evaluation");
        var frozen = root.Contains("frozen") ? reader.Read(root, "frozen") : training;
        var loss = format == FormatWithLoss ? new GraphLoss(new(root.Read("loss")), training.Scores.Shape.Size) : null;
        root.RejectUnread();
        RequireSameOutputs(training, evaluation);
        RequireSameOutputs(training, frozen);
        GraphCheck.Require(!ProgramReader.ChangesBuffers(evaluation), "evaluation changes buffers");
        return new(layout, buffers.Length, training, evaluation, frozen) { Loss = loss };
    }

    private static (string Name, int[] Sizes)[] ReadShapes(Attributes root, string key)
    {
        var shapes = root.Read(key);
        var isValid = shapes.ValueKind == JsonValueKind.Object && shapes.GetPropertyCount() <= GraphLimits.MaxNodes;
        GraphCheck.Require(isValid, $"'{key}' must map at most {GraphLimits.MaxNodes:N0} names to shapes");
        return [.. shapes.EnumerateObject().Select(tensor => (tensor.Name, Attributes.ToIntegers(tensor.Value, key, min: 1)))];
    }

    private static ParameterLayout CreateLayout(IEnumerable<(string Name, int[] Sizes)> tensors)
    {
        var layout = new ParameterLayout();
        foreach (var (name, sizes) in tensors)
        {
            var total = (long)layout.Dim + new ValueShape(sizes, isBatched: false).Size;
            GraphCheck.Require(total <= GraphLimits.MaxParameters, $"it has more than {GraphLimits.MaxParameters:N0} parameters");
            layout.Add(name, sizes);
        }

        return layout;
    }

    private static void AddConstant(
        Dictionary<string, Operand> tensors, string name, int[] sizes, IReadOnlyDictionary<string, float[]> constants)
    {
        var label = Attributes.Shorten(name);
        GraphCheck.Require(constants.TryGetValue(name, out var numbers), $"the elements of the constant {label} are missing");
        var constant = Operand.OfConstant(label, sizes, numbers);
        GraphCheck.Require(
            numbers.Length == constant.Shape.Size,
            $"the constant {label} has {numbers.Length} elements, but its shape is {constant.Shape}");
        GraphCheck.Require(tensors.TryAdd(name, constant), $"two tensors have the name {label}");
    }

    private static void RequireSameOutputs(GraphProgram one, GraphProgram other)
    {
        var areSame = one.Scores.Shape.Size == other.Scores.Shape.Size
            && one.Representation?.Shape.Size == other.Representation?.Shape.Size;
        GraphCheck.Require(areSame, "its modes have different outputs");
    }
}
