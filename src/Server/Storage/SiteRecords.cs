using Starling.Experiments.Setup.Data;

namespace Starling.Server.Storage;

/// <summary>The records of an experiment's external clients. The round of each key is a client's id.</summary>
internal sealed class SiteRecords(IRecordStore records, string id)
{
    // The owners of the records. Those of evaluators and unfinished clients are empty, so that one query lists them.
    private const int Joined = 0, Evaluators = 1, Errors = 2, Columns = 3, Statistics = 4, Obstacles = 5, Unfinished = 6;

    /// <summary>Records that a client is ready. This replaces what it said on an earlier stream.</summary>
    public void AddSite(int client, JoinedSite site, bool evaluates)
    {
        records.Write(new(id, Table.Site, Joined, client), JsonSerializer.SerializeToUtf8Bytes(site));
        records.Delete(new(id, Table.Site, Obstacles, client));
        records.Write(new(id, Table.Site, Unfinished, client), []);
        if (evaluates)
            records.Write(new(id, Table.Site, Evaluators, client), []);
        else
            records.Delete(new(id, Table.Site, Evaluators, client));
    }

    /// <summary>Records that a client has been sent the end of the run.</summary>
    public void MarkFinished(int client) => records.Delete(new(id, Table.Site, Unfinished, client));

    public IReadOnlyList<int> ListUnfinished() => records.Rounds(id, Table.Site, Unfinished);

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

    /// <summary>Records why a client does not take part, until it is ready again.</summary>
    public void SetObstacle(int client, SiteObstacle obstacle) =>
        records.Write(new(id, Table.Site, Obstacles, client), JsonSerializer.SerializeToUtf8Bytes(obstacle));

    public Dictionary<int, SiteObstacle> ListObstacles() => records.Rounds(id, Table.Site, Obstacles)
        .Select(client => (Client: client, Obstacle: Read<SiteObstacle>(Obstacles, client)))
        .Where(entry => entry.Obstacle is not null).ToDictionary(entry => entry.Client, entry => entry.Obstacle!);

    /// <summary>Stores the merged statistics, unless some are stored already.</summary>
    public void AddStatistics(MergedStatistics statistics)
    {
        var key = new RecordKey(id, Table.Site, Statistics);
        records.Add(key, JsonSerializer.SerializeToUtf8Bytes(statistics));
        records.Flush([key]);
    }

    /// <exception cref="StorageException">The record is damaged, or rounds were trained with values that are lost.</exception>
    public MergedStatistics? FindStatistics()
    {
        var key = new RecordKey(id, Table.Site, Statistics);
        var hasTrained = records.Rounds(id, Table.Commit).Count > 0;
        return records.ReadDocument<MergedStatistics>(key)
            ?? (hasTrained ? throw new StorageException(key, "the statistics of the sites are missing") : null);
    }

    /// <summary>Returns the notes on the merged statistics, if the experiment has any.</summary>
    public string[] ListStatisticsNotes() => Read<MergedStatistics>(Statistics, 0)?.Notes ?? [];

    /// <summary>Returns the findings on single sites' statistics. Other sites must not receive them.</summary>
    public RunFinding[] ListStatisticsFindings() => Read<MergedStatistics>(Statistics, 0)?.Findings ?? [];

    private T? Read<T>(int owner, int client)
        where T : class => records.TryReadDocument<T>(new(id, Table.Site, owner, client));
}

/// <summary>An external client that has joined an experiment.</summary>
/// <param name="Name">The name of its token, or null.</param>
/// <param name="Samples">The number of its training samples.</param>
/// <param name="GetsModel">Whether it may download the final model.</param>
internal sealed record JoinedSite(string? Name, int Samples, bool GetsModel)
{
    /// <summary>What it has joined with, oldest first. Stored records may lack it.</summary>
    public ManifestSiteData[]? Data { get; init; }

    /// <summary>A sentence that says that its columns have other names, or null.</summary>
    public string? ColumnNote { get; init; }

    /// <summary>Returns <see cref="Data"/>, or the name and the number of samples if only those are stored.</summary>
    public ManifestSiteData[] ListData() => Data ?? [new(1, Name, Samples, null, null)];
}

/// <summary>Why an external client does not take part.</summary>
/// <param name="Name">The name of its token, or null.</param>
/// <param name="HasDeclined">Whether the client has decided so. Otherwise the server has rejected it.</param>
/// <param name="Message">The reason and the remedy. It quotes no data.</param>
internal sealed record SiteObstacle(string? Name, bool HasDeclined, string Message)
{
    public string Describe(int client) =>
        $"Client {client}{(Name is null ? "" : $" ({Name})")} {(HasDeclined ? "declined" : "was rejected")}. {Message}";
}

/// <summary>The statistics of all sites together.</summary>
/// <param name="Notes">A sentence for each contribution that they lack.</param>
internal sealed record MergedStatistics(SampleStatistics Values, string[] Notes)
{
    /// <summary>What the comparison of the sites found. Stored records may lack it.</summary>
    public RunFinding[]? Findings { get; init; }
}

/// <summary>Why an external client's update or evaluation did not count in a round.</summary>
internal sealed record SiteError(int Round, string Message);

/// <summary>The hashes of a client's column names, sorted and in file order.</summary>
internal sealed record SiteColumns(int Client, string Names, string Order);
