using Xunit;

namespace Starling.Server.Tests.Assignments;

public sealed class BlockDividerTests
{
    private static readonly string[] _two = ["here", "other"];

    [Fact]
    public void OneSilo_HasOneBranch() =>
        Assert.Equal([new(0, 32, "here")], new BlockDivider("here", false).Divide(Equal(32), ["here"]));

    [Fact]
    public void EqualSilos_GetAHalfEach_AndSendOneSum() =>
        Assert.Equal([new(0, 16, "other"), new(16, 16, "here")], Known(1, 1, 1e-3).Divide(Equal(32), _two));

    [Fact]
    public void OfTenBlocksWithStates_TheLentSiloGetsFour_WhichNeedOneSum() =>
        Assert.Equal([new(0, 4, "other")], Known(1, 1, 0.8, keepsRanges: true).Divide(Equal(10), _two).Where(branch => branch.Silo == "other"));

    [Theory]
    [InlineData(3, 1)]
    [InlineData(1, 3)]
    public void ASiloThatDoesThreeTimesAsMuch_GetsThreeQuarters(int threads, double speed) =>
        Assert.Equal(24, Known(threads, speed, 1e-3).Divide(Equal(32), _two).Where(branch => branch.Silo == "other").Sum(branch => branch.Count));

    [Fact]
    public void UnequalBlocks_AreDividedSoThatSilosEndTogether_ButInRangesWhereClientsHaveStates()
    {
        Work[] blocks = [new(5, 5), new(4, 4), new(1, 1), new(2, 2)];

        Assert.Equal([6, 6], Loads(Known(1, 1, 1e-3).Divide(blocks, _two), blocks));
        Assert.Equal([7, 5], Loads(Known(1, 1, 1e-3, keepsRanges: true).Divide(blocks, _two), blocks));
    }

    [Fact]
    public void BlocksThatNoSingleMoveBalances_AreExchanged()
    {
        Work[] blocks = [new(3, 3), new(2, 2), new(2, 2), new(3, 3), new(2, 2)];

        Assert.Equal([6, 6], Loads(Known(1, 1, 1e-3).Divide(blocks, _two), blocks));
    }

    [Fact]
    public void ARoundThatIsShorterThanItsMessages_StaysHere_AndTheOtherIsTriedEverMoreRarely()
    {
        var (divider, tried) = (Known(1, 1, 100), new List<int>());

        for (var round = 1; round <= 100; round++)
        {
            if (divider.Divide(Equal(32), _two).Count == 1)
                continue;
            tried.Add(round);
            divider.Paces["other"].Measured(new(16, 1), 1, 16, 100);
        }

        Assert.Equal([3, 8, 17, 34, 67], tried);
    }

    [Fact]
    public void ASiloThatFailed_IsLeftOutForAWhile()
    {
        var divider = Known(1, 1, 1e-3);

        divider.Paces["other"].Failed();

        Assert.Equal([1, 1, 2], Enumerable.Range(0, 3).Select(_ => divider.Divide(Equal(32), _two).Count));
    }

    // Sums are texts here, which show in which order they were added.
    [Fact]
    public void SumsOfBranches_AddUpInTheOrderOfTheWholeTree()
    {
        var random = new Random(38);
        for (var trial = 0; trial < 500; trial++)
        {
            Work[] blocks = [.. Enumerable.Range(0, random.Next(1, 33)).Select(_ => random.Next(3) * random.Next(1, 50)).Select(n => new Work(n, n))];
            blocks[random.Next(blocks.Length)] = new(7, 7);
            string[] silos = ["here", .. Enumerable.Range(0, random.Next(6)).Select(number => $"silo {number}")];
            var divider = new BlockDivider("here", keepsRanges: trial % 2 == 0);
            foreach (var silo in silos.Where(_ => random.Next(4) > 0))
                divider.Paces[silo].Measured(new(10, 1), random.Next(1, 4), random.Next(1, 20), random.NextDouble());
            (int Block, string Sum)[] summed = [.. blocks.Index().Where(block => block.Item.Samples > 0).Select(block => (block.Index, $"{block.Index}"))];

            var branches = divider.Divide(blocks, silos)
                .Select(branch => Array.FindAll(summed, sum => sum.Block >= branch.First && sum.Block < branch.First + branch.Count));

            Assert.Equal(Total(blocks.Length, summed), Total(blocks.Length, [.. branches.Select(sums => (sums[0].Block, Total(blocks.Length, sums)))]));
        }
    }

    private static string Total(int blocks, (int Block, string Sum)[] sums)
    {
        var tree = new SumTree(blocks, sums.Select(sum => sum.Block), (left, right) => $"({left}+{right})");
        Array.ForEach(sums, sum => tree.Bring(sum.Block, sum.Sum));
        return (string)tree.Total!;
    }

    private static long[] Loads(List<Branch> branches, Work[] blocks) =>
        [.. _two.Select(silo => branches.Where(branch => branch.Silo == silo).Sum(branch => blocks.Skip(branch.First).Take(branch.Count).Sum(block => block.Samples)))];

    private static Work[] Equal(int blocks) => [.. Enumerable.Repeat(new Work(1, 1), blocks)];

    // This silo has one thread, which takes a second for a sample.
    private static BlockDivider Known(int threads, double speed, double secondsPerMessage, bool keepsRanges = false)
    {
        var divider = new BlockDivider("here", keepsRanges);
        divider.Paces["here"].Measured(new(12, 1), 1, 12, 0);
        divider.Paces["other"].Measured(new(12, 1), threads, 12 / speed / threads, secondsPerMessage);
        return divider;
    }
}
