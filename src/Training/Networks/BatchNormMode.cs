namespace Starling.Training.Networks;

/// <summary>Whether the BatchNorm layers of one network use the statistics of each training batch, or their frozen buffers.</summary>
/// <param name="areAlwaysFrozen">Whether the experiment freezes the buffers from the start.</param>
internal sealed class BatchNormMode(bool areAlwaysFrozen)
{
    /// <summary>The <see cref="INetwork.BatchCapacity"/> of a network that must not split a batch.</summary>
    public const int WholeBatch = 1 << 30;

    private bool _areFrozen;

    public bool AreFrozen => areAlwaysFrozen || _areFrozen;

    /// <inheritdoc cref="INetwork.FreezeBuffers"/>
    public void Freeze(bool areFrozen) => _areFrozen = areFrozen;
}
