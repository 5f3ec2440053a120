using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;

namespace Starling.Server.Startup;

/// <summary>A running Starling server. It hosts a silo (an Orleans server), the gRPC services and the HTTP API in this process.</summary>
public sealed class StarlingServer : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly FileStream _lock;

    private StarlingServer(WebApplication app, FileStream taken, ServerOptions options)
    {
        (_app, _lock) = (app, taken);
        var addresses = app.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses;
        Uri[] bound = [.. addresses.Select(text => new Uri(text))];
        (GrpcUrl, HttpUrl) = (At(options.GrpcUrl, bound[0]), At(options.HttpUrl, bound[1]));
    }

    /// <summary>The URL of the gRPC endpoint.</summary>
    public Uri GrpcUrl { get; }

    /// <summary>The URL of the HTTP/JSON endpoint.</summary>
    public Uri HttpUrl { get; }

    /// <summary>The server's dependency injection container.</summary>
    public IServiceProvider Services => _app.Services;

    /// <summary>The devices and their training threads, as a text for the operator.</summary>
    internal string Devices => Services.GetRequiredService<DeviceTrainers>().DescribeDevices();

    internal OwnerToken Owner => Services.GetRequiredService<OwnerToken>();

    /// <summary>Starts a server and resumes its active experiments.</summary>
    /// <param name="options">The server's configuration.</param>
    /// <param name="cancellation">Cancels the startup.</param>
    /// <exception cref="InputException">The options are invalid or not allowed.</exception>
    public static async Task<StarlingServer> StartAsync(ServerOptions options, CancellationToken cancellation = default)
    {
        options = options with { Data = Path.GetFullPath(options.Data) };
        DeviceSetup.OfServer(options.Devices, options.Catalogue);
        if (options.Cluster is not null && options.Database is null)
            throw new InputException("--cluster: silos discover each other through a database; specify it with --database.");
        var identity = ServerIdentity.Load(options, TimeProvider.System.GetUtcNow());
        var missing = ListenRules.Check(options);
        await PrepareDatabase(options, cancellation);
        var tokens = options.Tokens(TimeProvider.System);
        var taken = Lock(options.Data);
        WebApplication? app = null;
        try
        {
            app = ServerParts.Build(options, identity, tokens);
            if (missing is not null)
                app.Logger.Insecure(missing);
            if (identity.UnknownIssuer is { } issuer)
                app.Logger.ChainIsCut(options.Certificate!.Path, issuer);
            await app.StartAsync(cancellation);
            if (app.Services.GetRequiredService<OwnerToken>().Failure is { } failure && tokens.All().Count == 0)
                app.Logger.OwnerTokenUnwritten(failure);
            return new(app, taken, options);
        }
        catch (Exception e)
        {
            app?.Logger.StartFailed(e);
            await End(app);
            taken.Dispose();
            if (e is OperationCanceledException)
                throw;
            throw Describe(e, options);
        }
    }

    /// <summary>
    /// Commits all finished rounds and stops the server. This takes seconds, plus the time to write large states. Its experiments resume
    /// the next time it starts.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        await FinishedRounds.CommitAll(Services.GetRequiredService<SiloResources>(), Services.GetRequiredService<IGrainFactory>());
        await _app.StopAsync();
        await Services.GetRequiredService<WriteGate>().Close();
        await _app.DisposeAsync();
        _lock.Dispose();
    }

    // Stop a started silo before disposing it, or it would use disposed services.
    private static async Task End(WebApplication? app)
    {
        if (app is null)
            return;
        try
        {
            await app.StopAsync();
        }
        catch (Exception e) when (e is AggregateException or OperationCanceledException or OrleansException
            or InvalidOperationException { Source: "Orleans.Runtime" })
        {
            // The failure to start is reported instead. Orleans refuses to stop a silo that still waits for others.
        }

        await app.Services.GetRequiredService<WriteGate>().Close();
        await app.DisposeAsync();
    }

    private static async Task PrepareDatabase(ServerOptions options, CancellationToken cancellation)
    {
        if (options.ConnectionString is not { } database)
            return;
        using var logs = LoggerFactory.Create(log => log.AddServerLog(options));
        await DatabaseStart.PrepareAsync(database, TimeProvider.System, logs.CreateLogger<StarlingServer>(), cancellation);
    }

    // Replaces port 0 by the bound port, and keeps the host name of the option.
    private static Uri At(Uri asked, Uri bound) => new UriBuilder(asked) { Port = bound.Port }.Uri;

    // Locks the data directory against a second server. The lock ends with the process.
    private static FileStream Lock(string directory)
    {
        try
        {
            Directory.CreateDirectory(directory);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new InputException($"{directory}: the data directory cannot be created: {e.Message} Choose another with --data.");
        }

        try
        {
            return new(Path.Combine(directory, "server.lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new InputException(
                $"{directory}: this data directory is in use by another server or is not writable; stop the other server, or choose "
                + "another directory with --data.");
        }
    }

    /// <summary>Turns a startup failure into a one-line error that states the problem, its location and the remedy.</summary>
    internal static StarlingException Describe(Exception failure, ServerOptions options)
    {
        var causes = new List<Exception>();
        for (var cause = failure; cause is not null; cause = cause.InnerException)
            causes.Add(cause);
        var port = causes.Find(cause => cause is AddressInUseException or SocketException
        {
            SocketErrorCode: SocketError.AddressAlreadyInUse or SocketError.AddressNotAvailable or SocketError.AccessDenied,
        });
        return failure switch
        {
            StarlingException known => known,
            OrleansConfigurationException => new InputException($"--cluster: {failure.Message}"),
            IOException when port is not null => new StarlingException(
                $"--urls: {failure.Message} Stop the other program, or choose another port.", failure),
            _ when options.Cluster is { } place && port is not null => new StarlingException(
                $"--silo-port, --gateway-port: cannot listen on ports {place.SiloPort} and {place.GatewayPort} of {place.Address}: "
                + $"{port.Message}. Choose other ports, or another address with --advertise.",
                failure),
            _ when port is not null => new StarlingException(
                $"--urls: cannot listen on {options.GrpcUrl} or {options.HttpUrl}: {port.Message}. Use an address of this machine and a "
                + "free port that you are allowed to use.",
                failure),
            _ => new StarlingException(
                $"The server could not start: {causes[^1].GetType().Name}: {causes[^1].Message.ReplaceLineEndings(" ").TrimEnd('.')}. "
                + "`--log-level debug` shows where it failed.",
                failure),
        };
    }
}
