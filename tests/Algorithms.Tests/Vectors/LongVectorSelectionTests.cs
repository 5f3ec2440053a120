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
