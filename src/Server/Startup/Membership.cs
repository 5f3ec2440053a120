using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Connections.Security;
using Orleans.Statistics;

namespace Starling.Server.Startup;

internal static class Membership
{
    // Interval of IAmAlive updates in the membership table. A joining silo still contacts one that has missed two updates, and may declare
    // it dead.
    private static readonly TimeSpan _sign = TimeSpan.FromSeconds(5);
    private const int MissedSigns = 2;

    // Interval of probes between silos. After three failed probes a silo is declared dead and its blocks restart elsewhere, as is one from
    // which nothing has come for three times the longest wait.
    private static readonly TimeSpan _probe = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan _maxProbe = TimeSpan.FromSeconds(3);

    // A silo that cannot reach any other waits for them, instead of declaring them dead. The table keeps dead silos for longer, so that one
    // that waited finds out that it was declared dead meanwhile.
    private static readonly TimeSpan _maxJoin = TimeSpan.FromDays(7);
    private static readonly TimeSpan _remembered = TimeSpan.FromDays(8);

    private const int TableTimeoutSeconds = 5;
    private const string ServiceName = "starling";

    /// <summary>Makes a silo part of the cluster that the options name, or one by itself.</summary>
    public static ISiloBuilder Join(this ISiloBuilder silo, ServerOptions options, ServerIdentity identity)
    {
        if (options.Cluster is not { } member)
            return silo.Alone(options.HasDashboard);
        silo.Join(member, options.ConnectionString!).AddMonitor().AddInboundGate();
        silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(new BuildGuard(options.ConnectionString!));
        silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, JoinWatch>();
        silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, LeaveCluster>();
        return identity.Certificate is { } certificate ? silo.UseTls(certificate, tls => Encrypt(tls, identity)) : silo;
    }

    // What it would tell others of its load is of no use either.
    private static ISiloBuilder Alone(this ISiloBuilder silo, bool hasDashboard)
    {
        if (!hasDashboard)
            silo.Services.AddSingleton<IEnvironmentStatisticsProvider, NoLoad>();
        silo.Services.AddKeyedSingleton<TimeProvider>(TimeProviderNames.Membership, new SlowClock());
        NoListener.ReplaceListeners(silo.Services);

        // The port only tells this silo's address from those of earlier processes.
        return silo.UseLocalhostClustering(siloPort: 1 + (Environment.ProcessId % IPEndPoint.MaxPort), gatewayPort: 0)
            .Configure<DeploymentLoadPublisherOptions>(load => load.DeploymentLoadPublisherRefreshTime = TimeSpan.FromMinutes(1));
    }

    // Mutual TLS: only silos call silos and gateways.
    private static void Encrypt(TlsOptions tls, ServerIdentity identity)
    {
        tls.RemoteCertificateMode = RemoteCertificateMode.RequireCertificate;
        tls.ClientCertificateMode = RemoteCertificateMode.RequireCertificate;
        tls.RemoteCertificateValidation = (shown, with, _) => identity.Accepts(shown, with);
        tls.OnAuthenticateAsClient = (_, call) => call.TargetHost = ServiceName;
    }

    private static ISiloBuilder Join(this ISiloBuilder silo, ClusterPlace member, string database) => silo
        .UseAdoNetClustering(table => (table.Invariant, table.ConnectionString) = ("Npgsql", ForMembership(database)))
        .ConfigureEndpoints(member.Address, member.SiloPort, member.GatewayPort)
        .Configure<ClusterOptions>(cluster => (cluster.ClusterId, cluster.ServiceId) = (member.Name, ServiceName))
        .Configure<SiloOptions>(options => options.SiloName = BuildGuard.NameSilo(member))
        .Configure<ClusterMembershipOptions>(members =>
        {
            members.MaxJoinAttemptTime = _maxJoin;
            members.DefunctSiloMinimumRetention = _remembered;
            members.DefunctSiloExpiration = _remembered;
            members.IAmAliveTablePublishTimeout = _sign;
            members.NumMissedTableIAmAliveLimit = MissedSigns;
            members.ProbeTimeout = _probe;
            members.MaxProbeTimeout = _maxProbe;
            members.NumMissedProbesLimit = PeerHealth.MissedProbes;
        });

