using System.Numerics.Tensors;

namespace Starling.Training.Networks.Residual;

/// <summary>What the layers need to know in one pass over a batch.</summary>
/// <param name="parameters">The whole model: the parameters, followed by BatchNorm's buffers.</param>
/// <param name="samples">The number of samples.</param>
internal readonly ref struct Pass(ReadOnlySpan<float> parameters, int samples)
{
    public ReadOnlySpan<float> Parameters { get; } = parameters;

    public int Samples { get; } = samples;

    /// <summary>Whether BatchNorm's running statistics are plain means over the counted batches, whatever its momentum.</summary>
    public bool IsCumulative { get; init; }

    /// <summary>The Philox key of the dropout masks, which is a fingerprint of the parameters and the batch.</summary>
    public ulong DropoutKey { get; init; }

    /// <summary>
    /// A vector like the whole model, or empty. Its parameters become β·target + factor·gradient, and its buffers those after the batch.
    /// It may be the model itself, because a layer is done with its parameters before it changes them.
    /// </summary>
    public Span<float> Target { get; init; }

    public float Factor { get; init; }

    /// <summary>β, either 0 or 1.</summary>
    public float Beta { get; init; }

    /// <summary>target ← β·target + factor·gradient, for a part of <see cref="Target"/>. An empty part is left alone.</summary>
    public void AddGradient(ReadOnlySpan<float> gradient, Span<float> target)
    {
        if (target.IsEmpty)
            return;
        if (Beta == 0)
            TensorPrimitives.Multiply(gradient, Factor, target);
        else
            TensorPrimitives.MultiplyAdd(gradient, Factor, target, target);
    }
}
