namespace Starling.Training.Networks;

/// <summary>A model with its loss and the buffers to compute with; used by one thread.</summary>
public interface INetwork
{
    /// <summary>Most samples that one call takes; larger sets are cut into pieces of this size.</summary>
    int Capacity { get; }

    /// <summary>Takes the samples that the next calls are about.</summary>
    /// <param name="data">The data set; where images are augmented, a new one for each step.</param>
    /// <param name="rows">Indices of at most <see cref="Capacity"/> samples.</param>
    void Load(Dataset data, ReadOnlySpan<int> rows);

    /// <summary>into ← Σ_loaded ∇loss(x)·scale, added to what is there if <paramref name="accumulate"/>.</summary>
    /// <param name="x">Parameters, shape (d).</param>
    /// <param name="scale">Factor, 1/batch for a mean.</param>
    /// <param name="accumulate">Whether to add.</param>
    /// <param name="into">Receives the gradient, shape (d).</param>
    /// <exception cref="NotFiniteNumberException">The loss is infinite or NaN.</exception>
    void Gradient(Vector x, float scale, bool accumulate, Vector into);

    /// <summary>The same with a term on one of <see cref="Architecture.Layers"/> beside the loss of each sample.</summary>
    internal void Gradient(Vector x, float scale, bool accumulate, LayerTerm term, Vector into) =>
        throw new NotSupportedException("This network shows no layers.");

    /// <summary>One of <see cref="Architecture.Layers"/> at x, shape (d): values of shape (loaded, width), until the next call.</summary>
    internal ReadOnlySpan<float> Read(Vector x, Layer layer) => throw new NotSupportedException("This network shows no layers.");

    /// <summary>into ← into + Σ_loaded g·min(1, c/‖g‖), where g = ∇loss(x) of one sample.</summary>
    /// <param name="x">Parameters, shape (d).</param>
    /// <param name="c">Largest norm of a summand, above 0.</param>
    /// <param name="into">Receives the sum, shape (d).</param>
    /// <returns>How many gradients were longer; null where there is no closed form, and nothing was done.</returns>
    /// <exception cref="NotFiniteNumberException">The loss is infinite or NaN.</exception>
    int? AddClipped(Vector x, double c, Vector into) => null;

    /// <summary>y ← y − η(mean gradient over the loaded samples + the step's terms).</summary>
    /// <param name="y">Parameters, shape (d), changed in place.</param>
    /// <param name="step">Rate and terms.</param>
    /// <exception cref="NotFiniteNumberException">The loss is infinite or NaN.</exception>
    void Descend(Vector y, in Step step);

    /// <summary>Moves the inputs of the loaded samples against the model, until others are loaded.</summary>
    /// <param name="x">Parameters, shape (d).</param>
    /// <param name="how">How they are moved.</param>
    /// <param name="random">Where random starts are drawn from; null: there are none.</param>
    /// <returns>The moved inputs, shape (loaded, features).</returns>
    /// <exception cref="NotFiniteNumberException">The loss is infinite or NaN.</exception>
    internal ReadOnlySpan<float> Perturb(Vector x, Perturbation how, RandomStream? random) =>
        throw new NotSupportedException("This network has no gradients by its inputs.");

    /// <summary>Evaluates the named samples. Does not disturb what is loaded.</summary>
    /// <param name="x">Parameters, shape (d).</param>
    /// <param name="data">The data set.</param>
    /// <param name="rows">Indices of at most <see cref="Capacity"/> samples.</param>
    /// <param name="into">Receives the results.</param>
    /// <param name="start">Where the result of the first sample goes.</param>
    void Evaluate(Vector x, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start);
}
