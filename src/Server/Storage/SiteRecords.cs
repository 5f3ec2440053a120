namespace Starling.Server.Storage;

/// <summary>The records of an experiment's external clients. The round of each key is a client's id.</summary>
internal sealed class SiteRecords(IRecordStore records, string id)
{
    // The owners of the records. Those of evaluators are empty, so that one query lists them.
    private const int Joined = 0, Evaluators = 1, Errors = 2, Columns = 3;

    /// <summary>Records that a client is ready. This replaces what it said on an earlier stream.</summary>
    public void AddSite(int client, JoinedSite site, bool evaluates)
    {
        records.Write(new(id, Table.Site, Joined, client), JsonSerializer.SerializeToUtf8Bytes(site));
        if (evaluates)
            records.Write(new(id, Table.Site, Evaluators, client), []);
        else
            records.Delete(new(id, Table.Site, Evaluators, client));
    }

    public IReadOnlyList<int> ListJoined() => records.Rounds(id, Table.Site, Joined);

    public IReadOnlyList<int> ListEvaluators() => records.Rounds(id, Table.Site, Evaluators);

    public JoinedSite? FindSite(int client) => Read<JoinedSite>(Joined, client);

    /// <summary>Records a client's last error. Commits lack those of a round that is still being retried.</summary>
    public void SetError(int client, SiteError error) =>
        records.Write(new(id, Table.Site, Errors, client), JsonSerializer.SerializeToUtf8Bytes(error));

    public SiteError? FindError(int client) => Read<SiteError>(Errors, client);

    /// <summary>Records a client's columns unless some are recorded already, and returns the recorded ones.</summary>
    public SiteColumns AddColumns(SiteColumns columns)
    {
        records.Add(new(id, Table.Site, Columns), JsonSerializer.SerializeToUtf8Bytes(columns));
        return Read<SiteColumns>(Columns, 0) ?? columns;
    }

    // No result depends on these records, so one that cannot be read counts as missing.
    private T? Read<T>(int owner, int client)
        where T : class
    {
        try
        {
            var record = records.Read(new(id, Table.Site, owner, client));
            return record is null || DocumentVersion.IsNewer(record.Bytes) ? null : JsonSerializer.Deserialize<T>(record.Bytes);
        }
        catch (Exception e) when (e is StorageException or NewerVersionException or JsonException)
        {
            return null;
        }
    }
}

/// <summary>An external client that has joined an experiment.</summary>
/// <param name="Name">The name of its token, or null.</param>
/// <param name="Samples">The number of its training samples.</param>
/// <param name="GetsModel">Whether it may download the final model.</param>
internal sealed record JoinedSite(string? Name, int Samples, bool GetsModel);

/// <summary>Why an external client's update or evaluation did not count in a round.</summary>
internal sealed record SiteError(int Round, string Message);

/// <summary>The hashes of a client's column names, sorted and in file order.</summary>
internal sealed record SiteColumns(int Client, string Names, string Order);
