using System.Numerics.Tensors;

namespace Starling.Training.Networks;

/// <summary>
/// tpSGD: Lomnitz, Daniels, Zhang, Piacentino, "Learning with local gradients at the edge", 2022. Each hidden layer learns towards a fixed
/// random projection P_l y* of the one-hot label, so no error is propagated backwards.
/// </summary>
/// <param name="layers">The layers, first to last.</param>
/// <param name="classes">Number of classes.</param>
/// <param name="isL1">Whether a layer's loss is the L1 distance to its target, and not half the squared L2 distance.</param>
/// <param name="seed">The experiment's seed.</param>
internal sealed class ProjectedTargets(IReadOnlyList<Dense> layers, int classes, bool isL1, ulong seed)
{
    // P_l transposed, shape (classes, width), for each hidden layer.
    private readonly float[][] _targets = [.. layers.SkipLast(1).Select((layer, l) => Draw(new(seed, Phase: l), classes * layer.Outputs))];

    /// <summary>Option <c>model.targets</c>.</summary>
    public static Option Key { get; } = Option.Choice(
        "targets", "none",
        "How hidden layers learn: by backpropagation (none), or by tpSGD with an L2 or L1 loss towards a random projection of the label.",
        "none", "l2", "l1") with
    { IsLater = true, Validate = Validate };

    /// <summary>Writes scale·e, or scale·sign(e) for the L1 loss, where e = y_l − P_l y*.</summary>
    /// <param name="layer">Hidden layer l, 0-based.</param>
    /// <param name="outputs">Its activations y_l, shape (rows, width).</param>
    /// <param name="labels">The class of each row.</param>
    /// <param name="scale">Factor, 1/batch for a mean.</param>
    /// <param name="into">Receives shape (rows, width).</param>
    public void Errors(int layer, ReadOnlySpan<float> outputs, ReadOnlySpan<int> labels, float scale, Span<float> into)
    {
        var width = layers[layer].Outputs;
        for (var row = 0; row < into.Length / width; row++)
        {
            var e = into.Slice(row * width, width);
            TensorPrimitives.Subtract(outputs.Slice(row * width, width), _targets[layer].AsSpan(labels[row] * width, width), e);
            for (var unit = 0; isL1 && unit < width; unit++)
                e[unit] = e[unit] > 0 ? 1 : e[unit] < 0 ? -1 : e[unit];
        }

        TensorPrimitives.Multiply(into, scale, into);
    }

    private static float[] Draw(RandomKey key, int count)
    {
        var random = key.Stream(Purpose.Targets);
        return [.. Enumerable.Range(0, count).Select(_ => (float)random.NextNormal())];
    }

    private static void Validate(Validation v)
    {
        v.Declare(Trait.ClassLabels.Needed.By("tpSGD"));
        v.Forbid(
            "needs true gradients, which model.targets replaces with layer-wise errors; remove one of the two",
            "local.adversarial", "evaluation.adversarial", "bilevel");
        var conflict = v.Algorithm switch
        {
            { NeedsLayer: not null } => "adds a term to the loss, which would not reach the hidden layers",
            { AsksForLosses: true } => "uses only loss values",
            { TrainsSubModels: true } => "trains narrower layers, which have no fixed targets",
            _ => null,
        };
        if (conflict is not null)
            v.Reject("model.targets", $"{v.Algorithm!.Name} {conflict}; use none, or another algorithm");
    }
}
