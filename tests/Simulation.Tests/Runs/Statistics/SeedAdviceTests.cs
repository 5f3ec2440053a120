namespace Starling.Simulation.Tests.Runs.Statistics;

public sealed class SeedAdviceTests
{
    private const int Studies = 1000;

    // The smallest numbers of seeds at which SciPy's noncentral t distribution has a power of 80 %, for a difference of 1.2 deviations.
    [Theory]
    [InlineData(0.01, 14)]
    [InlineData(0.05, 10)]
    public void TwoSimilarArms_NeedTheSeedsOfHalfTheLevel(double level, int expected) =>
        Assert.Equal(expected, SeedAdvice.For(0, [Observed(1.2), Observed(1.2)], level, seeds: 5));

    // Effects are in standard deviations. The advice is for the first arm.
    [Theory]
    [InlineData(0.05, 1.0)]
    [InlineData(0.01, 0.5)]
    [InlineData(0.01, 1.2, 1.2)]
    [InlineData(0.01, 0.8, 0.0, 0.1, 0.0)]
    [InlineData(0.01, -0.8, 3.0, 5.0, 2.0)]
    [InlineData(0.05, 0.7, 0.8, 0.3)]
    public void WithTheAdvisedSeeds_AboutEightyPerCentOfStudiesFindTheDifference(double level, params double[] effects)
    {
        var seeds = (int)SeedAdvice.For(0, [.. effects.Select(Observed)], level, seeds: 3);
        var random = new RandomKey(1).Stream(Purpose.TestSplit);

        var found = Enumerable.Range(0, Studies).Count(_ => PairedDifference.HolmTest(
            [.. effects.Select(effect => Enumerable.Range(0, seeds).Select(_ => effect + random.NextNormal()).ToArray())],
            effects.Length, level)[0] is { Low: > 0 } or { High: < 0 });

        // Rounding up, and Holm's later steps, add a few points.
        Assert.InRange((double)found / Studies, 0.76, 0.9);
    }

    private static PairedDifference Observed(double effect) => new(effect, Deviation: 1, P: 0.5, Alpha: 0.05, HalfWidth: 10);
}
