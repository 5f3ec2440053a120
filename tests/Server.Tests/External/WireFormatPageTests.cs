using Starling.Algorithms.Randomness;
using Xunit;

namespace Starling.Server.Tests.External;

public sealed class WireFormatPageTests
{
    [Fact]
    public void TheExampleOfRandK_HasTheIndicesThatStarlingDraws()
    {
        var indices = new RandomKey(Seed: 1, Round: 2, Client: 3).Stream(Purpose.Compression).NextSample(1000, 5);

        Assert.Contains($"the indices are {string.Join(", ", indices)}.", SourceTree.Read("docs/reference/wire-format.md"));
    }
}
