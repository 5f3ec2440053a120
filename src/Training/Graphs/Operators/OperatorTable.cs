using Starling.Training.Graphs.Nodes;

namespace Starling.Training.Graphs.Operators;

/// <summary>The operators that a graph file can name.</summary>
internal static class OperatorTable
{
    /// <summary>Creates an operator from the attributes of its node.</summary>
    /// <exception cref="InputException">The operator is unknown, or an attribute is missing or invalid.</exception>
    public static Operator Create(string name, Attributes attributes) => name switch
    {
        "add" => new AddOperator(),
        "batch_norm" => BatchNormOperator.Read(attributes),
        "conv" => ConvOperator.Read(attributes),
        "group_norm" => GroupNormOperator.Read(attributes),
        "linear" => new LinearOperator(),
        "max_pool" => MaxPoolOperator.Read(attributes),
        "mean" => MeanOperator.Read(attributes),
        "relu" => new ReluOperator(),
        "reshape" => new ReshapeOperator(attributes.ReadShape()),
        _ => throw new InputException($"the operator '{Attributes.Shorten(name)}' is unknown"),
    };
}
