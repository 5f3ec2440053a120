namespace Starling.Training.Objectives.Levels;

/// <summary>
/// Learns how strongly parameters are held down: g_i = ℓ_i(y) + ½ Σ_k r_k y_k² with r = largest·σ(x), a number x for each parameter or for
/// each tensor. The bound keeps the steps of y stable, whatever x becomes.
/// </summary>
internal sealed class LearnedRidge : IUpperLevel
{
    private readonly double _largest;
    private readonly int[] _lengths;

    private LearnedRidge(ParameterLayout model, bool isPerTensor, double largest, double start)
    {
        _largest = largest;
        _lengths = isPerTensor ? [.. model.Slots.Select(slot => slot.Length)] : [.. Enumerable.Repeat(1, model.Dim)];
        (Tensor, Lower) = (new("upper.ridge", _lengths.Length, start), model.Slots);
    }

    public static Kind<IUpperLevel, UpperTask> Kind { get; } = new(
        "ridge",
        "Learns the L2 penalty per parameter.",
        [
            Option.Choice("per", "parameter", "Whether to learn one L2 penalty per parameter or one per tensor.", "parameter", "tensor"),
            Option.Positive(
                "largest", 1,
                "Upper bound on each L2 penalty. Together with the curvature of the loss, it must stay below 2/learning_rate."),
            new("start", OptionKind.Number, "Sets the initial value of every L2 penalty to largest * sigmoid(start).") { Default = -2.0 },
        ],
        (o, task) => new LearnedRidge(task.Model, o.Text("per") == "tensor", o.Number("largest"), o.Number("start")));

    public UpperTensor? Tensor { get; }

    public IReadOnlyList<TensorSlot> Lower { get; }

    public void Complete(LevelBlocks blocks, Vector z, in MeanLoss batch, int client, Vector gradient)
    {
        // Derivatives take the places of x and y.
        var (both, memory) = (z.Slice(0, blocks.P + blocks.Q), FloatPool.Rent(blocks.P + blocks.Q));
        both.Storage.CopyToHost(memory.Span);
        var x = memory.Span[..blocks.P];
        var y = memory.Span[blocks.P..];
        for (var j = 0; j < x.Length; y = y[_lengths[j++]..])
        {
            var sigma = PortableMath.Sigmoid(x[j]);
            var r = _largest * sigma;
            x[j] = (float)(r * (1 - sigma) / 2 * Scale(y[.._lengths[j]], r));   // r′ = r (1 − σ)
        }

        gradient.Slice(0, both.Length).Add(both.Like(memory.Span));
        FloatPool.Return(memory);
    }

    // y ← r y, and ‖y‖² before.
    private static double Scale(Span<float> y, double r)
    {
        var squares = 0.0;
        for (var i = 0; i < y.Length; i++)
        {
            double value = y[i];
            squares += value * value;
            y[i] = (float)(r * value);
        }

        return squares;
    }
}
