namespace Starling.Runs.Studies.Comparisons;

/// <summary>
/// Checks that the same external clients trained the runs of two arms, on the same samples. Runs without
/// <see cref="Manifest.SiteUpdates"/> are not checked, so that their stored verdicts still verify.
/// </summary>
internal static class SiteTraining
{
    private const int MaxListed = 10;

    /// <summary>Returns what prevents a verdict on two arms, or null.</summary>
    /// <param name="other">An obstacle that has nothing to do with the sites' training, or null.</param>
    /// <param name="runs">The runs of one arm.</param>
    /// <param name="baselines">The baseline's runs with the same seeds, in the same order.</param>
    public static Obstacle? AddObstacle(Obstacle? other, IReadOnlyList<ScoredRun> runs, IReadOnlyList<ScoredRun> baselines)
    {
        RunPair[] pairs = [.. runs.Zip(baselines, (run, baseline) => new RunPair(run, baseline))];
        var own = FindAbsentSites(pairs) ?? FindChangedSamples(pairs);
        if (own is null)
            return other;
        if (other is null)
            return own with { ShowsDifference = true };
        return own with { Explanation = $"{own.Explanation}. Also, {other.Explanation}" };
    }

    /// <summary>Returns a note with the missed updates of each arm, if any site has missed one.</summary>
    public static IEnumerable<string> DescribeMissedUpdates(ScoredSetting comparison)
    {
        var runs = comparison.Arms.SelectMany(comparison.RunsOf);
        if (runs.SelectMany(ListUpdates).All(site => site.Missed == 0))
            yield break;
        var counts = comparison.Arms.Select(arm => DescribeArm(arm.Name, comparison.RunsOf(arm)));
        yield return $"Sites missed updates for which they were selected, which can change the results: {string.Join("; ", counts)}.";
    }

    private static string DescribeArm(string name, IReadOnlyList<ScoredRun> runs)
    {
        if (runs.All(run => run.Manifest.SiteUpdates is null))
            return $"none recorded for {name}";
        ManifestSiteUpdates[] sites = [.. runs.SelectMany(ListUpdates)];
        var missed = sites.Sum(site => (long)site.Missed);
        var requested = missed + sites.Sum(site => (long)site.Aggregated);
        var count = $"{NumberFormat.Count(missed)} of {NumberFormat.Count(requested)} for {name}";
        var clients = sites.Where(site => site.Missed > 0).Select(site => site.Client);
        return missed == 0 ? count : $"{count}, by {NameSites(clients, runs)}";
    }

    private static Obstacle? FindAbsentSites(RunPair[] pairs)
    {
        var gaps = pairs.SelectMany(pair => new[] { pair, pair.Swap() })
            .Select(pair => (pair.Run, Clients: pair.ListAbsentSites()))
            .Where(gap => gap.Clients.Length > 0)
            .ToArray();
        if (gaps.Length == 0)
            return null;
        var sites = NameSites(gaps.SelectMany(gap => gap.Clients), ListRuns(pairs));
        var seeds = NameSeeds(gaps.Select(gap => gap.Run.Seed));
        var remedy = DescribeRepetition([.. gaps.Select(gap => gap.Run)]);
        return new("different sites", $"{sites} trained only one of them with {seeds}. Connect all sites, and {remedy}");
    }

    private static string DescribeRepetition(ScoredRun[] runs)
    {
        const string StartOver = "repeat the study with a new --out";
        if (runs.Length > MaxListed)
            return StartOver;
        var names = string.Join(' ', runs.Select(run => Path.GetFileName(run.Folder)));
        return $"{StartOver}. To repeat only the affected runs, delete the run directories {names}, and run the study again";
    }

    private static Obstacle? FindChangedSamples(RunPair[] pairs)
    {
        var changed = Array.FindAll(pairs, pair => pair.ListChangedSites().Any());
        if (changed.Length == 0)
            return null;
        var sites = NameSites(changed.SelectMany(pair => pair.ListChangedSites()), ListRuns(changed));
        var seeds = NameSeeds(changed.Select(pair => pair.Run.Seed));
        return new(
            "different site data",
            $"{sites} trained them on different samples with {seeds}. Keep the sites' files unchanged, and repeat the study with a "
            + "new --out");
    }

    private static IEnumerable<ManifestSiteUpdates> ListUpdates(ScoredRun run) => run.Manifest.SiteUpdates ?? [];

    private static IEnumerable<ScoredRun> ListRuns(RunPair[] pairs) => pairs.SelectMany(pair => new[] { pair.Run, pair.Other });

    private static string NameSites(IEnumerable<int> clients, IEnumerable<ScoredRun> runs)
    {
        var names = runs.SelectMany(run => run.Manifest.Sites ?? []).ToLookup(site => site.Client, site => site.Data[^1].Name);
        return ListItems("client", [.. clients.Distinct().Order().Select(NameSite)]);

        string NameSite(int client) => names[client].FirstOrDefault() is { } name ? $"{client} ({name})" : $"{client}";
    }

    /// <summary>Names the first few seeds, as in "seeds 1, 2".</summary>
    public static string NameSeeds(IEnumerable<ulong> seeds) => ListItems("seed", [.. seeds.Distinct().Select(seed => $"{seed}")]);

    private static string ListItems(string noun, string[] items)
    {
        var plural = items.Length == 1 ? "" : "s";
        return $"{noun}{plural} {TextLayout.ShortenList(items, MaxListed)}";
    }

    /// <summary>Two runs with the same seed.</summary>
    private sealed record RunPair(ScoredRun Run, ScoredRun Other)
    {
        public RunPair Swap() => new(Other, Run);

        /// <summary>Returns the sites that trained <see cref="Other"/>, and missed every update of <see cref="Run"/>.</summary>
        public int[] ListAbsentSites() =>
            [.. ListUpdates(Run).Where(site => site.Aggregated == 0).Select(site => site.Client).Intersect(ListTrainers(Other))];

        /// <summary>Returns the sites that trained both runs, but not on the same samples.</summary>
        public IEnumerable<int> ListChangedSites()
        {
            // Keys such as data.columns and data.missing change the samples that a site reads from the same file.
            if (Configuration.Differ("data", Run.Keys, Other.Keys))
                return [];
            var trainers = ListTrainers(Run).Intersect(ListTrainers(Other)).ToHashSet();
            return from site in Run.Manifest.Sites ?? []
                   join other in Other.Manifest.Sites ?? [] on site.Client equals other.Client
                   where trainers.Contains(site.Client) && (HasOtherSamples(site, other) || HasOtherSamples(other, site))
                   select site.Client;
        }

        private static IEnumerable<int> ListTrainers(ScoredRun run) =>
            ListUpdates(run).Where(site => site.Aggregated > 0).Select(site => site.Client);

        private static bool HasOtherSamples(ManifestSite site, ManifestSite other) => site.Data.Any(own =>
            other.Data.All(data => data.Samples != own.Samples || ManifestSite.ShowsChange(data.TrainHash, own.TrainHash)));
    }
}
