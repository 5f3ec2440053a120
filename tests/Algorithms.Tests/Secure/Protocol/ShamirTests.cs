using Starling.Algorithms.Secure.Protocol;

namespace Starling.Algorithms.Tests.Secure.Protocol;

// RFC 9591, appendix E.4: FROST(P-256, SHA-256).
public sealed class ShamirTests
{
    private const string Secret = "8ba9bba2e0fd8c4767154d35a0b7562244a4aaf6f36c8fb8735fa48b301bd8de";
    private const string Coefficient = "80f25e6c0709353e46bfbe882a11bdbb1f8097e46340eb8673b7e14556e6c3a4";

    private static readonly string[] _shares =
    [
        "0c9c1a0fe806c184add50bbdcac913dda73e482daf95dcb9f35dbb0d8a9f7731",
        "8d8e787bef0ff6c2f494ca45f4dad198c6bee01212d6c84067159c52e1863ad5",
        "0e80d6e8f6192c003b5488ce1eec8f5429587d48cf001541e713b2d53c09d928",
    ];

    [Fact]
    public void Share_GivesThePublishedShares()
    {
        using var polynomial = Shamir.Polynomial(Convert.FromHexString(Secret), 2, into => Convert.FromHexString(Coefficient).CopyTo(into));
        var share = new byte[32];

        foreach (var (client, expected) in _shares.Index())
        {
            Shamir.Share(polynomial, client, share);
            Assert.Equal(expected, Convert.ToHexStringLower(share));
        }
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(2, 0)]
    [InlineData(1, 2)]
    public void Join_OfAnyTwo_GivesThePublishedSecret(int first, int second)
    {
        var secret = new byte[32];

        Shamir.Join([(first, Convert.FromHexString(_shares[first])), (second, Convert.FromHexString(_shares[second]))], secret);

        Assert.Equal(Secret, Convert.ToHexStringLower(secret));
    }
}
