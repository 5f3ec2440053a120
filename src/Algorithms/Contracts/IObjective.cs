namespace Starling.Algorithms.Contracts;

/// <summary>A client's local objective f_i, the mean loss over its samples. An instance is used by one thread only.</summary>
public interface IObjective
{
    /// <summary>Number of parameters d.</summary>
    int Dim { get; }

    /// <summary>Number of local samples n_i.</summary>
    int SampleCount { get; }

    /// <summary>The model's layers, or null if the objective does not expose them.</summary>
    internal ILayers? Layers => null;

    /// <summary>Whether the model runs a client's whole local training itself.</summary>
    internal bool HasOwnTraining => false;

    /// <summary>Computes the gradient ∇f_i(x) on a batch.</summary>
    /// <param name="x">Parameters, shape (d).</param>
    /// <param name="batch">The samples to average over.</param>
    /// <param name="into">Receives the gradient, shape (d).</param>
    /// <exception cref="NotFiniteNumberException">The loss is infinite or NaN.</exception>
    void Gradient(Vector x, Batch batch, Vector into);

    /// <summary>Takes the step y ← y − η(∇f(y) + wd·y + μ(y − anchor) + drift). A native kernel may fuse these operations.</summary>
    /// <param name="y">Parameters, shape (d), updated in place.</param>
    /// <param name="batch">The samples to average over.</param>
    /// <param name="step">The learning rate and the extra terms of the step.</param>
    /// <exception cref="NotFiniteNumberException">The loss is infinite or NaN.</exception>
    void Descend(Vector y, Batch batch, in Step step)
    {
        using var scope = new VectorScope();
        var g = y.Empty();
        Gradient(y, batch, g);
        step.Apply(y, g);
    }

    /// <summary>
    /// Computes the sum of clipped per-sample gradients, Σ_j g_j min(1, c/‖g_j‖), on a batch. A native kernel may fuse these operations.
    /// </summary>
    /// <param name="x">Parameters, shape (d).</param>
    /// <param name="batch">The samples.</param>
    /// <param name="c">The clipping norm, greater than 0.</param>
    /// <param name="into">Receives the sum, shape (d).</param>
    /// <returns>The number of gradients whose norm exceeded <paramref name="c"/>.</returns>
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
            longer += Clipping.AddTo(into, g, c) ? 1 : 0;
        }

        return longer;
    }

    /// <summary>Computes the gradient ∇f_i(x) on adversarial examples that are generated from the batch for the model x.</summary>
    /// <param name="x">Parameters, shape (d).</param>
    /// <param name="batch">The samples to average over.</param>
    /// <param name="how">The attack that generates the examples.</param>
    /// <param name="random">The random stream for the attack's random starts.</param>
    /// <param name="into">Receives the gradient, shape (d).</param>
    /// <exception cref="NotFiniteNumberException">The loss is infinite or NaN.</exception>
    internal void Gradient(Vector x, Batch batch, Perturbation how, RandomStream random, Vector into) =>
        throw new NotSupportedException("This objective does not support adversarial examples.");

    /// <summary>
    /// Runs one call of an algorithm for a client or node. A GPU may leave the checks of its losses until the end, and then sets
    /// <see cref="LocalContext.Steps"/> to the step that failed.
    /// </summary>
    /// <exception cref="NotFiniteNumberException">A loss was infinite or NaN.</exception>
    internal T RunCall<T>(LocalContext ctx, Func<T> work) => work();

    /// <summary>Returns the mean loss on a batch.</summary>
    double Loss(Vector x, Batch batch);

    /// <summary>Returns the <see cref="Loss"/> of each sample alone, shape (n_i), or null if that needs a call for each.</summary>
    internal double[]? TryEachLoss(Vector x) => null;

    /// <summary>
    /// Returns the samples of a batch in the model's input format, for code that computes gradients elsewhere. Returns
    /// null if gradients depend on more than the samples.
    /// </summary>
    internal SampleArrays? SamplesOf(Batch batch) => null;

    /// <summary>Counts the samples of a batch in each class of their dataset. The result is empty if they have no classes.</summary>
    internal int[] CountLabels(Batch batch) => [];

    /// <summary>Returns the same client's objective for one of the <see cref="Problem.SubModels"/>.</summary>
    /// <param name="width">The sub-model's width r.</param>
    /// <param name="scale">The factor on the output of each hidden layer, greater than 0.</param>
    internal IObjective Narrow(double width, double scale) => throw new NotSupportedException("This objective has no sub-models.");

    /// <summary>With <see cref="HasOwnTraining"/>, runs all local steps of a round on y, shape (d), in place.</summary>
    internal void Fit(Vector y, LocalFit fit) => throw new NotSupportedException("This objective is trained by its gradients.");
}

/// <summary>A copy of the samples of a batch.</summary>
/// <param name="Inputs">Features, shape (rows, features).</param>
/// <param name="Labels">Classes or targets, shape (rows).</param>
internal sealed record SampleArrays(float[] Inputs, float[] Labels);
