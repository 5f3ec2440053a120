using Starling.Training.Networks.Residual;

namespace Starling.Training.Graphs.Nodes;

/// <summary>Where the numbers of an operand come from.</summary>
internal enum OperandKind
{
    /// <summary>The samples, or the result of an earlier node.</summary>
    Value,

    Parameter,

    /// <summary>A buffer that training changes. It follows the parameters in the whole model.</summary>
    Buffer,

    /// <summary>A tensor whose numbers belong to the graph.</summary>
    Constant,

    /// <summary>A single number, which acts as a constant without axes.</summary>
    Number,
}

/// <summary>An input of a node.</summary>
/// <param name="Kind">Where its numbers come from.</param>
/// <param name="Shape">Its shape.</param>
/// <param name="Name">Its name in messages.</param>
internal sealed record Operand(OperandKind Kind, ValueShape Shape, string Name)
{
    /// <summary>The number of a value, or the position of a parameter or buffer among the tensors of the layout. Otherwise −1.</summary>
    public int Index { get; private init; } = -1;

    /// <summary>The offset of a parameter or buffer in the whole model.</summary>
    public int Offset { get; private init; }

    /// <summary>The elements of a constant or number, or null.</summary>
    public float[]? Numbers { get; private init; }

    public static Operand OfValue(int number, ValueShape shape) => new(OperandKind.Value, shape, $"value {number}") { Index = number };

    public static Operand OfNumber(float number) => new(OperandKind.Number, new([], isBatched: false), "a number") { Numbers = [number] };

    public static Operand OfConstant(string name, int[] sizes, float[] numbers) =>
        new(OperandKind.Constant, new(sizes, isBatched: false), name) { Numbers = numbers };

    /// <summary>Returns one tensor of a layout, as a parameter or buffer.</summary>
    public static Operand OfSlot(ParameterLayout layout, int index, OperandKind kind)
    {
        var slot = layout.Slots[index];
        return new(kind, new(slot.Shape, isBatched: false), slot.Name) { Index = index, Offset = slot.Offset };
    }

    /// <summary>Returns the parameters and buffers of a layout by name. The last <paramref name="bufferCount"/> are buffers.</summary>
    public static Dictionary<string, Operand> OfLayout(ParameterLayout layout, int bufferCount)
    {
        var tensors = new Dictionary<string, Operand>();
        foreach (var (index, slot) in layout.Slots.Index())
        {
            var kind = index < layout.Slots.Count - bufferCount ? OperandKind.Parameter : OperandKind.Buffer;
            GraphCheck.Require(tensors.TryAdd(slot.Name, OfSlot(layout, index, kind)), $"two tensors have the name {slot.Name}");
        }

        return tensors;
    }

    /// <summary>Returns the elements of any operand but a value.</summary>
    public ReadOnlySpan<float> Read(in Pass pass) => Numbers ?? pass.Parameters.Slice(Offset, Shape.Size);

    /// <summary>Returns this tensor's part of the pass's target. It is empty for a constant or without a target.</summary>
    public Span<float> FindTarget(in Pass pass) => Numbers is not null || pass.Target.IsEmpty ? [] : pass.Target.Slice(Offset, Shape.Size);
}
