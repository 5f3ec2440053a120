namespace Starling.Algorithms.Tests.Vectors;

public sealed class WeightedSumTests
{
    [Theory]
    [InlineData(1, 5)]
    [InlineData(3, 200)]
    [InlineData(8, 64)]
    [InlineData(21, 131)]
    public void WeightedSum_AddsInTheOrderOfItsOperands_ToTheBit(int operands, int length)
    {
        var random = new RandomKey(3).Stream(Purpose.Synthetic);
        var weights = Enumerable.Range(0, operands).Select(_ => (float)random.NextDouble()).ToArray();
        var vectors = weights.Select(_ => Vector.Of([.. Enumerable.Range(0, length).Select(_ => (float)random.NextNormal())])).ToArray();
        var sum = Vector.Zeros(length);
        sum.Storage.WeightedSum(weights, [.. vectors.Select(vector => vector.Storage)]);

        var expected = new float[length];
        for (var i = 0; i < operands; i++)
        {
            for (var j = 0; j < length; j++)
                expected[j] += vectors[i].Values[j] * weights[i];
        }

        Assert.Equal(expected, sum.ToArray());
    }

    [Fact]
    public void Sum_IsBitIdenticalToTheOperators_AlsoForNegativeZeros()
    {
        float[] values = [0, float.NegativeZero, 0.3f, -1e8f, float.Epsilon];
        Vector Cycle(int period) => Vector.Of([.. Enumerable.Range(0, 250).Select(i => values[i / period % values.Length])]);
        var expected = Vector.Combine(0.1, Cycle(1), 1, Cycle(5)) - Cycle(25);

        var sum = Vector.Sum((0.1, Cycle(1)), (1, Cycle(5)), (-1, Cycle(25)));

        Assert.Equal(expected.ToArray().Select(BitConverter.SingleToInt32Bits), sum.ToArray().Select(BitConverter.SingleToInt32Bits));
    }

    [Fact]
    public void WeightedSum_OfAnotherLength_IsRefused() =>
        Assert.Throws<ArgumentException>(() => Vector.Zeros(3).Storage.WeightedSum([1], [Vector.Zeros(4).Storage]));
}
