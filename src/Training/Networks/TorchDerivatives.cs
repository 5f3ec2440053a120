using static TorchSharp.torch;

namespace Starling.Training.Networks;

/// <summary>Backward passes of libtorch. The results belong to the caller's dispose scope.</summary>
internal static class TorchDerivatives
{
    private static readonly Lazy<bool> _isWarningSilenced = new(SilenceCycleWarning);

    /// <summary>Returns the gradient for each input, or null for one that does not affect the loss.</summary>
    /// <param name="createsGraph">Whether the gradients can be differentiated again.</param>
    /// <exception cref="StarlingException">The backward pass failed.</exception>
    public static Tensor?[] Differentiate(Tensor loss, Tensor[] inputs, bool createsGraph = false)
    {
        try
        {
            loss.backward(retain_graph: createsGraph, create_graph: createsGraph, inputs: inputs);
            var gradients = Array.ConvertAll(inputs, input => input.grad);
            return Array.ConvertAll(gradients, gradient => gradient is { is_sparse: true } ? gradient.to_dense() : gradient);
        }
        catch (ExternalException e) when (TorchFailure.IsOfModel(e))
        {
            throw TorchFailure.Wrap("the backward pass", e);
        }
        finally
        {
            foreach (var input in inputs)
                input.grad = null;
        }
    }

    /// <summary>Returns the gradient as one vector, shape (d).</summary>
    public static Tensor ComputeGradient(Tensor loss, Tensor[] inputs, bool createsGraph = false)
    {
        var gradients = loss.requires_grad ? Differentiate(loss, inputs, createsGraph) : new Tensor?[inputs.Length];
        return cat([.. inputs.Zip(gradients, (input, gradient) => (gradient ?? zeros_like(input)).flatten())]);
    }

    /// <summary>Returns the product of the Hessian and the first d values of a direction, shape (d).</summary>
    public static Tensor MultiplyHessian(Tensor loss, Tensor[] inputs, float[] direction)
    {
        _ = _isWarningSilenced.Value;
        var gradient = ComputeGradient(loss, inputs, createsGraph: true);
        var placed = tensor(direction, float32).narrow(0, 0, gradient.numel()).to(gradient.device);
        return ComputeGradient((gradient * placed).sum(), inputs);
    }

    // libtorch warns once per process that create_graph leaves a reference cycle, which Differentiate breaks.
    private static unsafe bool SilenceCycleWarning()
    {
        const int ErrorsOnly = 2;
        if (Libtorch.FindExport("FLAGS_caffe2_log_level", "?FLAGS_caffe2_log_level@@3HA") is not { } address)
            return false;
        var level = (int*)address;
        var previous = *level;
        *level = ErrorsOnly;
        var input = ones(1, float32).requires_grad_(true);
        Differentiate(input.sum(), [input], createsGraph: true);
        *level = previous;
        return true;
    }
}
