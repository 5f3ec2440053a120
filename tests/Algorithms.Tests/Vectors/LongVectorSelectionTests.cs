namespace Starling.Algorithms.Tests.Vectors;

/// <summary>Top-k of vectors that are long enough for a sampled bracket, and its encoding, against a plain sort.</summary>
public sealed class LongVectorSelectionTests
{
    private const int Length = 70_003;

    [Theory]
    [InlineData("normal")]
    [InlineData("ties")]
    [InlineData("mostly zeros")]
    [InlineData("not finite")]
    [InlineData("sample too large")]
    [InlineData("sample too small")]
    public void TopK_KeepsAndEncodesWhatSortingWouldKeep(string kind)
    {
        var values = DrawValues(kind);
        var bits = Array.ConvertAll(values, BitConverter.SingleToInt32Bits);
        int[] order = [.. Enumerable.Range(0, Length).OrderByDescending(i => bits[i] & int.MaxValue)];
        foreach (var k in (int[])[1, 70, 7000, 35_000, Length - 1, Length])
        {
            var expected = new int[Length];
            foreach (var i in order[..k])
                expected[i] = bits[i];
            var entries = Enumerable.Range(0, Length).OrderBy(i => expected[i] == 0).Take(k).Order();
            var encoded = new byte[8 * k];

            var kept = Vector.Of(values).KeepLargest(k);
            new SparseEncoding(k).Write(kept.Values, encoded);

            Assert.True(expected.SequenceEqual(kept.ToArray().Select(BitConverter.SingleToInt32Bits)), $"values for k = {k}");
            Assert.True(entries.SelectMany(i => (int[])[i, expected[i]]).SelectMany(BitConverter.GetBytes).SequenceEqual(encoded), $"bytes for k = {k}");
        }
    }

    // All 4,096 sampled values are 2, so the bracket has only them. Of the others, 1,000 are 3 and the rest are 1.
    [Theory]
    [InlineData(1000, 1000 * 3)]
    [InlineData(1001, (1000 * 3) + 2)]
    [InlineData(5096, (1000 * 3) + (4096 * 2))]
    [InlineData(5097, (1000 * 3) + (4096 * 2) + 1)]
    public void TheKthValue_IsFoundOnBothSidesOfEachEndOfTheBracket(int k, float sum)
    {
        var values = new float[Length];
        Array.Fill(values, 1);
        for (var i = 0; i < 4096; i++)
            values[Selection.FindSamplePosition(i, Length)] = 2;
        foreach (var i in Enumerable.Range(0, Length).Where(i => values[i] == 1).Take(1000))
            values[i] = 3;

        Assert.Equal(sum, Vector.Of(values).KeepLargest(k).ToArray().Sum());
    }

    private static float[] DrawValues(string kind)
    {
        var random = new RandomKey(5).Stream(Purpose.Synthetic);
        var sampled = Enumerable.Range(0, 4096).Select(i => Selection.FindSamplePosition(i, Length)).ToHashSet();
        return [.. Enumerable.Range(0, Length).Select(i => ChangeValue(i, (float)random.NextNormal()))];

        float ChangeValue(int i, float value) => kind switch
        {
            "ties" => MathF.Round(20 * value),
            "mostly zeros" when i % 50 > 0 => 0 * value,
            "not finite" when i % 1000 == 0 => float.NaN,
            "not finite" when i % 1000 == 1 => float.NegativeInfinity,
            "sample too large" when sampled.Contains(i) => 100 * value,
            "sample too small" when sampled.Contains(i) => value / 100,
            _ => value,
        };
    }
}
