namespace Starling.Algorithms.Tests.Numerics;

public sealed class VectorExponentialTests
{
    [Fact]
    public void Exponentiate_HasTheBitsOfTheScalarFunction()
    {
        var random = new RandomKey(132).Stream(Purpose.Synthetic);
        double[] edges =
        [
            0, -0.0, double.NaN, 750, -750, Math.BitDecrement(750.0), Math.BitIncrement(-750.0), 709.78, 709.79, -708.4, -745.1, -745.2,
            double.PositiveInfinity, double.NegativeInfinity, double.Epsilon, -1e-300,
        ];

        // An edge fills a whole vector once, and stands beside ordinary numbers once. Results below −708.4 are subnormal.
        double[] values =
        [
            .. edges.SelectMany(edge => new[] { edge, edge, edge, edge, 1, edge, -2, 3 }),
            .. Enumerable.Range(0, 20_000).Select(_ => 1520 * (random.NextDouble() - 0.5)),
            .. Enumerable.Range(0, 2_000).Select(_ => -708 - (38 * random.NextDouble())),
            .. Enumerable.Range(0, 20_003).Select(_ => -20 * random.NextDouble()),
        ];
        long[] expected = [.. values.Select(x => BitConverter.DoubleToInt64Bits(PortableMath.Exp(x)))];

        PortableMath.Exponentiate(values);

        Assert.Equal(expected, values.Select(BitConverter.DoubleToInt64Bits));
    }
}
