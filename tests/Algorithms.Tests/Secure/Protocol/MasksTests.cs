using System.Security.Cryptography;
using Starling.Algorithms.Secure;
using Starling.Algorithms.Secure.Protocol;

namespace Starling.Algorithms.Tests.Secure.Protocol;

public sealed class MasksTests
{
    // NIST SP 800-38A, F.5.5.
    private static readonly byte[] _key = Convert.FromHexString("603deb1015ca71be2b73aef0857d77811f352c073b6108d72d9810a30914dff4");

    [Fact]
    public void Count_GivesThePublishedKeyStream() => Assert.Equal(
        "0bdf7df1591716335e9a8b15c860c502" + "5a6e699d536119065433863c8f657b94"
            + "1bc12c9c01610d5d0d8bd6a3378eca62" + "2956e1c8693536b1bee99c73a31576b6",
        Convert.ToHexStringLower(Stream(new(0xf0f1f2f3f4f5f6f7, 0xf8f9fafbfcfdfeff), 64)));

    [Theory]
    [InlineData(16, 1)]
    [InlineData(32, 3)]
    public void Apply_ToZeros_IsThatStreamFromBlock0_ThroughAllPieces(int bits, int threads)
    {
        var layout = new IntegerLayout(2, 1, 100_001, bits);
        var integers = new byte[layout.Length];
        using var masks = new Masks(1);
        _key.CopyTo(masks.Next(isNegative: false));

        masks.Apply(integers, layout, threads);

        Assert.True(Stream(0, (integers.Length + 15) / 16 * 16).AsSpan(0, integers.Length).SequenceEqual(integers));
    }

    private static byte[] Stream(UInt128 first, int length)
    {
        var counters = new byte[length];
        Masks.Count(first, counters);
        using var aes = Aes.Create();
        aes.Key = _key;
        return aes.EncryptEcb(counters, PaddingMode.None);
    }
}
