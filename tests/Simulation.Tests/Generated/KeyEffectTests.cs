using System.Collections.Concurrent;

namespace Starling.Simulation.Tests.Generated;

/// <summary>Every key that sets up training must change a result in some regime.</summary>
public sealed class KeyEffectTests : IDisposable
{
    private static readonly string[][] _regimes =
    [
        [], ["participation={ kind: uniform, count: 4 }", "seed=1", "rounds=30"], ["seed=3", "rounds=60"],
    ];

    private readonly Workbench _bench = new();
    private readonly ConcurrentDictionary<string, Lazy<RunResults>> _results = [];

    public void Dispose() => _bench.Dispose();

    [Long]
    [Fact]
    public void EveryKey_HasAnEffect()
    {
        string[] baselines = ["dsgd", "adam", "ef", "dfedavg", "dpsgd", "dfedavgm", "fedprox", "scaffold"];
        var common = FeatureCatalogue.Common.Where(feature => feature.Key.Split('.')[0] is not ("output" or "federation"));

        Workbench.AssertNoFindings(common, feature => Check(feature, ["fedavg", "dfedsam", .. AlgorithmCatalogue.All.Select(entry => entry.Name)]));
        Workbench.AssertNoFindings(ListOptions([.. Workbench.CoreAlgorithms, .. baselines]), one => Check(one.Feature, [one.Algorithm]));
    }

    [Exhaustive]
    [Fact]
    public void EveryOption_OfEveryAlgorithm_HasAnEffect() =>
        Workbench.AssertNoFindings(ListOptions(AlgorithmCatalogue.All.Select(entry => entry.Name)), one => Check(one.Feature, [one.Algorithm]));

    [Theory]
    [InlineData("fedavg")]
    [InlineData("dfedsam")]
    public void AnOptionThatDoesNothing_IsFound(string algorithm)
    {
        var entry = AlgorithmCatalogue.All.Named(algorithm);
        var changed = entry with { Options = [.. entry.Options, Option.Positive("unused", 1, "It does nothing.")] };
        _bench.Catalogue = Catalogue.BuiltIn with { Algorithms = [changed] };

        var findings = Check(FeatureCatalogue.DeriveOptions(changed).Last(), [algorithm]);

        Assert.StartsWith("effect: algorithm.unused=0.5", Assert.Single(findings));
    }

    private static IEnumerable<(string Algorithm, Feature Feature)> ListOptions(IEnumerable<string> algorithms) =>
        from algorithm in algorithms
        from feature in FeatureCatalogue.DeriveOptions(AlgorithmCatalogue.All.Named(algorithm))
        select (algorithm, feature);

    // Tries the first two algorithms that accept the feature.
    private IEnumerable<string> Check(Feature feature, string[] algorithms)
    {
        var accepted = algorithms.Distinct().Select(name => _bench.TryAdd(new(_bench.Catalogue.Algorithms.Named(name), []), feature, _ => true));
        Combination[] combinations = [.. accepted.OfType<Combination>().Take(2)];
        if (combinations is not [var first, ..] || _bench.IsExempt("effect", first, $"{feature.Set} in "))
            return [];
        var hasEffect = _regimes.Any(regime => combinations.Any(one => HasEffect(one with { Prerequisites = [.. regime, .. one.Prerequisites] }, feature)));
        return hasEffect ? [] : [$"effect: {feature.Set} in {first.Description}"];
    }

    private bool HasEffect(Combination combination, Feature feature)
    {
        if (_bench.TryLoad(combination) is not { } with)
            return false;

        // The key is then required, or has its default.
        if (_bench.TryLoad(combination.Without(feature)) is not { } without || without.File.Hash == with.File.Hash)
            return true;
        var (one, other) = (Train(with), Train(without));
        return one.TrainsOtherModel(other) || feature.Key.Split('.')[0] switch
        {
            "compression" => one.Bytes != other.Bytes,
            "devices" or "network" or "availability" or "schedule" => one.Times != other.Times,
            "evaluation" => one.Columns != other.Columns,
            _ => false,
        };
    }

    private RunResults Train(RunSetup setup) => _results.GetOrAdd(setup.File.Hash, _ => new(() => RunResults.Train(setup))).Value;
}
