namespace Starling.Algorithms.Tests.Numerics;

public sealed class DecimalsTests
{
    [Theory]
    [InlineData(1.1, 10, 11)]
    [InlineData(0.1, 40, 4)]
    [InlineData(0.1 + 0.2, 10, 3)]
    [InlineData(0.00001, 100_000, 1)]
    [InlineData(0.101, 10, 2)]
    public void AShareOfACount_IsRoundedUpOnlyIfItIsNotWhole(double share, int count, int expected) =>
        Assert.Equal(expected, Math.Ceiling(Decimals.FromDouble(share) * count));
}
