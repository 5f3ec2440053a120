namespace Starling.Server.Tests.Storage;

/// <summary>The PostgreSQL server of all tests that do not stop it. It starts on first use.</summary>
internal static class SharedPostgres
{
    private static readonly Lazy<PostgresServer> _server = new(Start);

    /// <summary>Creates an empty database and returns its connection string.</summary>
    public static string NewDatabase() => _server.Value.NewDatabase();

    private static PostgresServer Start()
    {
        var server = new PostgresServer();
        AtExit.Run("kill -QUIT \"$(head -n 1 \"$1/data/postmaster.pid\")\"; sleep 1; rm -rf \"$1\"", server.Folder);
        return server;
    }
}
