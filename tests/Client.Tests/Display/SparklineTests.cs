namespace Starling.Client.Tests.Display;

public sealed class SparklineTests
{
    [Theory]
    [InlineData("", 8, new double[0])]
    [InlineData("▁", 8, new[] { 0.5 })]
    [InlineData("▁▁", 8, new[] { 0.5, 0.5 })]
    [InlineData("▁▅█", 8, new[] { 0, 0.5, 1 })]
    [InlineData("▁█", 2, new[] { 9.0, 1, 9, 2 })]
    public void Curves_GoFromTheLowestToTheHighestValue(string expected, int width, double[] values) =>
        Assert.Equal(expected, Sparkline.Draw(values, width));
}
