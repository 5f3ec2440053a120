namespace Starling.Simulation.Tests.Rounds.Checkpoints;

public sealed class CommitPolicyTests
{
    [Theory]
    [InlineData(29, 1, 1e8, false)]
    [InlineData(31, 1, 1e8, true)]
    [InlineData(200, 20, 1e10, false)]
    [InlineData(220, 20, 1e10, true)]
    public void ACommitIsDue_WhenItIsCheap_OrBeforeFourMinutesAreAtRisk(int uncommitted, int round, double bytes, bool isDue) =>
        Assert.Equal(isDue, new CommitPolicy().IsDue(TimeSpan.FromSeconds(uncommitted), TimeSpan.FromSeconds(round), (long)bytes, records: 1));

    [Theory]
    [InlineData(19, 2, false)]
    [InlineData(21, 2, true)]
    [InlineData(240, 100, true)]
    public void ASlowCommit_DelaysTheNextOne(int uncommitted, int lastWrite, bool isDue) =>
        Assert.Equal(isDue, new CommitPolicy().IsDue(TimeSpan.FromSeconds(uncommitted), TimeSpan.Zero, 1, 1, TimeSpan.FromSeconds(lastWrite)));

    [Theory]
    [InlineData("fedspeed", 0, "Deferred")]
    [InlineData("fedspeed", 1, "Waiting")]
    [InlineData("fedavg", 0, "Trailing")]
    public void OnlyLargeStatesOfSimulatedClients_AreDeferred(string algorithm, int external, string mode)
    {
        var experiment = Digits.Of(algorithm, "model={ kind: mlp, hidden: [900, 900] }", $"data.external_clients={external}");

        Assert.Equal(mode, new CommitPolicy().ChooseMode(ExperimentSetup.Load(experiment)).ToString());
    }

    [Theory]
    [InlineData("fedspeed", 16, 830, "Deferred")]
    [InlineData("fedspeed", 64, 16, "Trailing")]
    [InlineData("dfedsam", 64, 16, "Deferred")]
    [InlineData("dfedsam", 16, 16, "Waiting")]
    public void SmallStates_AreDeferredIfTheirWritesAreCostly(string algorithm, int clients, int hidden, string mode)
    {
        var experiment = Digits.Of(
            algorithm, $"model={{ kind: mlp, hidden: [{hidden}] }}", $"data.clients={clients}", "data.partition={ kind: iid }",
            "participation={ kind: full }");

        Assert.Equal(mode, new CommitPolicy().ChooseMode(ExperimentSetup.Load(experiment)).ToString());
    }
}
