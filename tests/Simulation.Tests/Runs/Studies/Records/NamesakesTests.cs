namespace Starling.Simulation.Tests.Runs.Studies.Records;

public sealed class NamesakesTests
{
    private const string Usual = "name=a rounds=30 local.epochs=1 algorithm.name=fedavg algorithm.weighting=samples seed=0";

    [Fact]
    public void EachExperiment_ListsWhatDiffersFromTheMostCommonValue() => Assert.Equal<string?>(
        ["the most common settings", "rounds 60", "local.steps 5, local.epochs null", "algorithm fedprox", null],
        Describe("seed=3", "rounds=60", "local.epochs= local.steps=5", "algorithm.name=fedprox algorithm.weighting= algorithm.mu=1", "name=b rounds=9"));

    [Fact]
    public void EquallyCommonValues_AreAllShown_AlsoWithinAChangedType() => Assert.Equal<string?>(
        ["algorithm fedprox, algorithm.mu 1", "algorithm fedprox, algorithm.mu 2", "algorithm fedavg", "rounds 60, algorithm fedavg"],
        Describe("algorithm.name=fedprox algorithm.mu=1", "algorithm.name=fedprox algorithm.mu=2", "", "rounds=60"));

    [Fact]
    public void FurtherKeys_AreCounted() => Assert.Equal("a 1, b 2, c 3 and 2 more", Describe("", "", "a=1 b=2 c=3 d=4 e=5")[2]);

    [Fact]
    public void ExperimentsWithEqualKeys_GetNoText() => Assert.Equal<string?>([null, null], Describe("seed=1", "seed=2"));

    // An empty value removes the key.
    private static List<string?> Describe(params string[] changes) => [.. Namesakes.DescribeChanges(Array.ConvertAll(changes, own =>
        $"{Usual} {own}".Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(pair => pair.Split('=')).GroupBy(pair => pair[0])
            .Where(same => same.Last()[1] != "").ToDictionary(same => same.Key, same => same.Last()[1])))];
}
