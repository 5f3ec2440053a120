using static TorchSharp.torch;

namespace Starling.Training.Networks;

/// <summary>
/// The outputs of a model, shape (rows, outputs), from inputs of shape (rows, features) and parameters in the layout's order.
/// </summary>
public delegate Tensor ForwardPass(Tensor input, IReadOnlyList<Tensor> parameters);

/// <summary>A model as one thread computes it with torch.</summary>
/// <param name="Parameters">Its parameters in the layout's order; their numbers are those of the network that uses it.</param>
/// <param name="Forward">The outputs, shape (rows, outputs), from inputs of shape (rows, features).</param>
internal sealed record TorchModel(Tensor[] Parameters, Func<Tensor, Tensor> Forward)
{
    /// <summary>The outputs and what the last layer took in, from the same inputs; null: it does not tell.</summary>
    public Func<Tensor, (Tensor Outputs, Tensor Representation)>? Both { get; init; }

    /// <summary>Switches between training and evaluation, or is null if the model computes the same in both.</summary>
    public ITrainingModes? Modes { get; init; }

    /// <summary>The loss of each sample, shape (rows), from outputs and labels. Null uses the experiment's loss.</summary>
    public Func<Tensor, Tensor, Tensor>? Loss { get; init; }

    /// <summary><see cref="Parameters"/> without the buffers.</summary>
    public Tensor[] Trainable => Parameters[..^(Modes?.BufferCount ?? 0)];

    /// <summary>The outputs, and the values of a layer on the way.</summary>
    public (Tensor Outputs, Tensor Values) Through(Layer layer, Tensor inputs)
    {
        if (layer == Layer.Representation)
            return Both!(inputs);
        var outputs = Forward(inputs);
        return (outputs, outputs);
    }

    /// <summary>A model that is a function of its parameters.</summary>
    public static TorchModel From(ParameterLayout layout, ForwardPass forward, Device device)
    {
        var parameters = layout.Slots.Select(_ => empty(0, float32, device).requires_grad_(true)).ToArray();
        return new(parameters, x => forward(x, parameters));
    }
}
