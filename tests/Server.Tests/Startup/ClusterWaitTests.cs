using Starling.Server.Tests.Hostile;
using Xunit;

namespace Starling.Server.Tests.Startup;

/// <summary>What a server needs may start after it.</summary>
[Slow]
public sealed class ClusterWaitTests : IDisposable
{
    private const string Waits = "Waiting for other silos of the cluster";
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [PostgresFact]
    public async Task AServerWhoseDatabaseIsAway_WaitsForIt_AndSaysSoOnce()
    {
        using var own = new PostgresServer();
        var (database, log) = (own.NewDatabase(), new RejectionLog());
        own.Stop();

        await DatabaseStart.PrepareAsync(database, new HastyTime(after: 3, own.Start), log, CancellationToken.None);

        Assert.Equal(["Waiting for the database", "The database is available"], log.Lines.Select(line => line.Split(',')[0]));
    }

    [PostgresTheory]
    [InlineData("Database=nowhere", "does not exist")]
    [InlineData("Hots=127.0.0.1", "not a valid connection string")]
    public async Task ADatabaseThatRefuses_IsBadInputAtOnce(string more, string reason)
    {
        var refused = await Assert.ThrowsAsync<InputException>(() => DatabaseStart.PrepareAsync(
            $"{SharedPostgres.NewDatabase()};{more};Password=not-to-be-told", TimeProvider.System, new RejectionLog(), CancellationToken.None));

        Assert.Contains(reason, refused.Message);
        Assert.DoesNotContain("not-to-be-told", refused.Message);
    }

    [Long]
    [PostgresFact]
    public async Task ASiloThatTheOthersDoNotAnswer_WaitsForThem_AndSaysSoOnce()
    {
        using var authority = new TestAuthority(Path.Combine(_folder.Path, "authority"));
        var database = SharedPostgres.NewDatabase();
        using var first = Silo(0, database, authority);
        using var second = Silo(1, database, authority);
        first.Start();
        await Wait.Until(() => Log(0).Contains("gRPC: "), "the first silo is ready");
        first.Signal("STOP");
        second.Start();
        await Wait.Until(() => Log(1).Contains(Waits), "the second silo says that it waits");
        Assert.DoesNotContain("gRPC: ", Log(1));

        first.Signal("CONT");

        await Wait.Until(() => Log(1).Contains("gRPC: "), "the second silo is ready");
        await Wait.Until(() => Log(1).Contains("has joined the cluster"), "the second silo says that it has joined");
        Assert.Equal(2, Log(1).Split(Waits).Length);
    }

    [Long]
    [PostgresFact]
    public async Task ASiloThatWaitsForOthers_IsInterruptedInAWord()
    {
        using var authority = new TestAuthority(Path.Combine(_folder.Path, "authority"));
        var database = SharedPostgres.NewDatabase();
        using var first = Silo(0, database, authority);
        using var second = Silo(1, database, authority);
        first.Start();
        await Wait.Until(() => Log(0).Contains("gRPC: "), "the first silo is ready");
        first.Signal("STOP");
        second.Start();
        await Wait.Until(() => Log(1).Contains(Waits), "the second silo says that it waits");

        second.Signal("TERM");

        await Wait.Until(() => !second.IsAlive, "the second silo has ended", seconds: 20);
        Assert.EndsWith("error: Interrupted.", Log(1).TrimEnd());
    }

    [Long]
    [PostgresFact]
    public async Task ASiloWithACertificateOfAnotherAuthority_IsKeptOut()
    {
        using var authority = new TestAuthority(Path.Combine(_folder.Path, "authority"));
        using var other = new TestAuthority(Path.Combine(_folder.Path, "other"));
        var database = SharedPostgres.NewDatabase();
        using var first = Silo(0, database, authority);
        using var second = Silo(1, database, other);
        first.Start();
        await Wait.Until(() => Log(0).Contains("gRPC: "), "the first silo is ready");

        second.Start();

        // The first silo declares the second dead, which may happen before or after that says that it waits.
        await Wait.Until(() => !second.IsAlive, "the second silo has ended", seconds: 120);
        var lines = Log(1).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.InRange(lines.Length, 1, 2);
        Assert.All(lines, line => Assert.Contains("all use the same certificate or --cluster-authority", line));
        Assert.Contains("declared dead while it joined", Log(1));
        Assert.True(first.IsAlive);
    }

    [Long]
    [PostgresTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task ASiloWhoseDatabaseIsAway_StopsWithinSeconds(bool isInCluster)
    {
        using var authority = new TestAuthority(Path.Combine(_folder.Path, "authority"));
        using var own = new PostgresServer();
        var database = own.NewDatabase();
        using var silo = Silo(0, database, isInCluster ? authority : null);
        silo.Start();
        await Wait.Until(() => Log(0).Contains("gRPC: "), "the silo is ready");

        own.Stop();
        silo.Signal("TERM");

        await Wait.Until(() => !silo.IsAlive, "the silo has ended", seconds: 20);
        own.Start();
    }

    private SiloProcess Silo(int number, string database, TestAuthority? authority) =>
        new(number, Path.Combine(_folder.Path, $"silo{number}"), LogOf(number), database, authority, SiloPlace.Here);

    private string LogOf(int number) => Path.Combine(_folder.Path, $"silo{number}.log");

    private string Log(int number) => File.Exists(LogOf(number)) ? File.ReadAllText(LogOf(number)) : "";

    /// <summary>Waits for nothing, and does something when it is to wait for the nth time.</summary>
    private sealed class HastyTime(int after, Action what) : TimeProvider
    {
        private int _waits;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (++_waits == after)
                what();
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
