namespace Starling.Server.Api;

/// <summary>Tells what each external client of an experiment has done. Thread-safe.</summary>
internal sealed class SiteDirectory(ExperimentStore store, IGrainFactory grains)
{
    private const int MaxListed = 4096;
    private const int MaxCached = 16;

    // The dashboard polls, and all clients fetch the final model at once, so each commit is read only once.
    private readonly ConcurrentDictionary<(string Id, bool IsActive), SiteHistory> _histories = [];

    /// <summary>Lists the first 4,096 external clients.</summary>
    /// <exception cref="ApiProblem">There is no such experiment.</exception>
    public Task<SiteView[]> List(string id) => Task.Run(async () =>
    {
        var submission = store.Submission(ExperimentId.Require(id)) ?? throw ApiProblem.ForUnknownExperiment(id);
        var count = submission.ExternalClients;
        if (count == 0)
            return [];
        int[] clients = [.. Enumerable.Range(Math.Max(0, submission.Clients - count), Math.Min(count, MaxListed))];
        var records = new SiteRecords(store.Records, id);
        var isActive = store.Status(id).IsActive;
        var areNodes = Runs.Keys.Configuration.IsDecentralised(submission.Resolved);
        var present = isActive
            ? await grains.FindConnected(id, records.ListJoined(), areNodes)
            : [.. clients.Except(records.ListUnfinished())];
        var presence = isActive ? "connected" : "finished";
        var obstacles = records.ListObstacles();
        return clients.Zip(ReadEvents(id, isActive, clients))
            .Select(site => Describe(site.First, site.Second, records, present.Contains(site.First) ? presence : "disconnected"))
            .Select(site => AddObstacle(site, obstacles.GetValueOrDefault(site.Client)))
            .Select(site => site with { Name = site.Name ?? submission.FindSiteName(site.Client) }).ToArray();
    });

    /// <summary>Returns the latest events of some clients in the committed rounds.</summary>
    public SiteEvents[] ReadEvents(string id, bool isActive, params int[] clients)
    {
        if (_histories.Count > MaxCached)
            _histories.Clear();

        // The rounds of an active experiment may be rolled back, so its history is not reused after its end.
        var history = _histories.GetOrAdd((id, isActive), _ => new());
        lock (history)
        {
            while (RecoverableRecord.Read(isActive, () => store.Commit(id, history.Round + 1)) is { } commit)
                history.Add(commit);
            return Array.ConvertAll(clients, history.Find);
        }
    }

    private static SiteView AddObstacle(SiteView site, SiteObstacle? obstacle) => obstacle is null || site.Connection == "connected"
        ? site
        : site with
        {
            Name = obstacle.Name,
            Connection = obstacle.HasDeclined ? "declined" : site.Connection,
            LastError = new((site.LastRound ?? 0) + 1, obstacle.Message),
        };

    private static SiteView Describe(int client, SiteEvents events, SiteRecords records, string connection)
    {
        var site = records.FindSite(client);
        if (site is null && events.LastRound is null)
            connection = "never_joined";
        var error = new[] { events.Error, site is null ? null : records.FindError(client) }.MaxBy(one => one?.Round ?? 0);
        var evaluation = events is { Evaluation: { } result, EvaluatedRound: { } round }
            ? new SiteEvaluationView(round, result.Samples, result.Metrics)
            : null;
        return new(client, site?.Name, connection, site?.Samples, events.LastRound, error, evaluation);
    }
}

/// <summary>An external client of an experiment.</summary>
/// <param name="Client">Its id.</param>
/// <param name="Name">The name of its token, or null.</param>
/// <param name="Connection">connected, disconnected, declined, never_joined or finished.</param>
/// <param name="Samples">The number of its training samples, or null.</param>
/// <param name="LastRound">The last committed round with its update, or null.</param>
/// <param name="LastError">Its last error, or null.</param>
/// <param name="Evaluation">Its last valid evaluation, or null.</param>
internal sealed record SiteView(
    int Client, string? Name, string Connection, int? Samples, int? LastRound, SiteError? LastError, SiteEvaluationView? Evaluation);

/// <summary>The metrics of the model after a round, on the test samples of one external client.</summary>
internal sealed record SiteEvaluationView(int Round, int Samples, SiteMean[] Metrics);
