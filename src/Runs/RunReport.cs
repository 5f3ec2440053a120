namespace Starling.Runs;

/// <summary>What a run leaves for people: curves.svg and report.html. All of it follows from the run's other files.</summary>
/// <param name="folder">The run directory.</param>
/// <param name="experiment">The experiment.</param>
/// <param name="manifest">What ran.</param>
/// <param name="records">Its rounds.</param>
/// <param name="views">What there is beside its curves.</param>
internal sealed class RunReport(
    RunFolder folder, Experiment experiment, Manifest manifest, IReadOnlyList<RoundRecord> records, RunViews views)
{
    private const int RequestedTiles = 4;

    /// <summary>Reads what a complete run has left.</summary>
    /// <exception cref="InputException">It is no complete run, or has no views.json.</exception>
    public static RunReport Read(string directory, Catalogue? catalogue = null)
    {
        var folder = new RunFolder(Path.GetFullPath(directory));
        var manifest = Manifest.ReadComplete(folder);
        var views = RunViews.Read(folder) ?? throw RunFolder.Lacking(folder.Views);
        var experiment = RunProgram.Read(folder, catalogue);
        var records = MetricsCsv.Read(folder.Metrics);
        if (ScrambledAccuracies.TryHide(folder, views, File.ReadAllText(folder.Experiment), () => records) is { } reduced)
        {
            views = reduced;
            manifest = manifest.WithFindings([ScrambledAccuracies.Finding, .. manifest.ListFindings()]);
        }

        return new(folder, experiment, manifest, records, views);
    }

    /// <summary>Writes both files.</summary>
    public void Write()
    {
        var text = File.ReadAllText(folder.Experiment);
        var requested = new RequestedMetrics(experiment).Columns;
        if (records.Any(record => RequestedMetrics.Balanced.Of(record) is not null))
            requested = [.. requested.UnionBy([RequestedMetrics.Balanced], column => column.Name)];
        Chart[] charts =
        [
            .. RunCharts.Create(records, views.IsDecentralised, requested, views.IsRealTime, Estimates.ListColumns(text)),
            .. RunCharts.OfClients(views.Accuracies),
        ];
        ChartFigure.WriteSvg(folder.In("curves.svg"), charts);
        var curves = RunCurves.From(records, views.IsDecentralised);
        var run = ListedRun.From("run", Path.GetFileName(folder.Path), manifest.Status, text, curves, manifest);
        new ReportPage(experiment.Name, RunConfiguration.From(text).DescribeRun(views), [new(run, curves, views)])
        {
            Above = Html.Tiles(Tiles()) + RenderFindings(),
            Static = Html.Charts(charts),
            Below = string.Concat(
                Html.Section("Metrics", MetricsTable.Render(records, requested)),
                Html.Section("Participation", Html.Facts(ParticipationSummary.ListFacts(records, views))),
                Html.Section("Reproduction", Html.Facts(Reproduction())),
                Html.Section("Configuration", ConfigurationOf(text))),
        }.Write(folder.In("report.html"));
    }

    private string RenderFindings()
    {
        // The algorithm's remark may be stored only with the views.
        var remark = RunFinding.CreateAll(Severities.Misleading, ModelObservations.Unreliable.Name, views.Remark);
        var findings = RunFinding.Sort([.. manifest.ListFindings(), .. remark]);
        return findings.Length == 0 ? "" : Html.Section("Findings", Html.ListFindings(findings));
    }

    private static string ConfigurationOf(string text)
    {
        var configuration = RunConfiguration.From(text);
        var others = $"{configuration.Defaults.Count} more keys: defaults and automatically chosen values";
        return Facts(configuration.Written) + Html.Folded(others, Facts(configuration.Defaults));

        static string Facts(IEnumerable<ConfiguredKey> keys) => Html.Facts(keys.Select(key => (key.Name, key.Value)));
    }

    // What matters first: of a private run ε, of an asynchronous one its time and staleness, and then what every run has.
    private IEnumerable<(string Value, string Name)> Tiles()
    {
        if (manifest.Privacy is { Epsilon: { } epsilon, Delta: { } delta } privacy)
        {
            var name = PrivacyRows.NameEpsilon(privacy);
            yield return (NumberFormat.Number(epsilon, 5), $"{name}, with delta {NumberFormat.Number(delta, 5)}");
        }

        var isStale = records.Any(r => r.ExtraOf("staleness_max") > 0);
        (string, string)? time = records is [.., { SimulatedSeconds: { } simulated }]
            ? (NumberFormat.Duration((double)simulated, 3), Quantity.NameTime(views.IsRealTime))
            : null;
        if (isStale && time is { } first)
            yield return first;
        if (isStale)
        {
            var sum = records.Sum(r => r.Participants * (r.ExtraOf("staleness_mean") ?? 0));
            yield return (NumberFormat.Count(sum / records.Sum(r => r.Participants)), "mean staleness of updates");
        }

        foreach (var tile in ListMetricTiles())
            yield return tile;
        if (!isStale && time is { } later)
            yield return later;
        var cost = records.Aggregate(RoundCost.Zero, (sum, record) => sum + record.Cost);
        yield return (NumberFormat.Bytes((long)cost.Up.Total, 2), views.IsDecentralised ? "sent to neighbours" : "uploaded");
        if (!views.IsDecentralised)
            yield return (NumberFormat.Bytes((long)cost.Down.Total, 2), "downloaded");
        if (views.Traffic.Cloud is { } cloud)
            yield return (NumberFormat.Bytes(cloud, 2), "between edge servers and cloud");
        yield return (NumberFormat.Duration(manifest.WallSeconds, 3), "wall time");
    }

    private IEnumerable<(string Value, string Name)> ListMetricTiles()
    {
        var last = records.LastOrDefault(r => (r.TrainLoss ?? r.TestAccuracy) is not null);
        var ofSites = SiteColumns.ListPersonalMetrics(records.LastOrDefault(r => r.TestLoss is not null)).Take(RequestedTiles).ToArray();
        foreach (var (title, value) in ofSites)
            yield return (value, $"final {title} of the sites' own models");
        var whose = ofSites.Length > 0 ? " without personal parts" : "";
        foreach (var (measure, value) in last is null ? [] : ClientAccuracy.ReadAll(last))
            yield return (NumberFormat.Percent(value, 2), $"final {measure.Title}");

        // The other metrics are those of a model with an untrained part.
        if (manifest.HasPersonalPart && last?.ExtraOf(Studies.Records.Measure.PersonalAccuracy.Column) is not null)
            yield break;
        if (last?.TestAccuracy is { } accuracy)
        {
            yield return (NumberFormat.Percent(accuracy, 2), $"final test accuracy{whose}");
            var best = SiteRounds.SelectComplete(records).Max(r => r.TestAccuracy);
            yield return (NumberFormat.Percent(best, 2), $"best test accuracy{whose}");
        }

        foreach (var measure in Studies.Records.Measure.SelectRequested(last?.Extra?.Keys ?? []).Take(RequestedTiles))
            yield return (measure.FormatValue(last!.Extra![measure.Column]), $"final {measure.Title}{whose}");
        yield return (NumberFormat.Number(last?.TrainLoss, 5), "final training loss");
    }

    private IEnumerable<(string Name, string Value)> Reproduction() =>
    [
        ("final parameters", manifest.Hashes.Final ?? "–"),
        ("initial parameters", manifest.Hashes.Initial),
        ("data", manifest.Hashes.Data),
        ("partition", manifest.Hashes.Partition),
        ("resolved experiment", manifest.Hashes.Experiment),
        ("kernel signature", $"{manifest.KernelSignature}{(manifest.MixedKernels ? "; other kernels computed part of the run" : "")}"),
        ("computed by", PlanRows.BackendOf(views.ObjectivePath)),
        ("Starling", manifest.Version),
        ("commit", string.Join(", then ", [.. manifest.EarlierCommits ?? [], manifest.Commit ?? BuildIdentity.UnknownCommit])),
        .. manifest.Packages.OrderBy(package => package.Key, StringComparer.Ordinal).Select(package => (package.Key, package.Value)),
    ];
}

