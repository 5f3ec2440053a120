using Xunit;

namespace Starling.Server.Tests.Placement;

public sealed class RendezvousTests
{
    private const int Blocks = 32;
    private static readonly string[] _silos = ["10.0.0.1:1", "10.0.0.2:1", "10.0.0.3:1"];

    [Fact]
    public void TheSilo_DependsOnNoOrder()
    {
        for (var block = 0; block < Blocks; block++)
            Assert.Equal(Rendezvous.SiloOf("e", block, _silos), Rendezvous.SiloOf("e", block, [.. _silos.Reverse()]));
    }

    [Fact]
    public void ALeavingSilo_MovesItsOwnBlocksOnly()
    {
        for (var block = 0; block < Blocks; block++)
        {
            var before = Rendezvous.SiloOf("e", block, _silos);
            var after = Rendezvous.SiloOf("e", block, _silos[..2]);
            Assert.True(before == after || before == _silos[2], $"Block {block} moved from {before} to {after}.");
        }
    }

    [Fact]
    public void Blocks_GoToEverySilo_AndDifferentlyForEachExperiment()
    {
        string[] Of(string experiment) => [.. Enumerable.Range(0, Blocks).Select(block => Rendezvous.SiloOf(experiment, block, _silos))];

        Assert.Equal(_silos, Of("e").Distinct().Order());
        Assert.NotEqual(Of("e"), Of("f"));
        Assert.All(Enumerable.Range(0, Blocks), block => Assert.Equal("only", Rendezvous.SiloOf("e", block, ["only"])));
    }
}
