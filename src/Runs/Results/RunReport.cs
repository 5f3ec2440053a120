namespace Starling.Runs.Results;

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
        var curves = RunCurves.From(records, views.IsDecentralised);
        var scored = curves.ToScoredRun(manifest, text);
        var standing = RunStanding.From(ScoredMeasure.Choose([scored.Metrics]), manifest.HasPersonalPart, records);
        var estimated = Estimates.ListColumns(text);
        Chart[] charts =
        [
            .. RunCharts.Create(records, views.IsDecentralised, requested, views.IsRealTime, estimated, standing),
            .. RunCharts.OfClients(views.Accuracies),
        ];
        ChartFigure.WriteSvg(folder.In("curves.svg"), charts);
        var run = ListedRun.From("run", Path.GetFileName(folder.Path), manifest.Status, text, curves, manifest, whole: scored);
        new ReportPage(experiment.Name, RunConfiguration.From(text).DescribeRun(views), [new(run, curves, views)])
        {
            Above = Html.Tiles(Tiles(ListMetricTiles(standing, estimated))) + RenderFindings(),
            Static = Html.Charts(charts),
            Below = string.Concat(
                Html.Section("Metrics", MetricsTable.Render(records, requested, standing)),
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
    private IEnumerable<(string Value, string Name)> Tiles(IEnumerable<(string Value, string Name)> metrics)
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

        foreach (var tile in metrics)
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

    private static IEnumerable<(string Value, string Name)> ListMetricTiles(RunStanding standing, string[] estimated)
    {
        var ofGlobal = standing.HasNodes || standing.ScoresOwnModels ? $" of the {standing.GlobalModelName}" : "";
        var ofOwn = standing.ScoresSiteModels ? " of the sites' own models" : "";
        if (standing.Measure is { } measure)
        {
            var whose = standing.ScoresOwnModels ? ofOwn : ofGlobal;
            yield return CreateTile("final", measure, standing.FindLast(measure), whose);
            if (!Estimates.Cover(estimated, measure.Column))
                yield return CreateTile("best", measure, standing.FindBest(measure), whose);
        }

        foreach (var (metric, value) in standing.ListOfOwnModels().Take(RequestedTiles))
            yield return CreateTile("final", metric, value, ofOwn);
        if (standing.OmitsGlobalModel)
            yield break;
        foreach (var (metric, value) in standing.ListGlobalAccuracy().Concat(standing.ListRequested().Take(RequestedTiles)))
            yield return CreateTile("final", metric, value, ofGlobal);
        if (standing.Measure != Measure.TrainLoss)
            yield return CreateTile("final", Measure.TrainLoss, standing.FindLast(Measure.TrainLoss), ofGlobal);
    }

    private static (string Value, string Name) CreateTile(string when, Measure metric, double? value, string whose)
    {
        var name = $"{when} {(metric == Measure.TrainLoss ? metric.Title : metric.FullName)}{whose}";
        if (value is not { } known)
            return (NumberFormat.Missing, name);
        if (metric.IsPlainAccuracy || metric.IsPersonal)
            return (NumberFormat.Percent(known, 2), name);
        return (metric == Measure.TrainLoss ? NumberFormat.Number(known, 5) : metric.FormatValue(known), name);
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
    /// <summary>The table of the metrics that were measured, without those of a global model with an untrained part.</summary>
    public static string Render(IReadOnlyList<RoundRecord> records, IReadOnlyList<RoundColumn> requested, RunStanding standing)
    {
        var ofNodes = standing.HasNodes ? requested.Select(MetricColumns.CreateNodeMean) : [];
        var ofSites = SiteColumns.ListPersonalMetrics(records.LastOrDefault(record => record.TestLoss is not null))
            .Select(metric => new RoundColumn(standing.FindColumn(metric.Measure), metric.Measure.Unit, "", IsEvaluated: true));
        var recorded = RoundRecord.Columns.Concat(requested).Concat(standing.HasNodes ? NodeColumns.All : []).Concat(ofNodes)
            .Where(column => column.IsEvaluated && !(standing.OmitsGlobalModel && column.Model == ScoredModel.Global));
        var rows = recorded.Concat(ofSites).DistinctBy(column => column.Name).Select(column => Row(column, records));
        return Html.Table(["metric", "final", "best", "in round"], rows.OfType<string[]>());
    }

    private static string[]? Row(RoundColumn column, IReadOnlyList<RoundRecord> records)
    {
        var known = records.Where(r => column.Of(r) is not null).ToArray();
        if (known.Length == 0)
            return null;
        var isShare = column.Unit == Unit.Share;
        var best = column.IsMaximised ? known.MaxBy(column.Of)! : known.MinBy(column.Of)!;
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
