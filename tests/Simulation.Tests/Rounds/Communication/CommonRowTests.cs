using Starling.Rounds.Communication;

namespace Starling.Simulation.Tests.Rounds.Communication;

public sealed class CommonRowTests
{
    // A node gives an absent neighbour's weight to itself, so the rows then differ.
    [Theory]
    [InlineData("complete", 6, true)]
    [InlineData("complete", 5, false)]
    [InlineData("ring", 6, false)]
    [InlineData("star", 6, false)]
    public void OnlyEqualRows_ShareAnInbox(string graph, int present, bool expected)
    {
        var setup = ExperimentSetup.Load(Digits.Of("dfedsam", $"topology={{ kind: {graph} }}"));

        var plan = GossipPlan.ForPhases(setup, round: 1, [.. Enumerable.Range(0, present)]);

        Assert.Equal(expected, plan.Waves[0].FindCommonRow() is not null);
    }
}
