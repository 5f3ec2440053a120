namespace Starling.Algorithms.Contracts;

/// <summary>An intermediate result of the model's forward pass.</summary>
internal enum Layer
{
    /// <summary>The input of the last layer.</summary>
    Representation,

    /// <summary>The output of the last layer: one logit per class.</summary>
    Outputs,
}

/// <summary>Computes the gradient of an extra loss term for one sample with respect to a layer's activations.</summary>
/// <param name="place">The sample's position in its batch, 0-based.</param>
/// <param name="label">The sample's class, or 0 if the data has no classes.</param>
/// <param name="values">The sample's activations, shape (width).</param>
/// <param name="into">Receives the gradient, shape (width).</param>
internal delegate void LayerSlope(int place, int label, ReadOnlySpan<float> values, Span<float> into);

/// <summary>Gives access to layer activations, for algorithms that add a term on them to the loss.</summary>
internal interface ILayers
{
    /// <summary>Whether data augmentation changes the samples in every step.</summary>
    bool IsAugmented { get; }

    /// <summary>Returns the layers of an objective.</summary>
    /// <exception cref="InputException">The objective does not expose its layers.</exception>
    static ILayers From(IObjective f) => f.Layers ?? throw new InputException(
        "algorithm.name: this algorithm needs the model's layer outputs, which clients cannot access in this experiment; use another "
            + "algorithm.");

    /// <summary>Returns a layer's activations for a batch, shape (samples, width), at parameters x, shape (d).</summary>
    float[][] Read(Vector x, Batch batch, Layer layer);

    /// <summary>
    /// Computes the gradient at x of the batch mean of the loss plus the extra term. Both x and the result have shape (d).
    /// </summary>
    /// <exception cref="NotFiniteNumberException">The loss is infinite or NaN.</exception>
    void Gradient(Vector x, Batch batch, LayerTerm term, Vector into);
}

/// <summary>An extra term that is added to the loss of each sample.</summary>
/// <param name="Layer">The layer that the term depends on.</param>
/// <param name="Slope">Computes the gradient of the term.</param>
/// <param name="First">Position of the first sample in the batch, if the batch is processed in chunks.</param>
internal sealed record LayerTerm(Layer Layer, LayerSlope Slope, int First = 0)
{
    /// <summary>Returns the gradients with respect to the activations of several samples, shape (rows, width).</summary>
    /// <param name="values">Activations, shape (rows, width).</param>
    /// <param name="labels">Classes, shape (rows).</param>
    public float[] Slopes(ReadOnlySpan<float> values, ReadOnlySpan<int> labels)
    {
        var (slopes, width) = (new float[values.Length], values.Length / labels.Length);
        for (var row = 0; row < labels.Length; row++)
            Slope(First + row, labels[row], values.Slice(row * width, width), slopes.AsSpan(row * width, width));
        return slopes;
    }
}
