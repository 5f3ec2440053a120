namespace Starling.Training.Graphs.Nodes;

/// <summary>The checks that shape rules share. Their messages are clauses, to which the reader adds the file and the node.</summary>
internal static class GraphCheck
{
    /// <exception cref="InputException">The condition does not hold.</exception>
    public static void Require([System.Diagnostics.CodeAnalysis.DoesNotReturnIf(false)] bool condition, string fault)
    {
        if (!condition)
            throw new InputException(fault);
    }

    public static void RequireCount(IReadOnlyList<Operand?> inputs, int count) =>
        Require(inputs.Count == count, $"it needs {count} inputs, but has {inputs.Count}");

    /// <summary>Returns the shape of an operand that is a value, a parameter, a constant or a number.</summary>
    public static ValueShape RequireData(Operand? operand)
    {
        Require(operand is not null, "a required input is null");
        Require(operand.Kind != OperandKind.Buffer, $"only batch_norm may read the changing buffer {operand.Name} as its statistics");
        return operand.Shape;
    }

    /// <summary>Like <see cref="RequireData"/>, but rejects indices.</summary>
    public static ValueShape RequireFloats(Operand? operand)
    {
        var shape = RequireData(operand);
        Require(!shape.IsIndex, "an input holds indices, but must hold float32 numbers");
        return shape;
    }

    /// <summary>Returns the shape of a parameter or constant.</summary>
    public static ValueShape RequireWeight(Operand? operand)
    {
        Require(operand is { Kind: OperandKind.Parameter or OperandKind.Constant }, "a weight must be a parameter or a constant");
        return operand.Shape;
    }

    /// <summary>Checks that an operand is null, or a parameter or constant with the given axes.</summary>
    public static void RequireOptionalWeight(Operand? operand, params int[] sizes)
    {
        if (operand is null)
            return;
        RequireWeight(operand);
        RequireSizes(operand, sizes);
    }

    /// <summary>Checks that a shape has an axis, and that it is not the batch axis.</summary>
    public static void RequireAxis(ValueShape shape, int axis)
    {
        Require(axis < shape.Rank, $"the shape {shape} has no axis {axis}");
        Require(axis > 0 || !shape.IsBatched, "it must not work along the batch axis");
    }

    public static void RequireSizes(Operand operand, params int[] sizes) => Require(
        operand.Shape.Sizes.SequenceEqual(sizes),
        $"{operand.Name} has the shape {operand.Shape}, but must have [{string.Join(", ", sizes)}]");
}
