using System.Numerics;
using System.Runtime.InteropServices;
using Starling.Algorithms.Secure;
using Vector = Starling.Algorithms.Vectors.Vector;

namespace Starling.Algorithms.Tests.Secure;

public sealed class GridRoundingTests
{
    private static readonly RandomKey _key = new(0x1234_5678_9ABC, 3, 0, 5);

    [Theory]
    [InlineData(32, 10, 8, 256, -13, 24)]
    [InlineData(32, 128, 8, null, -21, 24)]
    [InlineData(32, 129, 8.5, null, -19, 23)]
    [InlineData(16, 20, 0.5, 1, -11, 10)]
    [InlineData(16, 4096, 0.008, 257, 0, 3)]
    public void Grid_FollowsFromWidthParticipantsRangeAndSamples(int bits, int clients, double range, int? samples, int exponent, int b)
    {
        var grid = new SecureGrid(bits, clients, range, samples);

        Assert.Equal((exponent, (1 << b) - 1), (grid.Exponent, grid.Most));
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(3, 64)]
    [InlineData(1001, 333)]
    public void Words_AreThoseOfTheStream_FromAnyPlace(int first, int count)
    {
        var words = PhiloxWords.Generate(_key, Purpose.Rounding, first, count, new uint[count + PhiloxWords.Spare]);

        Assert.Equal(Words(first + count)[first..], words.ToArray());
    }

    // Lengths have whole lanes, a rest, and several chunks; each special value comes to lie in both.
    [Theory]
    [InlineData(32, 15, 0)]
    [InlineData(32, 5003, 1)]
    [InlineData(16, 15, 2)]
    [InlineData(16, 5003, 3)]
    public void Integers_AreThoseOfExactArithmetic(int bits, int dim, int place)
    {
        var (grid, random) = (new SecureGrid(bits, 10, 1, null), new RandomKey(9).Stream(Purpose.Synthetic));
        var step = (float)grid.Step;
        float[] special = [0, -0f, 1e-30f, -1e-30f, step, -step, grid.Most * step, -grid.Most * step, 1, -1, 3e38f, -3e38f, step / 2];
        float[] values = [.. special, .. Enumerable.Range(0, dim - special.Length)
            .Select(_ => (float)Math.ScaleB(random.NextNormal(), -random.NextInt(40)))];
        var words = Words((place + 1) * dim)[(place * dim)..];
        var exact = values.Zip(words, (value, word) => Exact(value, word, grid.Exponent)).ToArray();
        var (rounding, bytes) = (new GridRounding(grid, _key), new byte[dim * bits / 8]);
        rounding.Write(Vector.Of(values), place, bytes);

        Assert.Equal(exact.Select(q => (int)BigInteger.Clamp(q, -grid.Most, grid.Most)), Elements(bytes, bits));
        Assert.Equal(exact.Count(q => BigInteger.Abs(q) > grid.Most), rounding.Cut);
    }

    [Theory]
    [InlineData(0.3)]
    [InlineData(-2.75)]
    public void Rounding_HasNoBias(double steps)
    {
        var grid = new SecureGrid(16, 10, 1, null);
        var rounded = new GridRounding(grid, _key).OnGrid(Vector.Of([.. Enumerable.Repeat((float)(steps * grid.Step), 100_000)]));

        // Four standard deviations.
        Assert.Equal(steps, rounded.ToArray().Average(value => value / grid.Step), 0.006);
    }

    [Theory]
    [InlineData(16)]
    [InlineData(32)]
    public void Sum_OfTheLargestElementsOfTheMostClients_DoesNotOverflow(int bits)
    {
        var (grid, layout) = (new SecureGrid(bits, SecureGrid.MostParticipants, 8, null), new IntegerLayout(0, 1, 70, bits));
        var (one, sum) = (new byte[layout.Length], new byte[layout.Length]);
        int[] signs = [.. Enumerable.Range(0, layout.Dim).Select(i => i % 2 == 0 ? 1 : -1)];
        new GridRounding(grid, _key).Write(Vector.Of([.. signs.Select(sign => sign * 1e9f)]), 0, layout.VectorOf(one, 0));
        for (var client = 0; client < grid.Participants; client++)
            layout.Add(sum, one);

        Assert.Equal(signs.Select(sign => (long)sign * grid.Most * grid.Participants), Elements(sum[layout.Head..], bits).Select(q => (long)q));
    }

    internal static int[] Elements(byte[] bytes, int bits) => bits == 32
        ? MemoryMarshal.Cast<byte, int>(bytes).ToArray()
        : Array.ConvertAll(MemoryMarshal.Cast<byte, short>(bytes).ToArray(), element => (int)element);

    private static uint[] Words(int count)
    {
        var stream = _key.Stream(Purpose.Rounding);
        return [.. Enumerable.Range(0, count).Select(_ => stream.NextUInt32())];
    }

    // In units of 2⁻²⁰⁰ steps; the shift rounds down.
    private static BigInteger Exact(float value, uint word, int exponent) =>
        (new BigInteger(Math.ScaleB(value, 200 - exponent)) + ((BigInteger)word << 168)) >> 200;
}
