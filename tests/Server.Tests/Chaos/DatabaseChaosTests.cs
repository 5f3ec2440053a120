using Xunit.Abstractions;

namespace Starling.Server.Tests.Chaos;

[Long]
public sealed class DatabaseChaosTests(ITestOutputHelper output) : ChaosTest(output)
{
    [PostgresFact]
    public Task AServerOnPostgres_IsKilledAtEightMoments() => AssertSame(new() { Experiments = Experiments, Kills = 8, Seed = 2, IsOnPostgres = true });

    [Exhaustive]
    [PostgresFact]
    public Task AServerOnPostgres_IsKilledAtTwentyMoments() => AssertSame(new() { Experiments = Experiments, Kills = 20, Seed = 2, IsOnPostgres = true });

    [PostgresFact]
    public Task ADatabase_IsRestarted_AndABackupRunsToTheEndToo() =>
        AssertSame(new() { Experiments = LongExperiments, DatabaseStops = 2, WithBackup = true, Pauses = 1, Seed = 3, IsOnPostgres = true });

    [PostgresFact]
    public Task ClientsFromOutside_OutliveTheirServer() =>
        AssertSame(new() { Experiments = SixExperiments.Of(rounds: 60), Kills = 4, Seed = 6, IsOnPostgres = true, WithClients = true });
}
