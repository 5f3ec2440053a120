namespace Starling.Training.Objectives.Levels;

/// <summary>Learns all layers of the model but the last, which the lower level trains: g_i = ℓ_i(x, y) + ½ ridge ‖y‖².</summary>
internal sealed class LearnedBody : IUpperLevel
{
    private readonly double _ridge;

    private LearnedBody(ParameterLayout model, double ridge)
    {
        var layer = model.Slots[^1].Layer;
        (_ridge, Lower) = (ridge, [.. model.Slots.SkipWhile(slot => slot.Layer != layer)]);
        if (Lower.Count == model.Slots.Count)
            throw new InputException("bilevel.upper.kind: body needs a model with several layers; use another model, or ridge.");
    }

    public static Kind<IUpperLevel, UpperTask> Kind { get; } = new(
        "body",
        "Representation learning: learns the backbone (all layers except the last), while the lower level trains the head.",
        [Option.Positive("ridge", null, "The L2 penalty on the last layer.") with { Example = "0.01" }],
        (o, task) => new LearnedBody(task.Model, o.Number("ridge")))
    { Traits = [Trait.HiddenLayers.Needed.WithRemedy("use ridge")] };

    public UpperTensor? Tensor => null;

    public IReadOnlyList<TensorSlot> Lower { get; }

    public void Complete(LevelBlocks blocks, Vector z, in MeanLoss batch, int client, Vector gradient) =>
        blocks.Y(gradient).Add(_ridge, blocks.Y(z));
}
