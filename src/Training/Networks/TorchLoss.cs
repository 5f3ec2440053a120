using static TorchSharp.torch;

namespace Starling.Training.Networks;

/// <summary>The loss of a <see cref="TorchNetwork"/>.</summary>
/// <param name="custom">See <see cref="TorchModel.Loss"/>.</param>
/// <param name="tokens">The tokens per sample, or null if the samples are not text.</param>
internal sealed class TorchLoss(LossKind kind, Func<Tensor, Tensor, Tensor>? custom, Device device, int? tokens)
{
    /// <summary>Returns the sum of the samples' losses.</summary>
    /// <exception cref="StarlingException">The outputs do not fit the labels.</exception>
    public Tensor ComputeSum(Tensor outputs, LoadedSamples samples)
    {
        try
        {
            return custom is null ? SumBuiltIn(outputs, samples) : custom(outputs, CreateLabels(samples)).sum();
        }
        catch (ExternalException e) when (TorchFailure.IsOfModel(e))
        {
            throw TorchFailure.Wrap("the loss", e);
        }
    }

    /// <summary>Overwrites the samples' reported losses if the model has a custom loss.</summary>
    public void ReplaceWithCustom(Tensor outputs, LoadedSamples samples, Span<double> losses)
    {
        if (custom is null)
            return;
        var values = custom(outputs, CreateLabels(samples)).detach().to_type(float64).cpu().contiguous();
        MemoryMarshal.Cast<byte, double>(values.bytes).CopyTo(losses);
    }

    private Tensor CreateLabels(LoadedSamples samples) => kind == LossKind.HalfSquaredError
        ? tensor(samples.Batch.Targets.ToArray(), float32).to(device)
        : tensor(samples.Batch.Labels.ToArray()).to_type(int64).to(device);

    private Tensor SumBuiltIn(Tensor outputs, LoadedSamples samples)
    {
        if (tokens is { } count)
        {
            var successors = tensor(TokenLoss.Successors(samples)).to_type(int64).to(device);
            return nn.functional.cross_entropy(outputs.flatten(0, 1), successors, reduction: nn.Reduction.Sum).Times(1f / count);
        }

        if (kind == LossKind.CrossEntropy)
        {
            var labels = CreateLabels(samples);
            var weights = PickWeights(samples, Enumerable.Range(0, samples.Batch.ClassWeights?.Length ?? 0).ToArray());
            return nn.functional.cross_entropy(outputs, labels, weights, reduction: nn.Reduction.Sum);
        }

        if (kind == LossKind.Logistic)
        {
            var labels = tensor(samples.Batch.Labels.ToArray()).to_type(float32).to(device);
            var weights = PickWeights(samples, samples.Batch.Labels);
            return nn.functional.binary_cross_entropy_with_logits(outputs.view(-1), labels, weights, reduction: nn.Reduction.Sum);
        }

        var difference = outputs.view(-1) - CreateLabels(samples);
        return (difference * difference).sum().Times(0.5f);
    }

    private Tensor? PickWeights(LoadedSamples samples, ReadOnlySpan<int> labels) => samples.Batch.ClassWeights is { } weights
        ? tensor(Array.ConvertAll(labels.ToArray(), label => (float)weights[label]), float32).to(device)
        : null;
}
