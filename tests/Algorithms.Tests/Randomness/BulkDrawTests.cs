namespace Starling.Algorithms.Tests.Randomness;

/// <summary>Numbers that are drawn in bulk are those of single draws, so no hash depends on the method.</summary>
public sealed class BulkDrawTests
{
    public static TheoryData<int, int> Lengths => new()
    {
        { 0, 0 }, { 0, 1 }, { 1, 63 }, { 3, 64 }, { 0, 512 }, { 1, 513 }, { 17, 1537 }, { 70, 100_001 },
    };

    [Theory]
    [MemberData(nameof(Lengths))]
    public void NextWords_AreThoseOfNextUInt32(int earlier, int count)
    {
        var (bulk, single) = (CreateStream(earlier), CreateStream(earlier));
        var words = new uint[count];

        bulk.NextWords(words);

        Assert.Equal(Enumerable.Range(0, count).Select(_ => single.NextUInt32()).ToArray(), words);
        Assert.Equal(single.NextUInt32(), bulk.NextUInt32());
    }

    [Theory]
    [MemberData(nameof(Lengths))]
    public void NextNormals_AreThoseOfNextNormal(int earlier, int count)
    {
        var (bulk, single) = (CreateStream(earlier), CreateStream(earlier));
        var numbers = new float[count];

        bulk.NextNormals(numbers);

        Assert.Equal(Enumerable.Range(0, count).Select(_ => (float)single.NextNormal()).ToArray(), numbers);
        Assert.Equal(single.NextNormal(), bulk.NextNormal());
    }

    private static RandomStream CreateStream(int earlierDraws)
    {
        var stream = new RandomKey(7).Stream(Purpose.NodeSamples);
        stream.NextUInt32();
        for (var i = 0; i < earlierDraws; i++)
            stream.NextNormal();
        return stream;
    }
}
