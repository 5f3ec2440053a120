namespace Starling.Algorithms.Contracts;

/// <summary>What a model makes of a sample on its way to the loss.</summary>
internal enum Layer
{
    /// <summary>What the last layer takes in.</summary>
    Representation,

    /// <summary>What it gives: a number for each class.</summary>
    Outputs,
}

/// <summary>Writes the derivative of a term of one sample's loss by the values of a layer.</summary>
/// <param name="place">The sample's place in its batch, 0-based.</param>
/// <param name="label">Its class; 0 where there are none.</param>
/// <param name="values">Its values in the layer, shape (width).</param>
/// <param name="into">Receives the derivative, shape (width).</param>
internal delegate void LayerSlope(int place, int label, ReadOnlySpan<float> values, Span<float> into);

/// <summary>A client's problem as algorithms see it that add a term on a layer to the loss.</summary>
internal interface ILayers
{
    /// <summary>Whether a sample is another one in every step.</summary>
    bool IsAugmented { get; }

    /// <summary>The layers of a problem.</summary>
    /// <exception cref="InputException">It shows none.</exception>
    static ILayers Of(IObjective f) => f.Layers ?? throw new InputException(
        "algorithm.name: it looks at the layers of the model, which clients do not see in this experiment; use another algorithm.");

    /// <summary>The values of a layer at x, shape (d), for each sample of the batch: shape (samples, width).</summary>
    float[][] Read(Vector x, Batch batch, Layer layer);

    /// <summary>into ← the gradient at x of the mean over the batch of loss and term, both of shape (d).</summary>
    /// <exception cref="NotFiniteNumberException">The loss is infinite or NaN.</exception>
    void Gradient(Vector x, Batch batch, LayerTerm term, Vector into);
}

/// <summary>A term beside the loss of each sample.</summary>
/// <param name="Layer">What it depends on.</param>
/// <param name="Slope">Its derivative.</param>
/// <param name="First">Place of the first sample, where a batch is computed in pieces.</param>
internal sealed record LayerTerm(Layer Layer, LayerSlope Slope, int First = 0)
{
    /// <summary>The derivatives by the values of several samples, shape (rows, width).</summary>
    /// <param name="values">Shape (rows, width).</param>
    /// <param name="labels">Classes, shape (rows).</param>
    public float[] Slopes(ReadOnlySpan<float> values, ReadOnlySpan<int> labels)
    {
        var (slopes, width) = (new float[values.Length], values.Length / labels.Length);
        for (var row = 0; row < labels.Length; row++)
            Slope(First + row, labels[row], values.Slice(row * width, width), slopes.AsSpan(row * width, width));
        return slopes;
    }
}
