using Xunit;

namespace Starling.Server.Tests.Execution;

public sealed class OpenRoundTests
{
    private static readonly RoundAddress _at = new("e", 3, 7);

    [Fact]
    public void ARound_IsCompleteWhenEveryBlockHasReported()
    {
        var round = Open(isGossip: false, 4, 0);

        round.Add(Report(4));
        Assert.False(round.IsComplete);
        Assert.Equal([0], round.Missing.Select(order => order.Block));
        round.Add(Report(0));

        Assert.True(round.IsComplete);
        Assert.Equal([0, 4], round.Results.Select(result => result.Block));
    }

    [Fact]
    public void OfABlock_TheFirstReportIsTaken_AndOfOtherAttemptsNone()
    {
        var round = Open(isGossip: false, 0, 1);
        var first = Report(0);

        round.Add(first);
        round.Add(Report(0));
        round.Add(Report(1) with { At = _at with { Attempt = 6 } });

        Assert.Same(first, Assert.Single(round.Results));
        Assert.False(round.IsComplete);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public void AFailedNode_EndsAGossipRoundAtOnce(bool isGossip, bool isComplete)
    {
        var round = Open(isGossip, 0, 1);

        round.Add(Report(1) with { Failures = [new(_at, 5, 0, null, 0, 0, [], new(FailureKind.Dropped, "away"))] });

        Assert.Equal(isComplete, round.IsComplete);
    }

    private static OpenRound Open(bool isGossip, params int[] blocks)
    {
        var message = isGossip ? null : new BroadcastMessage(3, new(WireBuffer.Of([1])), null, 0);
        return new(_at, message, [.. blocks.Select(block => new BlockRequest(_at, block, [], null, false, 1, []))], 0);
    }

    private static BlockResult Report(int block) => new(_at, block, null, [], []);
}
