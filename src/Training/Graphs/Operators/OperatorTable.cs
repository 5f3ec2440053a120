using Starling.Training.Graphs.Nodes;

namespace Starling.Training.Graphs.Operators;

/// <summary>The operators that a graph file can name.</summary>
internal static class OperatorTable
{
    /// <summary>Creates an operator from the attributes of its node.</summary>
    /// <exception cref="InputException">The operator is unknown, or an attribute is missing or invalid.</exception>
    public static Operator Create(string name, Attributes attributes) => name switch
    {
        "adaptive_avg_pool" => new AveragePoolOperator(new AdaptiveWindows(attributes.ReadShape()), countsPadding: false),
        "adaptive_max_pool" => new MaxPoolOperator(new AdaptiveWindows(attributes.ReadShape())),
        "add" => new AddOperator(),
        "avg_pool" => new AveragePoolOperator(SlidingWindows.Read(attributes), attributes.ReadBoolean("counts_padding")),
        "batch_norm" => BatchNormOperator.Read(attributes),
        "concat" => new ConcatOperator(attributes.ReadInteger("axis", min: 0)),
        "conv" => ConvOperator.Read(attributes),
        "div" => new ArithmeticOperator(Arithmetic.Divide),
        "dropout" => DropoutOperator.Read(attributes),
        "elu" => new ActivationOperator<Elu>(new((float)attributes.ReadNumber("alpha"))),
        "embedding" => EmbeddingOperator.Read(attributes),
        "gelu" => Gelu.Read(attributes),
        "group_norm" => GroupNormOperator.Read(attributes),
        "hardsigmoid" => new ActivationOperator<Hardsigmoid>(default),
        "hardswish" => new ActivationOperator<Hardswish>(default),
        "hardtanh" => HardtanhOperator.Read(attributes),
        "layer_norm" => LayerNormOperator.Read(attributes),
        "leaky_relu" => new ActivationOperator<LeakyRelu>(new((float)attributes.ReadNumber("slope"))),
        "linear" => new LinearOperator(),
        "log_softmax" => new SoftmaxOperator(attributes.ReadInteger("axis", min: 0), takesLogarithm: true),
        "max_pool" => new MaxPoolOperator(SlidingWindows.Read(attributes)),
        "mean" => SumOperator.Read(attributes, takesMean: true),
        "mul" => new ArithmeticOperator(Arithmetic.Multiply),
        "pad" => PadOperator.Read(attributes),
        "permute" => new PermuteOperator(attributes.ReadIntegers("axes", min: 0)),
        "relu" => new ReluOperator(),
        "reshape" => new ReshapeOperator(attributes.ReadShape()),
        "sigmoid" => new ActivationOperator<Sigmoid>(default),
        "silu" => new ActivationOperator<Silu>(default),
        "slice" => SliceOperator.Read(attributes),
        "softmax" => new SoftmaxOperator(attributes.ReadInteger("axis", min: 0), takesLogarithm: false),
        "sub" => new ArithmeticOperator(Arithmetic.Subtract),
        "sum" => SumOperator.Read(attributes, takesMean: false),
        "tanh" => new ActivationOperator<Tanh>(default),
        "to_float" => new ToFloatOperator(),
        "to_index" => new ToIndexOperator(),
        _ => throw new InputException($"the operator '{Attributes.Shorten(name)}' is unknown"),
    };
}
