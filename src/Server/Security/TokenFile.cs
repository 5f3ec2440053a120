using System.Text.Json.Nodes;

namespace Starling.Server.Security;

/// <summary>The file DATA/tokens.json. Several processes may read and change it.</summary>
internal sealed class TokenFile(string directory) : ITokenList
{
    private static readonly JsonSerializerOptions _json = new()
    {
        WriteIndented = true,
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.SnakeCaseLower) },
    };

    private readonly string _path = Path.Combine(directory, "tokens.json");
    private (DateTime Written, long Length, IReadOnlyList<TokenRecord> Records) _known = (default, -1, []);

    public bool IsNew => !File.Exists(_path);

    /// <summary>The tokens in the file; read again only if it has changed.</summary>
    /// <exception cref="StarlingException">It is damaged.</exception>
    public IReadOnlyList<TokenRecord> Read()
    {
        var file = new FileInfo(_path);
        if (!file.Exists)
            return [];
        var known = _known;
        if (known.Written == file.LastWriteTimeUtc && known.Length == file.Length)
            return known.Records;
        var records = Parse().Known;
        _known = (file.LastWriteTimeUtc, file.Length, records);
        return records;
    }

    public void Add(TokenRecord record) => Change(records =>
    {
        records.Add(JsonSerializer.SerializeToNode(record, _json));
        return true;
    });

    public bool Remove(string id) => Change(records => records.RemoveAll(record => (string?)record?["id"] == id) > 0);

    // Serialised by the lock; true if there was something to change. What a newer version keeps of a token stays.
    private bool Change(Func<JsonArray, bool> change)
    {
        Directory.CreateDirectory(directory);
        using var turn = Turn();
        var records = IsNew ? [] : Parse().File;
        if (!change(records))
            return false;
        using var file = new AtomicFile(_path);
        JsonSerializer.Serialize(file.Stream, records, _json);
        PrivateFiles.Protect(file.Stream.SafeFileHandle);
        file.Commit();
        return true;
    }

    // A token whose role is of a newer version is none here.
    private (JsonArray File, IReadOnlyList<TokenRecord> Known) Parse()
    {
        try
        {
            var file = JsonNode.Parse(SharedFile.ReadAllText(_path)) as JsonArray
                ?? throw new JsonException("The content is not a JSON array.");
            return (file, [
                .. file.Where(record => Enum.TryParse<Role>((string?)record?["role"], ignoreCase: true, out _))
                    .Select(record => record.Deserialize<TokenRecord>(_json)!),
            ]);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw new StarlingException(
                $"{_path}: this is not a list of tokens: {e.Message} Restore the file from a backup, or remove it and create new tokens "
                + "with `starling token create`.", e);
        }
    }

    private FileStream Turn()
    {
        try
        {
            return new FileStream(_path + ".lock", FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException e)
        {
            throw new StarlingException($"{_path} is being changed by another process; try again.", e);
        }
    }
}
