using Xunit;

namespace Starling.Server.Tests.Assignments;

/// <summary>Rounds on a simulated clock: ten clients take 10 ms each, and a state takes 160 ms to move.</summary>
public sealed class StatePlacementTests
{
    private const int Clients = 10;
    private const double ClientSeconds = 0.01, MoveSeconds = 0.16;
    private readonly BlockDivider _divider = new("here", keepsRanges: true);
    private readonly string?[] _holders = new string?[Clients];
    private int _moves;

    [Fact]
    public void NoisySpeeds_DoNotMoveLargeStatesBackAndForth()
    {
        var random = new Random(132);

        for (var round = 0; round < 500; round++)
            RunRound(["here", "lent"], _ => 0.5 + random.NextDouble());

        Assert.InRange(_moves, 0, 2);
        Assert.InRange(_holders.Count(silo => silo == "lent"), 4, 6);
    }

    [Theory]
    [InlineData("here", "slow")]
    [InlineData("here", "fast", "slow")]
    public void ASlowSilo_IsGivenUp(params string[] silos)
    {
        RunRound(silos, _ => 1);
        Assert.Contains("slow", _holders);

        for (var round = 0; round < 30; round++)
            RunRound(silos, silo => silo == "slow" ? 30 : 1);

        Assert.DoesNotContain("slow", _holders);
    }

    [Fact]
    public void TheStatesOfASiloThatHasLeft_GoToTheOthers()
    {
        RunRound(["here", "lent"], _ => 1);

        RunRound(["here"], _ => 1);

        Assert.All(_holders, silo => Assert.Equal("here", silo));
    }

    private void RunRound(string[] silos, Func<string, double> drawSlowdown)
    {
        var moveSeconds = Array.ConvertAll(_holders, holder => holder is null ? 0 : MoveSeconds);
        var plan = _divider.Divide([.. Enumerable.Repeat(Work.From(1), Clients)], silos, moveSeconds);
        foreach (var branches in plan.GroupBy(branch => branch.Silo))
        {
            int[] clients = [.. branches.SelectMany(branch => Enumerable.Range(branch.First, branch.Count)).Where(client => client < Clients)];
            _moves += clients.Count(client => _holders[client] is { } holder && holder != branches.Key);
            Array.ForEach(clients, client => _holders[client] = branches.Key);
            var seconds = clients.Length * ClientSeconds * drawSlowdown(branches.Key);
            _divider.Paces[branches.Key].Measured(new(clients.Length, 1), threads: 1, seconds, secondsPerMessage: 0.002);
        }
    }
}
