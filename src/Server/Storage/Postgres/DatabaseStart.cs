using System.Data.Common;
using System.Net.Sockets;
using System.Security.Authentication;

namespace Starling.Server.Storage.Postgres;

/// <summary>Prepares a database before a server starts. Messages never show the connection string, which may hold a password.</summary>
internal static class DatabaseStart
{
    private static readonly TimeSpan _retry = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Creates missing tables. It waits, and logs why, while the database cannot be reached or a silo of another build is alive.
    /// </summary>
    /// <param name="cancellation">Gives up waiting.</param>
    /// <exception cref="InputException">The connection string is malformed, or the database refuses.</exception>
    public static async Task PrepareAsync(string connection, TimeProvider time, ILogger log, CancellationToken cancellation)
    {
        for (var isAwaited = false; ; isAwaited = true)
        {
            try
            {
                await WaitForOtherBuilds(connection, time, log, cancellation);
                await Task.Run(() => Migrate(connection), cancellation).WaitAsync(cancellation);
                if (isAwaited)
                    log.DatabaseIsThere();
                return;
            }
            catch (Exception e) when (IsAway(e))
            {
                if (!isAwaited)
                    log.DatabaseAwaited(DescribeFailure(e));
                await Task.Delay(_retry, time, cancellation);
            }
            catch (Exception e) when (e is DbException or TimeoutException)
            {
                throw Rejected(e);
            }
        }
    }

    /// <summary>Creates missing tables.</summary>
    /// <exception cref="InputException">The connection string is malformed, or the database cannot be used.</exception>
    public static void Prepare(string connection)
    {
        try
        {
            Migrate(connection);
        }
        catch (Exception e) when (e is DbException or TimeoutException or SocketException)
        {
            throw Rejected(e);
        }
    }

    private static async Task WaitForOtherBuilds(string connection, TimeProvider time, ILogger log, CancellationToken cancellation)
    {
        await using var source = Open(connection);
        string? reported = null;
        while (await Task.Run(() => SiloTable.FindOtherBuilds(source), cancellation).WaitAsync(cancellation) is { } silos)
        {
            if (silos != reported)
                log.OtherBuildsAwaited(silos, BuildIdentity.FullVersion);
            reported = silos;
            await Task.Delay(_retry, time, cancellation);
        }
    }

    private static void Migrate(string connection)
    {
        using var source = Open(connection);
        PostgresSchema.Migrate(source);
    }

    private static NpgsqlDataSource Open(string connection)
    {
        try
        {
            return NpgsqlDataSource.Create(connection);
        }
        catch (Exception e) when (e is ArgumentException or FormatException)
        {
            throw new InputException(
                "--database: this is not a valid connection string. Example: "
                + "Host=db.example;Database=starling;Username=starling;Password=...");
        }
    }

    // Not running or not resolvable yet, unlike a wrong password or a missing database.
    private static bool IsAway(Exception e) => e switch
    {
        _ when IsTlsFailure(e) => false,
        NpgsqlException { InnerException: AggregateException hosts } => hosts.InnerExceptions.Any(IsAway),

        // All hosts respond, but none is the primary yet. Npgsql has no error code for this.
        NpgsqlException { Message: "No suitable host was found." } => true,
        _ => e is DbException { IsTransient: true } or TimeoutException or SocketException,
    };

    private static bool IsTlsFailure(Exception e) =>
        e.InnerException is AuthenticationException or CryptographicException or FileNotFoundException or DirectoryNotFoundException;

    private static string DescribeFailure(Exception e)
    {
        if (e.InnerException is AggregateException hosts)
            return string.Join("; ", hosts.InnerExceptions.Select(DescribeFailure).Distinct());
        return IsTlsFailure(e) ? $"the TLS handshake failed: {e.GetBaseException().Message}" : e.Message;
    }

    private static InputException Rejected(Exception e)
    {
        var remedy = IsTlsFailure(e)
            ? "Check that sslrootcert (Root Certificate) is the file of the authority that issued the database's certificate."
            : "Check that it is running and that this user may create tables.";
        return new($"--database: the database cannot be used: {DescribeFailure(e).TrimEnd('.')}. {remedy}");
    }
}
