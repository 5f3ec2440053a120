namespace Starling.Training.Networks;

/// <summary>Chooses the mode of the next forward passes of a <see cref="TorchModel"/> that has BatchNorm, dropout or the like.</summary>
internal interface ITrainingModes
{
    /// <summary>The number of changing buffers, which are the model's last tensors.</summary>
    int BufferCount { get; }

    /// <summary>Whether splitting a training batch would change its gradient.</summary>
    bool NeedsWholeBatch { get; }

    /// <summary>The number of samples to evaluate together if the results depend on it, or else null.</summary>
    int? EvaluationBatch { get; }

    /// <inheritdoc cref="INetwork.FreezeBuffers"/>
    void FreezeBuffers(bool areFrozen);

    void StartEvaluation();

    void StartTraining();

    /// <summary>Makes BatchNorm's running statistics the plain mean over the batches since the first one.</summary>
    void StartCumulative(bool isFirst);
}
