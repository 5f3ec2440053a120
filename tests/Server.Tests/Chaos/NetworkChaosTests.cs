using Xunit.Abstractions;

namespace Starling.Server.Tests.Chaos;

[Long]
public sealed class NetworkChaosTests(ITestOutputHelper output) : ChaosTest(output)
{
    [NetworkFact]
    public Task AServer_IsCutFromItsDatabase() =>
        AssertSame(new() { Experiments = LongExperiments, NetworkCuts = 3, Seed = 5, IsOnPostgres = true });

    // The seed is one of short outages, early in the experiments, and a cut that is long enough for one silo to declare the other dead.
    [NetworkFact]
    public Task TwoSilos_AreKilled_AndCutFromEachOther() => AssertSame(
        new() { Experiments = Experiments, Silos = 2, Kills = 3, NetworkCuts = 1, Seed = 4835, IsOnPostgres = true });

    // The seed cuts the link between two silos, early in the experiment. This also pins the metrics by which Orleans reports its probes.
    [NetworkFact]
    public Task ThreeSilos_CarryOnDuringAPartition() => AssertSame(
        new() { Experiments = [Experiments[3]], Silos = 3, Partitions = 1, Seed = 196, IsOnPostgres = true });
}