    // A different connection string has its own pool, so the table never waits for the queries of experiments. No cancellation request
    // follows a timeout, because it would wait for the same unreachable server.
    private static string ForMembership(string database) => new NpgsqlConnectionStringBuilder(database)
    {
        MinPoolSize = 0,
        MaxPoolSize = ConnectionPool.MembershipSize,
        Timeout = TableTimeoutSeconds,
        CommandTimeout = TableTimeoutSeconds,
        CancellationTimeout = -1,
    }.ConnectionString;

    private static ISiloBuilder AddMonitor(this ISiloBuilder silo) => silo.ConfigureServices(services => services
        .AddSingleton<SiloExit>()
        .AddSingleton<IFatalErrorHandler>(provider => provider.GetRequiredService<SiloExit>())
        .AddHostedService<ClusterMonitor>());

    private static void AddInboundGate(this ISiloBuilder silo)
    {
        var gate = new InboundGate();
        silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(gate);
        silo.Configure<SiloConnectionOptions>(options => options.ConfigureSiloInboundConnection(inbound => inbound.Use(gate.Guard)));
    }
}

/// <summary>
/// Lets a silo stop within seconds while the database is away. Orleans tries every change of a silo's status for as long as a silo may take
/// to join.
/// </summary>
internal sealed class LeaveCluster(IOptions<ClusterMembershipOptions> members, IHostApplicationLifetime lifetime)
    : ILifecycleParticipant<ISiloLifecycle>
{
    private static readonly TimeSpan _patience = TimeSpan.FromSeconds(1);

    public void Participate(ISiloLifecycle observer) =>
        lifetime.ApplicationStopping.Register(() => members.Value.MaxJoinAttemptTime = _patience);
}

/// <summary>Logs once if other silos of the cluster do not respond while this one joins, and again when it has joined.</summary>
internal sealed class JoinWatch(
    IClusterMembershipService members, ILocalSiloDetails self, JoinState join, TimeProvider time, ILogger<JoinWatch> log)
    : ILifecycleParticipant<ISiloLifecycle>
{
    // Live silos answer at once.
    private static readonly TimeSpan _patience = TimeSpan.FromSeconds(4);
    private ITimer? _timer;
    private volatile bool _isAwaited;

    public void Participate(ISiloLifecycle observer)
    {
        observer.Subscribe(nameof(JoinWatch), ServiceLifecycleStage.AfterRuntimeGrainServices, Begin, End);
        observer.Subscribe(nameof(JoinWatch), ServiceLifecycleStage.Active, Joined);
    }

    private Task Begin(CancellationToken cancellation)
    {
        _timer = time.CreateTimer(_ => Say(), null, _patience, Timeout.InfiniteTimeSpan);
        return Task.CompletedTask;
    }

    private void Say()
    {
        var others = members.CurrentSnapshot.Members.Values
            .Where(member => member.Status == SiloStatus.Active && !member.SiloAddress.Equals(self.SiloAddress))
            .Select(member => $"{member.SiloAddress.Endpoint}");
        _isAwaited = true;
        log.SilosAwaited(string.Join(", ", others.Order()));
    }

    private Task Joined(CancellationToken cancellation)
    {
        if (_isAwaited)
            log.Joined();
        return End(cancellation);
    }

    private Task End(CancellationToken cancellation)
    {
        _timer?.Dispose();
        join.End();
        return Task.CompletedTask;
    }
}

/// <summary>
/// Whether a silo is still joining its cluster. Until it has joined, errors of Orleans about unreachable silos are not logged, since they
/// would repeat; <see cref="JoinWatch"/> logs one instead.
/// </summary>
/// <param name="isJoining">Whether there is a cluster to join.</param>
internal sealed class JoinState(bool isJoining)
{
    private volatile bool _isJoining = isJoining;

    public bool IsJoining => _isJoining;

    /// <summary>The silo has joined, or has given up.</summary>
    public void End() => _isJoining = false;
}
