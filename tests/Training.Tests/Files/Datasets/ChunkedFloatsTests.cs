namespace Starling.Training.Tests.Files.Datasets;

public sealed class ChunkedFloatsTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(65_536)]
    [InlineData(140_000)]
    public void TheNumbers_KeepTheirOrder_AndTakeAboutTwiceTheirMemory(int count)
    {
        var numbers = new ChunkedFloats();
        var before = GC.GetAllocatedBytesForCurrentThread();

        for (var i = 0; i < count; i++)
            numbers.Add(i);
        var all = numbers.ToArray();

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, (2 * 4 * count) + 300_000);
        Assert.True(all.SequenceEqual(Enumerable.Range(0, count).Select(i => (float)i)));
    }
}
