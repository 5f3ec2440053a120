using Xunit;

namespace Starling.Server.Tests.Grains;

public sealed class MemoryAdmissionTests
{
    [Theory]
    [InlineData(new long[] { 2000, 200, 100 }, new[] { true, false, true })]
    [InlineData(new long[] { 400, 400, 200 }, new[] { true, true, false })]
    [InlineData(new long[] { 400, 700, 200 }, new[] { true, false, false })]
    [InlineData(new long[] { 100, 0, 900 }, new[] { true, true, true })]
    public void LargeExperiments_ShareHalfOfTheMemoryInOrder_AndSmallOnesNeverWait(long[] sizes, bool[] admitted) =>
        Assert.Equal(admitted, Array.ConvertAll(sizes, new MemoryAdmission(limit: 1600).TryAdmit));
}
