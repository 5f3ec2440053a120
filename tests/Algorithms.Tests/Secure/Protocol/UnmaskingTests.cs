using Starling.Algorithms.Secure;
using Starling.Algorithms.Secure.Protocol;

namespace Starling.Algorithms.Tests.Secure.Protocol;

[Slow]
public sealed class UnmaskingTests
{
    [Fact]
    public void SumWithMasks_IsTheSumWithout_ForRandomSizesWidthsSilencesAndOrdersOfArrival()
    {
        var (random, rings, silences, sums) = (new Random(1), 0, 0, 0);
        for (var seed = 0; sums < 60; seed++)
        {
            var (n, k) = (random.Next(3, 14), 2 * random.Next(2, 7));
            var table = new Table(n, seed, bits: 16 << random.Next(2), neighbours: k, elements: random.Next(1, 70));
            var silent = table.Ids.ToLookup(_ => random.Next(16));

            if (table.Run([.. silent[0]], [.. silent[1]], [.. silent[2]]) is not { } sum)
                continue;

            Assert.Equal(table.Plain(table.Ids.Except(silent[0]).Except(silent[1])), sum);
            (sums, rings, silences) = (sums + 1, rings + (k + 1 < n ? 1 : 0), silences + (silent[1].Any() ? 1 : 0));
        }

        Assert.True(rings >= 5 && silences >= 5, $"{rings} rings, {silences} with somebody silent at MASK");
    }

    [Theory]
    [InlineData(3, 0, 0)]
    [InlineData(0, 3, 0)]
    [InlineData(0, 0, 3)]
    [InlineData(1, 1, 1)]
    [InlineData(4, 0, 0)]
    [InlineData(0, 4, 0)]
    [InlineData(0, 0, 4)]
    [InlineData(1, 2, 1)]
    public void OfTenClients_ThreeMayFallSilentInAnyPhase_AndFourVoidTheRound(int share, int mask, int unmask)
    {
        var table = new Table(10);
        var ids = table.Ids;

        var sum = table.Run(ids[..share], ids[share..][..mask], ids[(share + mask)..][..unmask]);

        Assert.Equal(share + mask + unmask <= 3 ? table.Plain(ids[(share + mask)..]) : null, sum);
    }

    [Theory]
    [InlineData(16, 1)]
    [InlineData(16, -1)]
    [InlineData(32, 1)]
    [InlineData(32, -1)]
    public void LargestElementsOf4096Clients_DoNotOverflow(int bits, int sign)
    {
        var (layout, most) = (new IntegerLayout(0, 1, 37, bits), sign * ((1 << (bits - 1 - 12)) - 1));
        var (update, sum) = (layout.Encode([sign * (1L << 50)], [.. Enumerable.Repeat(most, 37)]), new byte[layout.Length]);

        for (var client = 0; client < 4096; client++)
            layout.Add(sum, update);

        Assert.Equal([sign * (1L << 62)], layout.Decode(sum).Numbers);
        Assert.Equal(Enumerable.Repeat(4096 * most, 37), layout.Decode(sum).Elements);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void SpoiledShare_OfASeedOrAKey_IsNoticed_AndTheSumStaysMasked(int owner)
    {
        var table = new Table(7);
        var shares = table.Share();
        var unmasking = new Unmasking(shares, table.Ids[1..]);
        var sum = table.Sum(unmasking.Clients.Select(id => table.Mask(shares, id)));
        var (replies, before) = (table.Unmask(unmasking), sum.ToArray());
        replies[table.Ids[2]][(32 * owner) + 31] ^= 1;

        Assert.Equal([table.Ids[owner]], unmasking.Unmask(sum, replies));
        Assert.Equal(before, sum);
    }

    [Fact]
    public void Roster_OfMoreThan151_SeatsThemAnewEachTime_With150MutualNeighbours()
    {
        var terms = new Table(3).Terms;
        KeyEntry[] entries = [.. Enumerable.Range(0, 400).Select(client => new KeyEntry(client, new byte[130]))];

        var (one, other) = (Roster.Draw(terms, entries), Roster.Draw(terms, entries));

        Assert.Equal((101, 151, 36 + (134 * 151)), (one.Threshold, one.Holders(7).Length, one.Order(7).Length));
        Assert.All(one.Holders(7), holder => Assert.Contains(7, one.Holders(holder)));
        Assert.NotEqual(one.Holders(7), other.Holders(7));
    }
}
