using System.Globalization;
using Npgsql;
using Starling.Chaos;

namespace Starling.Bench;

/// <summary>
/// Reads Linux's count of the bytes that a process has passed to write calls (wchar). It includes files that were deleted before they
/// reached the disk, and child processes that have ended. Network traffic uses send calls, which are not counted.
/// </summary>
internal static class WrittenBytes
{
    private const string Counter = "wchar:";

    public static long OfProcess(int id)
    {
        var line = File.ReadLines($"/proc/{id}/io").First(text => text.StartsWith(Counter, StringComparison.Ordinal));
        return long.Parse(line.AsSpan(Counter.Length), CultureInfo.InvariantCulture);
    }

    /// <summary>Counts all processes of a database, after a checkpoint has written its buffers.</summary>
    public static long OfDatabase(PostgresServer postgres)
    {
        using var source = NpgsqlDataSource.Create($"{postgres.ConnectionString};Command Timeout=600");
        using (var checkpoint = source.CreateCommand("CHECKPOINT"))
            checkpoint.ExecuteNonQuery();
        var parent = int.Parse(File.ReadLines(Path.Combine(postgres.Folder, "data", "postmaster.pid")).First(), CultureInfo.InvariantCulture);
        using var processes = source.CreateCommand("SELECT array_agg(pid) FROM pg_stat_activity");
        for (var attempt = 0; attempt < 10; attempt++)
        {
            try
            {
                var ended = OfProcess(parent);
                var running = ((int[])processes.ExecuteScalar()!).Sum(OfProcess);
                if (OfProcess(parent) == ended)
                    return ended + running;
            }
            catch (IOException)
            {
                // A backend has just ended, and its count moves to the parent.
            }
        }

        throw new StarlingException("The I/O counters of PostgreSQL's processes in /proc cannot be read.");
    }
}
