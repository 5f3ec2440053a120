namespace Starling.Experiments.RunDirectory;

/// <summary>The updates that a run requested from an external client, which need not have joined.</summary>
/// <param name="Client">Its ID, 0-based.</param>
/// <param name="Aggregated">The number of its updates that were aggregated.</param>
/// <param name="Missed">The number of times that it was selected, but no update of it was aggregated.</param>
internal sealed record ManifestSiteUpdates(int Client, int Aggregated, int Missed);
