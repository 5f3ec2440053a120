namespace Starling.Runs.Studies.Comparisons;

/// <summary>Identifies a test set. A task's labels are part of its hash only if the experiment needed them.</summary>
/// <param name="Whole">See <see cref="ManifestHashes.Test"/>.</param>
/// <param name="WithoutReadLabels">See <see cref="ManifestHashes.TestWithoutReadLabels"/>.</param>
internal sealed record TestSetHashes(string? Whole, string? WithoutReadLabels)
{
    public static TestSetHashes FromRun(ScoredRun run) => new(run.Manifest.Hashes.Test, run.Manifest.Hashes.TestWithoutReadLabels);

    /// <summary>Whether both are the same test set. If both have read their labels, these must agree too.</summary>
    public bool Matches(TestSetHashes other) => Whole == other.Whole || AddsLabelsTo(other) || other.AddsLabelsTo(this);

    private bool AddsLabelsTo(TestSetHashes other) => WithoutReadLabels is not null && WithoutReadLabels == other.Whole;
}