/// <summary>Each metric at the end and at its best.</summary>
internal static class MetricsTable
{
    /// <summary>The table of the metrics that were measured.</summary>
    public static string Render(IReadOnlyList<RoundRecord> records, IReadOnlyList<RoundColumn> requested) => Html.Table(
        ["metric", "final", "best", "in round"],
        from column in RoundRecord.Columns.Concat(requested)
        where column.IsEvaluated
        let row = Row(column, records)
        where row is not null
        select row);

    private static string[]? Row(RoundColumn column, IReadOnlyList<RoundRecord> records)
    {
        var known = records.Where(r => column.Of(r) is not null).ToArray();
        if (known.Length == 0)
            return null;
        // Shares are accuracies: the highest is the best. Of losses and distances it is the lowest.
        var isShare = column.Unit == Unit.Share;
        var best = isShare ? known.MaxBy(column.Of)! : known.MinBy(column.Of)!;
        return [column.Name.Replace('_', ' '), Text(known[^1]), Text(best), $"{best.Round}"];

        string Text(RoundRecord r) =>
            isShare ? NumberFormat.Percent((double?)column.Of(r), 2) : NumberFormat.Number((double?)column.Of(r), 5);
    }
}

/// <summary>How many clients took part, and how large they are.</summary>
internal static class ParticipationSummary
{
    public static IEnumerable<(string Name, string Value)> ListFacts(IReadOnlyList<RoundRecord> records, RunViews views)
    {
        var (counts, data, member) = (records.Select(r => r.Participants).DefaultIfEmpty().ToArray(), views.Data, views.Member);
        yield return ("participants per round", $"mean {NumberFormat.Count(counts.Average())}, from {counts.Min()} to {counts.Max()}");
        yield return ("rounds without participants", $"{records.Count(r => r.Participants == 0)}");
        if (records.Any(r => r.ExtraOf(NetworkColumns.Silent.Name) is not null))
            yield return ("client dropouts over all rounds", $"{records.Sum(r => r.ExtraOf(NetworkColumns.Silent.Name))}");
        yield return ($"{member}s that never participated", $"{data.NeverTookPart} of {views.Clients}");
        if (data.Samples is [var fewest, var median, var most])
            yield return ($"samples per {member}", $"median {median}, from {fewest} to {most}");
        if (data.External > 0)
            yield return ($"external {member}s", $"{data.External} of {views.Clients}, with their own data");
    }
}
