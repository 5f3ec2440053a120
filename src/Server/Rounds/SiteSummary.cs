namespace Starling.Server.Rounds;

/// <summary>What a run directory says about the external clients of a run.</summary>
internal static class SiteSummary
{
    private const int MaxNamedClients = 10;

    /// <summary>Returns a sentence on skipped rounds, and one on clients that the last evaluation lacks, where these apply.</summary>
    public static IEnumerable<string> ListNotes(IReadOnlyList<Commit> commits)
    {
        var skipped = commits.Count(commit => commit is { Participants: [], Dropped.Count: > 0, Unsummed: null or [] });
        if (skipped > 0)
            yield return $"{skipped} of {commits.Count} rounds had no participants, because too few of the selected clients replied.";
        if (commits is [.., { Evaluations: { } last }] && Array.FindAll(last, result => result.Failure is not null) is [_, ..] missing)
        {
            var names = string.Join(", ", missing.Take(MaxNamedClients).Select(result => $"client {result.Client}"));
            yield return $"The last evaluation lacks {missing.Length} of {last.Length} clients, including {names}.";
        }
    }

    /// <summary>Returns the columns of clients.csv with each client's last evaluation, or none if no client has evaluated.</summary>
    public static IEnumerable<ClientColumn> ListColumns(CommittedRun run)
    {
        if (!run.Commits.Exists(commit => commit.Evaluations is not null))
            yield break;
        var history = new SiteHistory();
        run.Commits.ForEach(history.Add);
        var sites = run.Experiment.Sites;
        var names = sites.ListJoined().ToDictionary(client => client, client => sites.FindSite(client)?.Name);
        yield return new("evaluated_round", client => history.Find(client).EvaluatedRound);
        yield return new("evaluated_samples", client => history.Find(client).Evaluation?.Samples);
        var metrics = names.Keys.Order().SelectMany(FindMetrics).Select(metric => metric.Name).Distinct();
        foreach (var name in metrics.Where(run.SiteMeans.HasColumn))
            yield return new($"test_{SiteMeans.EncodeName(name)}", client => Array.Find(FindMetrics(client), m => m.Name == name)?.Value);

        // This is the only cell that may contain a comma, so it is the last.
        yield return new("name", names.GetValueOrDefault);

        SiteMean[] FindMetrics(int client) => history.Find(client).Evaluation?.Metrics ?? [];
    }
}
