namespace Starling.Server.External;

/// <summary>The blobs of one session's Welcome. No other session can request them by their hash. Thread-safe.</summary>
internal sealed class WelcomeBlobs(Slot slot)
{
    public BlobSource Initial { get; } = slot.Experiment.Invitation.Value.Initial;

    public BlobSource? Graph { get; } = slot.Experiment.Graph.Value;

    /// <summary>The client's samples in a test bed, until it is ready; otherwise null.</summary>
    public BlobSource? Samples { get; private set; } = slot.Setup.TestBed is { } samples ? new(samples.Encode(slot.Client)) : null;

    public BlobSource? Find(ByteString sha256) => Array.Find([Initial, Graph, Samples], blob => blob?.Sha256 == sha256);

    public void ReleaseSamples() => Samples = null;
}
