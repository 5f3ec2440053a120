namespace Starling.Simulation.Tests.Runs.Statistics;

public class PairedDifferenceTests
{
    // Points of test accuracy, five seeds, three algorithms beside FedAvg on Fashion-MNIST under Dirichlet 0.1; compared by SciPy.
    private static readonly double[][] _points =
        [[1.14, -1.86, 0.49, 1.17, 1.91], [1.29, 0.03, 1.76, 3.81, 3.61], [4.05, 1.03, 3.92, 4.46, 5.73]];

    [Fact]
    public void Intervals_StandAtTheLevelsOfHolmsSteps()
    {
        var found = PairedDifference.HolmTest(_points, arms: 3, level: 0.05);

        Check(found[0], 0.570, 1.4484, 0.4286, 0.05 / 2, -1.694, 2.834);
        Check(found[1], 2.100, 1.6016, 0.0427, 0.05 / 2, -0.404, 4.604);
        Check(found[2], 3.838, 1.7250, 0.0076, 0.05 / 3, 0.782, 6.894);
    }

    [Fact]
    public void EqualDifferences_HaveNoInterval()
    {
        var found = PairedDifference.HolmTest([[0.1 + 0.2, 0.3, 0.3], [0, 0, 0], [1, 2, 4]], arms: 3, level: 0.05);

        Assert.Equal([null, null], found[..2].Select(difference => difference.HalfWidth));
        Assert.NotNull(found[2].HalfWidth);
        Assert.Null(PairedDifference.HolmTest([[0.5]], arms: 1, level: 0.05)[0].HalfWidth);
    }

    [Fact]
    public void OnceAnArmIsOpen_AllOthersKeepItsLevel()
    {
        double[][] arms = [[1, 1.01, 0.99], [3, -3, 1], [5, -5, 1], [2, 2.01, 1.99]];
        var levels = PairedDifference.HolmTest(arms, arms: 4, level: 0.05).Select(difference => difference.Alpha);

        Assert.Equal([0.05 / 3, 0.05 / 2, 0.05 / 2, 0.05 / 4], levels);
    }

    [Fact]
    public void AnArmWithoutDifferences_StillCountsInTheFamily() =>
        Assert.Equal(0.05 / 2, PairedDifference.HolmTest([_points[2]], arms: 2, level: 0.05)[0].Alpha);

    private static void Check(PairedDifference found, double mean, double deviation, double p, double alpha, double low, double high)
    {
        Assert.Equal(mean, found.Mean, 0.0005);
        Assert.Equal(deviation, found.Deviation, 0.00005);
        Assert.Equal(p, found.P!.Value, 0.00005);
        Assert.Equal(alpha, found.Alpha);
        Assert.Equal(low, found.Low!.Value, 0.0005);
        Assert.Equal(high, found.High!.Value, 0.0005);
    }
}
