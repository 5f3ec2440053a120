namespace Starling.Simulation.Tests.Runs.Statistics;

public class StudentTTests
{
    // scipy.stats.t.ppf(1 - alpha / 2, degrees)
    [Theory]
    [InlineData(0.05, 4, 2.7764451052)]
    [InlineData(0.025, 4, 3.4954059325)]
    [InlineData(0.05, 1, 12.7062047364)]
    [InlineData(0.05, 2, 4.3026527297)]
    [InlineData(0.01, 9, 3.2498355416)]
    [InlineData(0.05, 3, 3.1824463053)]
    [InlineData(0.05, 999, 1.9623414611)]
    public void Critical_IsTheQuantileOfScipy(double alpha, int degrees, double expected) =>
        Assert.Equal(expected, StudentT.Critical(alpha, degrees), 1e-8 * expected);

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    [InlineData(9)]
    [InlineData(100)]
    public void TwoSided_IsTheInverseOfCritical(int degrees)
    {
        foreach (var alpha in new[] { 0.9, 0.3, 0.05, 0.001 })
            Assert.Equal(alpha, StudentT.TwoSided(-StudentT.Critical(alpha, degrees), degrees), 1e-10);
        Assert.Equal(1, StudentT.TwoSided(0, degrees), 1e-12);
    }
}
