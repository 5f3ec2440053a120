namespace Starling.Algorithms.Contracts;

/// <summary>
/// Locates the random numbers that augment the samples of a batch: four per sample, from the client's <see cref="Purpose.Augment"/> stream
/// for the round. They depend only on the batch, so two gradients on the same batch see the same augmented images.
/// </summary>
/// <param name="Key">The client's random key for the round.</param>
/// <param name="First">Index of the first sample in the stream: k·B for batch k (0-based), where B is the maximum batch size.</param>
/// <param name="Step">The local step that the batch belongs to, 1-based.</param>
internal readonly record struct SampleDraws(RandomKey Key, long First, int Step = 1)
{
    /// <summary>Returns the four random numbers for the sample at a position (0-based) in the batch.</summary>
    public (uint A, uint B, uint C, uint D) At(int place) => Key.Words(Purpose.Augment, First + place);
}
