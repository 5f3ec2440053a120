using System.Numerics;
using Starling.Algorithms.Secure.Protocol;

namespace Starling.Algorithms.Tests.Secure.Protocol;

public sealed class ScalarTests
{
    private static readonly BigInteger _q = Whole(Convert.FromHexString("ffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551"));

    [Fact]
    public void SumsProductsAndInverses_AreThoseOfWholeNumbersModuloQ()
    {
        var random = new Random(1);
        BigInteger[] numbers =
        [
            0, 1, 2, _q - 2, _q - 1, _q, _q + 1, (BigInteger.One << 256) - 1, ulong.MaxValue, BigInteger.One << 255,
            .. Enumerable.Range(0, 40).Select(_ => Whole([.. Enumerable.Range(0, 32).Select(_ => (byte)random.Next(256))])),
        ];

        foreach (var a in numbers)
        {
            Assert.Equal(BigInteger.ModPow(a, _q - 2, _q), Whole(Of(a).Inverse()));
            Assert.All(numbers, b => Assert.Equal(((a + b) % _q, a * b % _q), (Whole(Of(a) + Of(b)), Whole(Of(a) * Of(b)))));
        }
    }

    [Fact]
    public void IsKey_From1ToQMinus1() =>
        Assert.Equal([false, true, true, false, false], new[] { 0, 1, _q - 1, _q, _q + 1 }.Select(number => Scalar.IsKey(Bytes(number))));

    private static Scalar Of(BigInteger number) => Scalar.Read(Bytes(number));

    private static byte[] Bytes(BigInteger number)
    {
        var bytes = number.ToByteArray(isUnsigned: true, isBigEndian: true);
        return [.. new byte[32 - bytes.Length], .. bytes];
    }

    private static BigInteger Whole(byte[] bytes) => new(bytes, isUnsigned: true, isBigEndian: true);

    private static BigInteger Whole(Scalar number)
    {
        var bytes = new byte[32];
        number.Write(bytes);
        return Whole(bytes);
    }
}
