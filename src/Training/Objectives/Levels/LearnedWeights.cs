namespace Starling.Training.Objectives.Levels;

/// <summary>
/// Learns how much each client counts: g_i = σ(x_i) ℓ_i(y) + ½ ridge ‖y‖², a number x_i for each. Clients with wrong labels end near 0.
/// </summary>
internal sealed class LearnedWeights(UpperTask task, double ridge, double start) : IUpperLevel
{
    private const string Name = "upper.weights";

    public static Kind<IUpperLevel, UpperTask> Kind { get; } = new(
        "weights",
        "Learns a weight for each client's samples.",
        [
            Option.Positive("ridge", null, "The L2 penalty on the model.") with { Example = "0.01" },
            new("start", OptionKind.Number, "Sets the initial weight of every client to sigmoid(start).") { Default = 0.0 },
        ],
        (o, task) => new LearnedWeights(task, o.Number("ridge"), o.Number("start")));

    public UpperTensor? Tensor { get; } = new(Name, task.Clients, start);

    public IReadOnlyList<TensorSlot> Lower { get; } = task.Model.Slots;

    /// <summary>How much each client counts, 0 to 1; null where the upper level learns something else.</summary>
    /// <param name="layout">The tensors of z.</param>
    /// <param name="z">The parameters, shape (d).</param>
    public static double[]? Read(ParameterLayout layout, Vector z) => layout.Slots[0] is { Name: Name } slot
        ? Array.ConvertAll(z.Slice(slot.Offset, slot.Length).ToArray(), x => PortableMath.Sigmoid(x))
        : null;

    public void Complete(LevelBlocks blocks, Vector z, in MeanLoss batch, int client, Vector gradient)
    {
        var weight = PortableMath.Sigmoid(blocks.X(z).Slice(client, 1).ToArray()[0]);
        var slope = weight * (1 - weight) * batch.Value(z);             // σ′ = σ(1 − σ)
        blocks.X(gradient).Slice(client, 1).Storage.Fill((float)slope);
        blocks.Y(gradient).Blend(weight, ridge, blocks.Y(z));
    }
}
