namespace Starling.Server.Storage;

/// <summary>An external client's evaluation of the model after a round.</summary>
/// <param name="Samples">The number of its test samples, or 0 if it has no valid evaluation.</param>
/// <param name="Failure">Why it has none, or null.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.SiteResult")]
internal sealed record SiteResult(
    [property: Id(0)] int Client,
    [property: Id(1)] int Samples,
    [property: Id(2)] SiteMean[] Metrics,
    [property: Id(3)] string? Failure = null);

/// <summary>A metric's mean over the test samples of one external client.</summary>
/// <param name="Name">Its name, which is untrusted text.</param>
/// <param name="Weight">The number of terms of the mean, greater than 0.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.SiteMean")]
internal sealed record SiteMean([property: Id(0)] string Name, [property: Id(1)] double Value, [property: Id(2)] double Weight);
