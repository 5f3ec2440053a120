namespace Starling.Server.Api;

/// <summary>Explains why external clients are not connected to a waiting experiment, and what to do about it.</summary>
internal sealed class MissingSites(ExperimentStore store, IGrainFactory grains)
{
    // A status is polled several times a second, so its cost must be bounded.
    private const int MaxClients = 64;
    private const int MaxExperiments = 16;
    private const int MaxObstacles = 10;

    /// <summary>Returns whole sentences.</summary>
    public async Task<List<string>> Explain(ExperimentInfo info)
    {
        var count = info.Submission.ExternalClients;
        var obstacles = new SiteRecords(store.Records, info.Id).ListObstacles();
        List<string> reasons = [.. obstacles.Take(MaxObstacles).Select(entry => entry.Value.Describe(entry.Key))];
        var clients = Enumerable.Range(Math.Max(0, info.Submission.Clients - count), Math.Min(count, MaxClients));
        var missing = new SortedSet<int>(clients.Except(obstacles.Keys));
        missing.ExceptWith(await FindConnected(info.Id, missing));
        foreach (var other in store.Active().Where(id => id != info.Id).Take(MaxExperiments))
        {
            var records = new SiteRecords(store.Records, other);
            int[] busy = [.. (await FindConnected(other, missing)).Where(client => IsSameSite(info, client, records)).Order()];
            if (busy.Length > 0)
                reasons.Add($"Busy with {other}: {Waiting.Names(busy)}; wait for that experiment, or cancel it.");
            missing.ExceptWith(busy);
        }

        var names = string.Join(", ", missing.Take(MaxObstacles).Select(info.Submission.FindSiteName).OfType<string>());
        var tokens = names == "" ? "" : $", and that federation.sites has the right token names ({names})";
        if (missing.Count > 0)
            reasons.Add($"Check that `starling join` runs at {Waiting.Names([.. missing])}{tokens}.");
        return reasons;
    }

    private static bool IsSameSite(ExperimentInfo info, int client, SiteRecords other) =>
        info.Submission.FindSiteName(client) is not { } name || other.FindSite(client)?.Name == name;

    private async Task<HashSet<int>> FindConnected(string id, SortedSet<int> clients)
    {
        int[] joined = clients.Count == 0 ? [] : [.. new SiteRecords(store.Records, id).ListJoined().Where(clients.Contains)];
        if (joined.Length == 0 || store.SubmissionOrPlaceholder(id) is not { ExternalClients: > 0 } submission)
            return [];
        return await grains.FindConnected(id, joined, Runs.Keys.Configuration.IsDecentralised(submission.Resolved));
    }
}
