using Xunit;
using Xunit.Abstractions;

namespace Starling.Server.Tests.Chaos;

[Long]
public sealed class ChaosTests(ITestOutputHelper output) : ChaosTest(output)
{
    [Fact]
    public Task AServerOnFiles_IsKilledAtEightMoments() => AssertSame(new() { Experiments = Experiments, Kills = 8, Seed = 1 });

    [Exhaustive]
    [Fact]
    public Task AServerOnFiles_IsKilledAtTwentyMoments() => AssertSame(new() { Experiments = Experiments, Kills = 20, Seed = 1 });

    [Fact]
    public Task ExperimentsThatReadClientStates_SurviveKills() =>
        AssertSame(new() { Experiments = StateReadingExperiments.Of(rounds: 60), Kills = 5, Seed = 7 });

    // A round changes 17 MB of states.
    [Fact]
    public async Task AnExperimentWithDeferredCommits_SurvivesKills()
    {
        var large = SixExperiments.Of(rounds: 120)[2].Replace("[16]", "[900, 900]")
            .Replace("steps: 3, batch_size: 16, learning_rate: 0.05", "steps: 1, batch_size: 4, learning_rate: 0.001") + "\nevaluation: { every: 0 }";

        Assert.Equal(CommitMode.Deferred, new CommitPolicy().ChooseMode(ExperimentSetup.Load(ExperimentFile.Parse(large, "test.yaml"))));
        await AssertSame(new() { Experiments = [large], Kills = 2, Seed = 1 });
    }

    [SmallDiskFact]
    public Task ADisk_IsFull() => AssertSame(new() { Experiments = LongExperiments, FullDisks = 3, Seed = 4 });
}
