namespace Starling.Training.Networks;

/// <summary>A model together with its loss function and working buffers. Use each instance on one thread only.</summary>
public interface INetwork
{
    /// <summary>Maximum number of samples per call. Callers split larger sets into chunks of this size.</summary>
    int Capacity { get; }

    /// <summary>Maximum number of samples per gradient. It exceeds <see cref="Capacity"/> if splitting would change the gradient.</summary>
    internal int BatchCapacity => Capacity;

    /// <summary>Whether it can read the samples of <see cref="Expect"/> while it computes.</summary>
    internal bool ReadsAhead => false;

    /// <summary>Names the batches that the following calls will probably use, in order. No result depends on it.</summary>
    internal void Expect(IReadOnlyList<SampleReferences> batches)
    {
    }

    /// <summary>Loads the samples that the following calls operate on.</summary>
    /// <param name="data">The dataset. With image augmentation, each step passes a new dataset.</param>
    /// <param name="rows">Indices of at most <see cref="Capacity"/> samples.</param>
    void Load(Dataset data, ReadOnlySpan<int> rows);

    /// <summary>Computes the scaled sum of the gradients of the loaded samples: into ← Σ_loaded ∇loss(x)·scale.</summary>
    /// <param name="x">Parameters, shape (d).</param>
    /// <param name="scale">The scale factor. Use 1/batch size for the mean.</param>
    /// <param name="accumulate">Whether to add to <paramref name="into"/> instead of overwriting it.</param>
    /// <param name="into">Receives the gradient, shape (d).</param>
    /// <exception cref="NotFiniteNumberException">The loss is infinite or NaN.</exception>
    void Gradient(Vector x, float scale, bool accumulate, Vector into);

    /// <summary>Computes the gradient with an additional per-sample loss term on one of <see cref="Architecture.Layers"/>.</summary>
    internal void Gradient(Vector x, float scale, bool accumulate, LayerTerm term, Vector into) =>
        throw new NotSupportedException("This network does not expose its layers.");

    /// <summary>
    /// Returns the activations of one of <see cref="Architecture.Layers"/> for the parameters x, shape (d). The result has shape (loaded,
    /// width) and is valid until the next call.
    /// </summary>
    internal ReadOnlySpan<float> Read(Vector x, Layer layer) => throw new NotSupportedException("This network does not expose its layers.");

    /// <inheritdoc cref="IObjective.RunCall"/>
    internal T RunCall<T>(LocalContext ctx, Func<T> work) => work();

    /// <summary>Sets whether the following gradients use the model's changing buffers in evaluation mode.</summary>
    internal void FreezeBuffers(bool areFrozen)
    {
    }

    /// <summary>Adds the loaded samples, as one batch, to the cumulative BatchNorm statistics in x, shape (d + b).</summary>
    /// <param name="x">The whole model, whose buffers are changed in place.</param>
    /// <param name="isFirst">Whether to reset the statistics first.</param>
    internal void UpdateStatistics(Vector x, bool isFirst) => throw new NotSupportedException("This network has no buffers.");

    /// <summary>Adds clipped per-sample gradients: into ← into + Σ_loaded g·min(1, c/‖g‖), where g = ∇loss(x) of one sample.</summary>
    /// <param name="x">Parameters, shape (d).</param>
    /// <param name="c">The clipping norm, a number &gt; 0.</param>
    /// <param name="into">Receives the sum, shape (d).</param>
    /// <returns>The number of clipped gradients, or null if the network has no native kernel for this and did nothing.</returns>
    /// <exception cref="NotFiniteNumberException">The loss is infinite or NaN.</exception>
    int? AddClipped(Vector x, double c, Vector into) => null;

    /// <summary>Takes one gradient step: y ← y − η(mean gradient over the loaded samples + the step's terms).</summary>
    /// <param name="y">Parameters, shape (d), changed in place.</param>
    /// <param name="step">The learning rate and the additional terms.</param>
    /// <exception cref="NotFiniteNumberException">The loss is infinite or NaN.</exception>
    void Descend(Vector y, in Step step);

    /// <summary>With <see cref="Architecture.HasOwnTraining"/>, trains on the loaded samples, which are all of a client's.</summary>
    /// <param name="y">The whole model, changed in place.</param>
    /// <param name="fit">The client's round.</param>
    /// <param name="f">Provides the samples of a batch.</param>
    internal void Fit(Vector y, LocalFit fit, IObjective f) => throw new NotSupportedException("This network is trained by its gradients.");

    /// <summary>Replaces the loaded inputs with adversarial examples, until other samples are loaded.</summary>
    /// <param name="x">Parameters, shape (d).</param>
    /// <param name="how">The settings of the perturbation.</param>
    /// <param name="random">The source of random starting points, or null for no random start.</param>
    /// <returns>The adversarial examples, shape (loaded, features).</returns>
    /// <exception cref="NotFiniteNumberException">The loss is infinite or NaN.</exception>
    internal ReadOnlySpan<float> Perturb(Vector x, Perturbation how, RandomStream? random) =>
        throw new NotSupportedException("This network cannot compute gradients with respect to its inputs.");

    /// <summary>Computes the gradient of the samples' mean loss in evaluation mode. It may replace the loaded samples.</summary>
    /// <param name="x">The whole model, shape (d + b).</param>
    /// <param name="data">The dataset.</param>
    /// <param name="rows">Indices of at most <see cref="Capacity"/> samples.</param>
    /// <param name="into">Receives the gradient, shape (d + b). The places of the b buffers are undefined.</param>
    /// <exception cref="NotFiniteNumberException">The loss is infinite or NaN.</exception>
    internal void EvaluateGradient(Vector x, Dataset data, ReadOnlySpan<int> rows, float[] into)
    {
        using var scope = new VectorScope();
        var gradient = x.Empty();
        Load(data, rows);
        Gradient(x, 1f / rows.Length, accumulate: false, gradient);
        gradient.Storage.CopyToHost(into);
    }

    /// <summary>Evaluates the given samples. The loaded samples are not affected.</summary>
    /// <param name="x">Parameters, shape (d).</param>
    /// <param name="data">The dataset.</param>
    /// <param name="rows">Indices of at most <see cref="Capacity"/> samples.</param>
    /// <param name="into">Receives the results.</param>
    /// <param name="start">The index in <paramref name="into"/> for the result of the first sample.</param>
    void Evaluate(Vector x, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start);
}
