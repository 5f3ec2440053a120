namespace Starling.Algorithms.Contracts;

/// <summary>A client's local problem f_i, the mean loss over its samples. Used by one thread.</summary>
public interface IObjective
{
    /// <summary>Number of parameters d.</summary>
    int Dim { get; }

    /// <summary>Number of local samples n_i.</summary>
    int SampleCount { get; }

    /// <summary>The layers of the model; null where the problem shows none.</summary>
    internal ILayers? Layers => null;

    /// <summary>into ← ∇f_i(x) over the batch.</summary>
    /// <param name="x">Parameters, shape (d).</param>
    /// <param name="batch">The samples of the mean.</param>
    /// <param name="into">Receives the gradient, shape (d).</param>
    /// <exception cref="NotFiniteNumberException">The loss is infinite or NaN.</exception>
    void Gradient(Vector x, Batch batch, Vector into);

    /// <summary>y ← y − η(∇f(y) + wd·y + μ(y − anchor) + drift). A closed form may fuse it.</summary>
    /// <param name="y">Parameters, shape (d), changed in place.</param>
    /// <param name="batch">The samples of the mean.</param>
    /// <param name="step">Rate and terms.</param>
    /// <exception cref="NotFiniteNumberException">The loss is infinite or NaN.</exception>
    void Descend(Vector y, Batch batch, in Step step)
    {
        using var scope = new VectorScope();
        var g = y.Empty();
        Gradient(y, batch, g);
        step.Apply(y, g);
    }

    /// <summary>into ← Σ_j g_j min(1, c/‖g_j‖), where g_j is the gradient of one sample of the batch. A closed form may fuse it.</summary>
    /// <param name="x">Parameters, shape (d).</param>
    /// <param name="batch">The samples.</param>
    /// <param name="c">Largest norm of a summand, above 0.</param>
    /// <param name="into">Receives the sum, shape (d).</param>
    /// <returns>How many gradients were longer than <paramref name="c"/>.</returns>
    /// <exception cref="NotFiniteNumberException">The loss is infinite or NaN.</exception>
    int ClippedSum(Vector x, Batch batch, double c, Vector into)
    {
        using var scope = new VectorScope();
        var (g, longer) = (x.Empty(), 0);
        into.Storage.Fill(0);
        var samples = batch.IsFull ? batch.With([.. Enumerable.Range(0, batch.Count)]) : batch;
        for (var j = 0; j < samples.Count; j++)
        {
            Gradient(x, samples.At(j), g);
            var factor = Clipping.Factor(g, c);
            longer += factor < 1 ? 1 : 0;
            into.Add(factor, g);
        }

        return longer;
    }

    /// <summary>into ← ∇f_i(x) over the batch, whose inputs are first moved against x.</summary>
    /// <param name="x">Parameters, shape (d).</param>
    /// <param name="batch">The samples of the mean.</param>
    /// <param name="how">How inputs are moved.</param>
    /// <param name="random">Where random starts are drawn from.</param>
    /// <param name="into">Receives the gradient, shape (d).</param>
    /// <exception cref="NotFiniteNumberException">The loss is infinite or NaN.</exception>
    internal void Gradient(Vector x, Batch batch, Perturbation how, RandomStream random, Vector into) =>
        throw new NotSupportedException("This problem has no inputs that could be moved.");

    /// <summary>The mean loss over the batch.</summary>
    double Loss(Vector x, Batch batch);

    /// <summary>
    /// The samples of a batch as the model takes them, for whoever computes elsewhere; <see cref="SampleArrays.None"/> where nothing is to
    /// be computed, and null where gradients need more than samples.
    /// </summary>
    internal SampleArrays? SamplesOf(Batch batch) => null;
}

/// <summary>Samples that are copied.</summary>
/// <param name="Inputs">Features, shape (rows, features).</param>
/// <param name="Labels">Classes or targets, shape (rows).</param>
internal sealed record SampleArrays(float[] Inputs, float[] Labels)
{
    /// <summary>What a problem answers of which the lengths of messages alone are wanted.</summary>
    public static SampleArrays None { get; } = new([], []);
}
