namespace Starling.Simulation.Tests.Generated;

/// <summary>Tries the keys of the schema in the regimes in which they are most likely to do nothing.</summary>
public sealed class KeyEffectTests : IDisposable
{
    private static readonly string[] _oneStep = ["local.steps=1"], _oneBatch = ["local.epochs=1", "local.batch_size=64"];

    private static readonly string[][] _regimes =
    [
        [], _oneStep, _oneBatch, ["participation={ kind: uniform, count: 4 }"], ["data.partition={ kind: iid }"],
        ["topology={ kind: complete }"], ["topology={ kind: pairs }"], ["compression.up={ kind: none }"],
        [Combination.Clock, "schedule={ kind: asynchronous }", "rounds=24"],
    ];

    private static readonly string[] _baselines = ["dsgd", "adam", "ef", "dfedavg", "dpsgd", "dfedavgm", "fedprox", "scaffold"];

    private readonly Workbench _bench = new();
    private readonly KeyEffects _effects;

    public KeyEffectTests() => _effects = new(_bench);

    private static IEnumerable<string> AllAlgorithms => AlgorithmCatalogue.All.Select(entry => entry.Name);

    private static IEnumerable<Feature> DirectLocalKeys => SelectFeatures("local").Where(feature => feature.Context.Length == 0 && feature.Value[0] != '{');

    public void Dispose() => _bench.Dispose();

    [Long]
    [Fact]
    public void EveryKey_HasAnEffectOrAFinding_AndEveryExemptionIsNeeded()
    {
        Func<IEnumerable<string>>[] checks =
        [
            .. FeatureCatalogue.Common.Select(CheckWithFirstAlgorithm),
            .. CheckOptions([.. Workbench.CoreAlgorithms, .. _baselines]),
            .. CheckFeatures(DirectLocalKeys, Workbench.CoreAlgorithms, _oneStep, _oneBatch),
            .. CheckFeatures(SelectFeatures("local.momentum"), AllAlgorithms, _oneStep),
            .. CheckFeatures(SelectFeatures("local.optimizer"), ["fedavg"], _oneStep),
            .. CheckFeatures(SelectFeatures("attack", "aggregation", "compression"), ["fedavg"], _regimes),
            .. CheckFeatures(SelectFeatures("topology"), ["dfedsam"], _regimes),
            .. _regimes.Select(CheckAlgorithmsDiffer),
        ];

        Workbench.AssertNoFindings(checks, check => check());

        Assert.Empty(Exemption.All.Where(one => one.Property is "idle" or "same").Except(_effects.UsedExemptions).Select(one => $"{one.Pattern}"));
    }

    [Exhaustive]
    [Fact]
    public void EveryKey_HasAnEffectOrAFinding_WithEveryCoreAlgorithmInEveryRegime()
    {
        Feature[] features = [.. DirectLocalKeys, .. SelectFeatures("local.optimizer", "attack", "aggregation", "compression", "topology")];

        Workbench.AssertNoFindings([.. CheckOptions(AllAlgorithms), .. CheckFeatures(features, Workbench.CoreAlgorithms, _regimes)], check => check());
    }

    [Theory]
    [InlineData("fedavg")]
    [InlineData("dfedsam")]
    public void AnOptionThatDoesNothing_IsFound(string algorithm)
    {
        var entry = AlgorithmCatalogue.All.Named(algorithm);
        var changed = entry with { Options = [.. entry.Options, Option.Positive("unused", 1, "It does nothing.")] };
        _bench.Catalogue = Catalogue.BuiltIn with { Algorithms = [changed] };
        var feature = FeatureCatalogue.DeriveOptions(changed).Last();

        var findings = _effects.Check(_effects.TryAdd(new(changed, []), feature)!, feature);

        Assert.StartsWith("effect: algorithm.unused=0.5", Assert.Single(findings));
    }

    private static IEnumerable<Feature> SelectFeatures(params string[] sections) =>
        FeatureCatalogue.Common.Where(feature => sections.Any(section => $"{feature.Key}.".StartsWith($"{section}.", StringComparison.Ordinal)));

    private static Combination Combine(string algorithm, string[] regime) => new(AlgorithmCatalogue.All.Named(algorithm), []) { Prerequisites = regime };

    private Func<IEnumerable<string>> CheckWithFirstAlgorithm(Feature feature) => () => AllAlgorithms.Prepend("dfedsam").Prepend("fedavg")
        .Select(algorithm => _effects.TryAdd(Combine(algorithm, []), feature))
        .OfType<Combination>()
        .Take(1).SelectMany(combination => _effects.Check(combination, feature));

    private IEnumerable<Func<IEnumerable<string>>> CheckOptions(IEnumerable<string> algorithms) => algorithms.SelectMany(algorithm =>
        CheckFeatures(FeatureCatalogue.DeriveOptions(AlgorithmCatalogue.All.Named(algorithm)), [algorithm], _regimes));

    // A feature that replaces a key of the regime would leave that regime.
    private IEnumerable<Func<IEnumerable<string>>> CheckFeatures(IEnumerable<Feature> features, IEnumerable<string> algorithms, params string[][] regimes) =>
        from algorithm in algorithms
        from regime in regimes
        let plain = Combine(algorithm, regime)
        where _effects.Accepts(plain)
        from feature in features
        where !regime.Select(Combination.KeyOf).Contains(feature.Group)
        select (Func<IEnumerable<string>>)(() => _effects.TryAdd(plain, feature) is { } combination ? _effects.Check(combination, feature) : []);

    private Func<IEnumerable<string>> CheckAlgorithmsDiffer(string[] regime) => () =>
        _effects.CheckDistinct(AllAlgorithms.Select(algorithm => Combine(algorithm, regime)), string.Join(' ', regime));
}
