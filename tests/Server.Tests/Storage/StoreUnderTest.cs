using Npgsql;

namespace Starling.Server.Tests.Storage;

/// <summary>An empty store: of files, in PostgreSQL, or there with every value in pieces.</summary>
internal sealed class StoreUnderTest : IDisposable
{
    private readonly TempFolder? _folder;
    private readonly NpgsqlDataSource? _source;

    public StoreUnderTest(string kind)
    {
        if (kind == "files")
        {
            _folder = new();
            Rows = new FileRecordStore(_folder.Path);
            return;
        }

        _source = NpgsqlDataSource.Create(SharedPostgres.NewDatabase());
        PostgresSchema.Migrate(_source);
        Rows = kind == "pieces" ? new PostgresRecordStore(_source, most: 0, piece: 30_000) : new PostgresRecordStore(_source);
    }

    public IRecordStore Rows { get; }

    /// <summary>Changes one byte of a stored row.</summary>
    public void Damage(RecordKey key)
    {
        if (_folder is not null)
        {
            var file = new DirectoryInfo(_folder.Path).EnumerateFiles($"{key.Round:D9}.row", SearchOption.AllDirectories).Single();
            var bytes = File.ReadAllBytes(file.FullName);
            bytes[^1] ^= 1;
            File.WriteAllBytes(file.FullName, bytes);
            return;
        }

        using var command = _source!.CreateCommand(
            "UPDATE starling_row SET content = set_byte(content, length(content) - 1, get_byte(content, length(content) - 1) # 1)");
        command.ExecuteNonQuery();
    }

    public void Dispose()
    {
        _source?.Dispose();
        _folder?.Dispose();
    }
}
