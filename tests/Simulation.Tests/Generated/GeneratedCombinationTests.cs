namespace Starling.Simulation.Tests.Generated;

/// <summary>
/// Checks generated experiments against answers that are known in advance. STARLING_TEST_COMBINATIONS sets their number, and
/// STARLING_TEST_FIRST_SEED the seed of the first.
/// </summary>
[Long]
public sealed class GeneratedCombinationTests : IDisposable
{
    private const string Corrected = "scaffold feddyn fedspeed mifa fedvarp ef21 econtrol gradient_tracking beer";
    private const string Uncorrected = "fedavg fedau dsgd";

    private static readonly int[] _seeds = Workbench.ListSeeds(usualCount: 100);

    private static readonly Lazy<ConvexProblem[]> _exact = new(() =>
    {
        using var bench = new Workbench();
        return [.. AlgorithmCatalogue.All.AsParallel().AsOrdered().Select(entry => ConvexProblem.Classify(bench, entry)).OfType<ConvexProblem>()];
    });

    private readonly Workbench _bench = new();

    public void Dispose() => _bench.Dispose();

    [Fact]
    public void AcceptedCombinations_FinishWithRightResults() =>
        Workbench.AssertNoFindings(_seeds, number => Trial.Check(_bench, _bench.Draw(number)));

    [Fact]
    public void ExactAlgorithms_ReachTheOptimumWithRandomFeatures() => Workbench.AssertNoFindings(_seeds.Take(_seeds.Length / 10), number =>
    {
        var problem = _exact.Value[number % _exact.Value.Length];
        var plain = problem.Plain.With($"seed={number}");
        var combination = _bench.AddRandomFeatures(plain, new Random(number), count: 3, next => problem.IsPreservedBy(_bench, next));
        return ConvexProblem.Check(_bench, combination).Select(finding => $"{finding} (seed={number})");
    });

    [Fact]
    public void ThePlan_IsMarkedAsAnEstimate_IfOortSelectsAmongAvailableClients()
    {
        string[] sets = [Combination.Clock, "participation={ kind: oort, count: 3 }", "availability={ kind: on-off, on: 300ms, off: 100ms }"];

        Assert.Empty(Trial.Check(_bench, new(AlgorithmCatalogue.All.Named("fedavg"), sets)));
    }

    // Random draws rarely meet a given pair of an algorithm and a key.
    [Fact]
    public void KnownExactAlgorithms_ReachTheOptimumWithEachSectionAndFlag() => CheckEachKey(
        _exact.Value.Where(problem => $"{Corrected} {Uncorrected}".Split(' ').Contains(problem.Plain.Algorithm.Name)),
        FeatureCatalogue.Common.Where(feature => feature.Value is "true" or ['{', ..]));

    [Fact]
    public void ExactAlgorithms_ReachTheOptimumOfTheirObjective_WithUnequalClientsAndWeightDecay()
    {
        Feature[] features = [new("data.partition", "{ kind: dirichlet, alpha: 0.3 }", []), new("local.weight_decay", "0.3", [])];

        CheckEachKey(_exact.Value, features);
    }

    [Fact]
    public void AllExactAlgorithms_ReachTheOptimumWithEachKey() =>
        CheckEachKey(_exact.Value, FeatureCatalogue.Common.Where(feature => !feature.IsTuning));

    [Theory]
    [InlineData(true, Corrected)]
    [InlineData(false, Uncorrected)]
    public void Classification_FindsTheAlgorithmsThatAreExactInTheory(bool isCorrected, string names) => Assert.Empty(
        names.Split(' ').Except(_exact.Value.Where(each => each.IsCorrected == isCorrected).Select(each => each.Plain.Algorithm.Name)));

    [Theory]
    [InlineData("scaffold", "mean Client.Ci", "server Server.C")]
    [InlineData("fedspeed", "mean Client.H", "server Server.H")]
    [InlineData("econtrol", "mean Worker.H", "server EstimateState.H")]
    [InlineData("gradient_tracking", "mean TrackingState.G", "mean TrackingState.S")]
    [InlineData("choco_sgd", "mean Node.Hat", "mean Node.Sum")]
    public void Conservation_FindsTheLawsOfThePapers(string algorithm, string left, string right) =>
        Assert.Contains((left, right), Conservation.FindLaws(_bench, new(AlgorithmCatalogue.All.Named(algorithm), [])));

    [Fact]
    public void EveryKey_IsAcceptedWithSomeAlgorithm() => Workbench.AssertNoFindings(
        FeatureCatalogue.Common.GroupBy(feature => feature.Value.StartsWith('{') ? feature.Set : feature.Key),
        key => AlgorithmCatalogue.All.Any(entry => key.Any(feature => _bench.TryAdd(new(entry, []), feature, _ => true) is not null))
            ? []
            : [$"{key.Key} is always rejected; give it a value in values.txt"]);

    private void CheckEachKey(IEnumerable<ConvexProblem> problems, IEnumerable<Feature> features)
    {
        string[] observers = ["devices", "network", "evaluation", "output"];

        // A section's default kind is not a feature, and often ignores the section's keys. So try the other kinds first.
        var sets = FeatureCatalogue.Common.Select(feature => feature.Set).ToHashSet();
        var keys = features.Where(feature => !observers.Contains(feature.Key.Split('.')[0]))
            .OrderBy(feature => !feature.Context.All(sets.Contains)).GroupBy(feature => feature.Key).ToArray();
        Workbench.AssertNoFindings(problems.SelectMany(_ => keys, (problem, key) => (problem, key)), pair => pair.key
            .Select(feature => _bench.TryAdd(pair.problem.Plain, feature, next => pair.problem.IsPreservedBy(_bench, next)))
            .OfType<Combination>()
            .Take(1).SelectMany(combination => ConvexProblem.Check(_bench, combination)));
    }
}
