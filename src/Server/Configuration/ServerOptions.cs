namespace Starling.Server.Startup;

/// <summary>The configuration of a <see cref="StarlingServer"/>.</summary>
public sealed record ServerOptions
{
    /// <summary>The data directory. It is created if it does not exist.</summary>
    public required string Data { get; init; }

    /// <summary>
    /// The connection string or <c>postgresql://</c> URL of the database that stores experiments, or null to store them as files in
    /// <see cref="Data"/>. It is never logged.
    /// </summary>
    public string? Database { get; init; }

    internal string? ConnectionString => Database is null ? null : DatabaseUrl.ToConnectionString(Database);

    /// <summary>Lets a test replace services of the silo, such as its storage.</summary>
    internal Action<IServiceCollection>? ReplaceServices { get; init; }

    /// <summary>
    /// The cluster settings of this server, or null for a standalone server. Silos (Orleans server processes) discover each other through
    /// <see cref="Database"/>.
    /// </summary>
    public ClusterPlace? Cluster { get; init; }

    /// <summary>
    /// The directory of tokens.json, which several servers may share. If null, tokens are stored in <see cref="Database"/> or, without a
    /// database, in <see cref="Data"/>.
    /// </summary>
    public string? TokenFolder { get; init; }

    /// <summary>
    /// The algorithms, models and other components that experiments can use. It must be the same on all servers of a cluster. The default
    /// is the built-in catalogue.
    /// </summary>
    public Catalogue Catalogue { get; init; } = Catalogue.BuiltIn;

    /// <summary>The URL of the gRPC endpoint. Port 0 selects a free port.</summary>
    public Uri GrpcUrl { get; init; } = new("http://127.0.0.1:5080");

    /// <summary>The URL of the HTTP/JSON endpoint. Port 0 selects a free port.</summary>
    public Uri HttpUrl { get; init; } = new("http://127.0.0.1:5081");

    /// <summary>Additional values of the HTTP Host header that the server accepts.</summary>
    public IReadOnlyList<string> Hosts { get; init; } = [];

    /// <summary>Whether the server may accept connections from other machines, or from other silos, without TLS.</summary>
    public bool IsInsecure { get; init; }

    /// <summary>The certificate for TLS, or null.</summary>
    public CertificateFiles? Certificate { get; init; }

    /// <summary>The devices to train on: auto, cpu, or a list such as cuda:0,cuda:1.</summary>
    public string Devices { get; init; } = "auto";

    /// <summary>Whether gRPC server reflection is enabled for callers with any valid token.</summary>
    public bool HasReflection { get; init; }

    /// <summary>Whether the Orleans dashboard is served to administrators, at <c>/dashboard</c> under <see cref="HttpUrl"/>.</summary>
    public bool HasDashboard { get; init; }

    /// <summary>
    /// Whether every simulated client runs as its own Orleans grain. By default, the clients of a synchronous round are batched into one
    /// assignment per silo, which is faster. The results are bit-identical. Set it on every server of a cluster.
    /// </summary>
    public bool UsesClientGrains { get; init; }

    /// <summary>Maximum number of files attached to an experiment.</summary>
    public int MaxAttachments { get; init; } = 64;

    /// <summary>Maximum total size of the attached files, in bytes.</summary>
    public long MaxAttachmentBytes { get; init; } = 1L << 30;

    /// <summary>Maximum size of a JSON submission, in bytes. Such a submission is held in memory.</summary>
    public long MaxJsonBytes { get; init; } = 64L << 20;

    /// <summary>Maximum number of open connections.</summary>
    public int MaxConnections { get; init; } = 4000;

    /// <summary>Whether the log is written as JSON.</summary>
    public bool LogsJson { get; init; }

    /// <summary>
    /// Receives the log. The default, null, writes it to standard error. The server disposes of the provider only if its cluster declares
    /// it dead. It then also ends your program's process, with exit code 5.
    /// </summary>
    public ILoggerProvider? LogProvider { get; init; }

    /// <summary>Minimum level of log messages.</summary>
    public LogLevel LogLevel { get; init; } = LogLevel.Information;

    /// <summary>Opens the server's token store.</summary>
    /// <param name="time">The clock that determines whether a token has expired.</param>
    /// <exception cref="InputException">
    /// The database cannot be used, or a database is configured but <see cref="Data"/> still contains a tokens.json.
    /// </exception>
    public Tokens Tokens(TimeProvider time)
    {
        if (TokenFolder is not null || ConnectionString is not { } database)
            return new(Path.GetFullPath(TokenFolder ?? Data), time);
        if (!new TokenFile(Data).IsNew)
        {
            throw new InputException(
                $"{Data}: this directory contains a tokens.json, but tokens are stored in the database: pass --tokens {Data} to keep using "
                + "the file, or move it elsewhere and create tokens with `starling token create`.");
        }

        DatabaseStart.Prepare(database);
        return new(new TokenTable(database, time), time);
    }
}

/// <summary>The files of a certificate.</summary>
/// <param name="Path">The certificate file, in PEM or PKCS #12 (.pfx) format.</param>
/// <param name="Key">The PEM file with the private key, or null if <paramref name="Path"/> contains the key.</param>
/// <param name="Password">The password of the key or the .pfx file, or null if it is not encrypted.</param>
public sealed record CertificateFiles(string Path, string? Key, string? Password);

/// <summary>A server's place in a cluster.</summary>
/// <param name="Name">The cluster's name: servers of the same one on the same database find each other.</param>
/// <param name="Address">The address by which the other silos reach this one.</param>
/// <param name="SiloPort">Port of the traffic between silos, 1 to 65535.</param>
/// <param name="GatewayPort">Port of clients of the cluster's grains, 1 to 65535.</param>
/// <param name="Authority">
/// File with the certificate, PEM or DER, of the authority that issues the silos' certificates; null: all silos have the same certificate.
/// </param>
public sealed record ClusterPlace(string Name, IPAddress Address, int SiloPort, int GatewayPort, string? Authority = null);
