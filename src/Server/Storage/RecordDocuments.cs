namespace Starling.Server.Storage;

/// <summary>Records that are JSON documents.</summary>
internal static class RecordDocuments
{
    // The test loss of a round may be infinite.
    private static readonly JsonSerializerOptions _json = new() { NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals };

    public static byte[] Encode<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value, _json);

    /// <summary>Reads a document, or returns null if there is none.</summary>
    /// <exception cref="StorageException">The record is damaged.</exception>
    /// <exception cref="NewerVersionException">A newer version wrote the record.</exception>
    public static T? ReadDocument<T>(this IRecordStore records, RecordKey key)
        where T : class
    {
        if (records.Read(key) is not { } record)
            return null;
        try
        {
            return DocumentVersion.IsNewer(record.Bytes, key.Table == Table.Submission ? Submission.NewestVersion : 1)
                ? throw new NewerVersionException(key)
                : JsonSerializer.Deserialize<T>(record.Bytes, _json);
        }
        catch (JsonException e)
        {
            throw new StorageException(key, e.Message);
        }
        finally
        {
            record.Recycle();
        }
    }

    /// <summary>Reads a document on which no result depends, so that one that cannot be read counts as missing.</summary>
    public static T? TryReadDocument<T>(this IRecordStore records, RecordKey key)
        where T : class
    {
        try
        {
            return records.ReadDocument<T>(key);
        }
        catch (Exception e) when (e is StorageException or NewerVersionException)
        {
            return null;
        }
    }
}
