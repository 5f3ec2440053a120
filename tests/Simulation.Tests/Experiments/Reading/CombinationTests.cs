namespace Starling.Simulation.Tests.Experiments.Reading;

/// <summary>Records which combinations of features are accepted, and which keys a rejection names.</summary>
public sealed class CombinationTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Long]
    [Fact]
    public void EveryAlgorithm_WithEveryFeature() => Snapshot.Matches("algorithms", new Combinations(_folder.Path).OfAlgorithms());

    [Long]
    [Fact]
    public void EveryPairOfFeatures() => Snapshot.Matches("pairs", new Combinations(_folder.Path).OfPairs());
}
