using Starling.Training.Evaluation;

namespace Starling.Server.Rounds;

/// <summary>What a run directory says about the external clients of a run.</summary>
internal static class SiteSummary
{
    private const int MaxNamedClients = 10;

    /// <summary>Returns a finding for each way in which the result lacks a client, or mixes different data of one.</summary>
    public static IEnumerable<RunFinding> ListFindings(CommittedRun run) =>
    [
        .. RunFinding.CreateAll(Severities.Warning, Topics.MissedUpdates, DescribeMissed(run)),
        .. RunFinding.CreateAll(Severities.Warning, "sites", ListNotes(run)),
    ];

    private static IEnumerable<string> ListNotes(CommittedRun run)
    {
        if (!run.Experiment.Setup.HasExternalClients)
            return DescribeGaps(run.Commits);
        var records = run.Experiment.Sites;
        var obstacles = records.ListObstacles().Select(entry => entry.Value.Describe(entry.Key));
        var changes = records.ListJoined().SelectMany(client => DescribeData(client, records.FindSite(client)));
        return
        [
            .. DescribeGaps(run.Commits), .. PartialEvaluations.ListNotes(run), .. DescribeUncounted(run), .. records.ListStatisticsNotes(),
            .. obstacles.Take(MaxNamedClients), .. changes.Take(MaxNamedClients),
        ];
    }

    /// <summary>Returns the manifest's entry for each client that has joined.</summary>
    public static List<ManifestSite> ListSites(CommittedRun run)
    {
        var records = run.Experiment.Sites;
        var evaluated = run.Commits.Where(commit => RoundEvaluation.IsKept(run.Experiment.Setup.Experiment, commit.Record))
            .Select(commit => (commit.Record.Round, Results: (commit.Evaluations ?? []).ToDictionary(result => result.Client))).ToArray();
        List<ManifestSite> sites = [];
        foreach (var client in records.ListJoined())
        {
            if (records.FindSite(client)?.ListData() is not { } data)
                continue;
            var testSets = ListTestSets(data, evaluated.Select(one => (one.Round, one.Results.GetValueOrDefault(client)?.Samples ?? 0)));
            var metrics = evaluated.LastOrDefault().Results?.GetValueOrDefault(client)?.Metrics ?? [];
            sites.Add(new(client, data, testSets, metrics.ToDictionary(metric => metric.Name, metric => metric.Value)));
        }

        return sites;
    }

    /// <summary>Returns the aggregated and the missed updates of each external client that was selected.</summary>
    public static List<ManifestSiteUpdates> CountUpdates(CommittedRun run)
    {
        var setup = run.Experiment.Setup;
        var aggregated = run.Commits.SelectMany(commit => commit.Participants).CountBy(client => client).ToDictionary();
        var dropped = run.Commits.SelectMany(commit => commit.Dropped).CountBy(one => one.Client).ToDictionary();

        // An asynchronous schedule records its own losses. Those in simulated time follow from the experiment, and not from the sites.
        var times = setup.Time is { IsReal: true, TakesAll: false } ? run.Engine.Schedule?.Times : null;
        List<ManifestSiteUpdates> sites = [];
        for (var client = setup.SimulatedClients; client < setup.Clients; client++)
        {
            var site = new ManifestSiteUpdates(client, aggregated.GetValueOrDefault(client), dropped.GetValueOrDefault(client));
            if (times?[client] is { } time)
            {
                // The run may end while it still waits for the site's first update.
                var isAwaited = site.Aggregated == 0 && time.Work > 0;
                site = site with { Missed = Math.Max(time.Lost, isAwaited ? 1 : 0) };
            }

            if (site.Aggregated + site.Missed > 0)
                sites.Add(site);
        }

        return sites;
    }

    /// <summary>Returns the columns of clients.csv with each client's last evaluation, or none if no client has evaluated.</summary>
    public static IEnumerable<ClientColumn> ListColumns(CommittedRun run)
    {
        if (!run.Commits.Any(commit => commit.Evaluations is not null))
            yield break;
        var history = new SiteHistory();
        foreach (var commit in run.Commits)
            history.Add(commit);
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

    private static IEnumerable<string> DescribeMissed(CommittedRun run)
    {
        if (!run.Experiment.Setup.HasExternalClients)
            yield break;
        var sites = CountUpdates(run).Where(site => site.Missed > 0).OrderByDescending(site => site.Missed).ToArray();
        if (sites.Length == 0)
            yield break;
        var counts = sites.Take(MaxNamedClients).Select(site => $"client {site.Client} ({site.Missed} of {site.Missed + site.Aggregated})");
        var others = sites.Length > MaxNamedClients ? $", and {sites.Length - MaxNamedClients} more" : "";
        yield return $"External clients missed rounds for which they were selected: {string.Join(", ", counts)}{others}.";
    }

    private static IEnumerable<string> DescribeGaps(CommitLog commits)
    {
        var skipped = commits.Count(commit => commit is { Record.Participants: 0, Dropped.Count: > 0, Unsummed: null or [] });
        if (skipped > 0)
            yield return $"{skipped} of {commits.Count} rounds had no participants, because too few of the selected clients replied.";
        if (commits is [.., { Evaluations: { } last }] && Array.FindAll(last, result => result.Failure is not null) is [_, ..] missing)
        {
            var names = string.Join(", ", missing.Take(MaxNamedClients).Select(result => $"client {result.Client}"));
            yield return $"The last evaluation lacks {missing.Length} of {last.Length} clients, including {names}.";
        }
    }

    private static IEnumerable<string> DescribeUncounted(CommittedRun run)
    {
        if (run.Experiment.Setup.SiteMetrics is null || !run.IsOver)
            yield break;
        var results = run.Commits[^1].Evaluations ?? [];
        if (results.Length == 0)
            yield return "evaluation.metrics: no client evaluated the last round; start the clients with --test-data.";
        int[] small = [.. results.Where(result => result.Samples is > 0 and < PooledMetrics.MinSamples).Select(result => result.Client)];
        if (small.Length > 0)
            yield return $"evaluation.metrics omits {Waiting.Names(small)}, with fewer than {PooledMetrics.MinSamples} test samples.";
    }

    private static IEnumerable<string> DescribeData(int client, JoinedSite? site)
    {
        if (site?.ColumnNote is { } note)
            yield return note;
        var data = site?.ListData() ?? [];
        foreach (var (before, after) in data.Zip(data.Skip(1)))
        {
            if (SiteChanges.Describe(before, after) is { } change)
                yield return $"Client {client} changed {change} in round {after.FirstRound}.";
        }
    }

    private static List<ManifestTestSet> ListTestSets(ManifestSiteData[] data, IEnumerable<(int Round, int Samples)> evaluations)
    {
        List<ManifestTestSet> sets = [];
        foreach (var (round, samples) in evaluations)
        {
            var hash = samples == 0 ? null : Array.FindLast(data, entry => entry.FirstRound <= round)?.TestHash;
            var last = sets.LastOrDefault();
            if (samples != (last?.Samples ?? 0) || hash != last?.Hash)
                sets.Add(new(round, samples, hash));
        }

        return sets;
    }
}
