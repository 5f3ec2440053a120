namespace Starling.Training.Objectives.Levels;

/// <summary>
/// What the upper level of a problem learns, x, and how it changes the loss ℓ_i of a client's batch into the loss g_i that the lower level
/// minimises over y.
/// </summary>
internal interface IUpperLevel
{
    /// <summary>x as a tensor beside those of the model; null: x is what of the model the lower level does not train.</summary>
    UpperTensor? Tensor { get; }

    /// <summary>The tensors of the model that the lower level trains, y: the last ones.</summary>
    IReadOnlyList<TensorSlot> Lower { get; }

    /// <summary>Turns ∇ℓ_i(x, y) into ∇g_i(x, y).</summary>
    /// <param name="blocks">Where x and y stand.</param>
    /// <param name="z">The point, shape (d).</param>
    /// <param name="batch">ℓ_i.</param>
    /// <param name="client">Client i, 0-based.</param>
    /// <param name="gradient">Its gradient, shape (d), changed in place.</param>
    void Complete(LevelBlocks blocks, Vector z, in MeanLoss batch, int client, Vector gradient);
}

/// <summary>A tensor that the upper level adds to the model.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Length">Number of its elements.</param>
/// <param name="Start">The number with which all of them begin.</param>
internal sealed record UpperTensor(string Name, int Length, double Start);

/// <summary>What an upper level is made for.</summary>
/// <param name="Model">The model's tensors.</param>
/// <param name="Clients">Number of clients N.</param>
internal sealed record UpperTask(ParameterLayout Model, int Clients);

/// <summary>What section <c>bilevel</c> may name.</summary>
internal static class UpperLevels
{
    /// <summary>Key <c>bilevel.upper</c>.</summary>
    public static IReadOnlyList<Kind<IUpperLevel, UpperTask>> Kinds { get; } = [LearnedRidge.Kind, LearnedWeights.Kind, LearnedBody.Kind];

    /// <summary>Key <c>bilevel.direction</c>.</summary>
    public static IReadOnlyList<Kind> Directions { get; } =
    [
        new(
            "implicit",
            "Implicit differentiation with an adjoint vector and Hessian-vector products. It costs four gradients per step.", [])
        { GradientFactor = 4 },
        new(
            "penalty",
            "A penalty method with a second model that does not use the upper-level loss. It costs three gradients per step.",
            [Option.Positive(
                "penalty", 10,
                "Penalty weight λ. The upper level converges to within about 1/λ of the optimum, and more slowly for larger λ.")])
        { Traits = [Trait.Adjoint.RuledOut("has none").At("bilevel.direction").WithRemedy("use implicit")], GradientFactor = 3 },
    ];
}
