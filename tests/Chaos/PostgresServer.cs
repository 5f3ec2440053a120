using Npgsql;

namespace Starling.Chaos;

/// <summary>A PostgreSQL of the system's package, on a directory and a port of its own.</summary>
public sealed class PostgresServer : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly int _port = FreePort.Next();
    private readonly string _addresses;
    private readonly string _patience;
    private readonly string _fsync;
    private int _databases;

    /// <param name="address">Where it listens besides 127.0.0.1, for servers in network namespaces; or null.</param>
    /// <param name="isDurable">Whether commits wait for the disk, as they do by default.</param>
    public PostgresServer(string? address = null, bool isDurable = false)
    {
        _fsync = isDurable ? "on" : "off";
        _addresses = address is null ? "127.0.0.1" : $"127.0.0.1,{address}";
        // Where a network is cut, silos find out soon. Elsewhere a busy machine may answer late, as Npgsql's own limits allow.
        _patience = address is null ? "" : ";Timeout=3;Command Timeout=5";
        // It refuses to be root, so its files belong to the package's user.
        if (Environment.UserName == "root")
            Run("chown", "postgres", _folder.Path);
        RunAsUser("initdb", "-D", Data, "-A", "trust", "-U", "starling", "--no-sync");
        if (address is not null)
            File.AppendAllText(Path.Combine(Data, "pg_hba.conf"), "host all all samenet trust\n");
        Start();
    }

    /// <summary>The package's programs, or null where it is not installed.</summary>
    public static string? Programs { get; } = Directory.Exists("/usr/lib/postgresql")
        ? Directory.EnumerateDirectories("/usr/lib/postgresql").Order().Select(version => Path.Combine(version, "bin")).LastOrDefault(Directory.Exists)
        : null;

    public string ConnectionString => $"Host=127.0.0.1;Port={_port};Username=starling;Database=postgres{_patience}";

    /// <summary>The directory with its log and, in data, its files.</summary>
    public string Folder => _folder.Path;

    private string Data => Path.Combine(_folder.Path, "data");

    public void Start() => RunAsUser(
        "pg_ctl", "-D", Data, "-w", "-l", Path.Combine(_folder.Path, "log"),
        "-o", $"-c listen_addresses={_addresses} -p {_port} -c unix_socket_directories={_folder.Path} -c fsync={_fsync}", "start");

    /// <summary>Makes an empty database and says how to connect to it.</summary>
    public string NewDatabase()
    {
        var name = $"test{Interlocked.Increment(ref _databases)}";
        using var source = NpgsqlDataSource.Create(ConnectionString);
        using var command = source.CreateCommand($"CREATE DATABASE {name}");
        command.ExecuteNonQuery();
        return ConnectionString.Replace("Database=postgres", $"Database={name}", StringComparison.Ordinal);
    }

    /// <summary>Ends it at once, as a lost power does.</summary>
    public void Stop()
    {
        NpgsqlConnection.ClearAllPools();
        RunAsUser("pg_ctl", "-D", Data, "-m", "immediate", "-w", "stop");
    }

    /// <summary>Writes a backup of a database to a file, while it is in use. Which silos are alive is no part of it.</summary>
    public string Dump(string connection)
    {
        var file = Path.Combine(_folder.Path, "backup");
        RunAsUser(
            "pg_dump", "-h", "127.0.0.1", "-p", $"{_port}", "-U", "starling", "-F", "custom",
            "--exclude-table-data=starling_silo", "--exclude-table-data=starling_cluster", "-f", file, NameOf(connection));
        return file;
    }

    /// <summary>Runs a file of SQL in the first database.</summary>
    public void Load(string file) =>
        Run(Path.Combine(Programs!, "psql"), "-h", "127.0.0.1", "-p", $"{_port}", "-U", "starling", "-d", "postgres", "-f", file);

    /// <summary>Fills an empty database from a backup.</summary>
    public void Restore(string file, string connection) =>
        RunAsUser("pg_restore", "-h", "127.0.0.1", "-p", $"{_port}", "-U", "starling", "-d", NameOf(connection), "--exit-on-error", file);

    public void Dispose()
    {
        Stop();
        _folder.Dispose();
    }

    private static string NameOf(string connection) => new NpgsqlConnectionStringBuilder(connection).Database!;

    private static void RunAsUser(string program, params string[] arguments)
    {
        var path = Path.Combine(Programs!, program);
        if (Environment.UserName == "root")
            Run("runuser", ["-u", "postgres", "--", path, .. arguments]);
        else
            Run(path, arguments);
    }

    private static void Run(string program, params string[] arguments)
    {
        // Its output stays where it is: the server would keep a pipe open.
        var (code, _, _) = TestProcess.Run(new("/bin/sh", ["-c", "exec \"$0\" \"$@\" >/dev/null 2>&1", program, .. arguments]) { WorkingDirectory = "/" });
        if (code != 0)
            throw new InvalidOperationException($"{program} {string.Join(' ', arguments)} ended with {code}");
    }
}
