namespace Starling.Runs.Page;

/// <summary>A row of the dashboard's list: the runs that differ only in their seed, with the numbers of <c>starling compare</c>.</summary>
/// <param name="Name">Its name in the list, in legends and in tables. It does not depend on what is selected.</param>
/// <param name="Shown">The id of one run for each seed: the newest that has ended, or else the newest.</param>
/// <param name="Counted">Those of them that have ended, or all if none has.</param>
/// <param name="IsProvisional">Whether none has ended, so that its numbers will change.</param>
internal sealed record ListedRow(string Name, IReadOnlyList<string> Shown, IReadOnlyList<string> Counted, bool IsProvisional)
{
    /// <summary>Its result, and then its other accuracies. Empty if nothing was measured.</summary>
    public IReadOnlyList<ListedResult> Results { get; init; } = [];

    /// <summary>The last training loss, averaged over the counted runs; null if one has diverged.</summary>
    public double? TrainLoss { get; init; }

    /// <summary>Encoded bytes of all messages, averaged over the counted runs.</summary>
    public double Bytes { get; init; }

    /// <summary>Wall time, averaged over the counted runs.</summary>
    public double WallSeconds { get; init; }

    /// <summary>Returns the row of each group.</summary>
    public static Dictionary<string, ListedRow> Create(IEnumerable<ListedRun> runs, ComparedKeys keys)
    {
        var groups = runs.Where(run => run.Experiment.Length > 0).GroupBy(run => run.Group).ToArray();
        var names = NameGroups(groups, keys);
        return groups.ToDictionary(group => group.Key, group => Summarise(names[group.Key], group));
    }

    /// <summary>Returns the row of some runs of one group. Runs that a study has replaced count only if there are no others.</summary>
    public static ListedRow Summarise(string name, IEnumerable<ListedRun> runs)
    {
        var current = runs.All(run => run.IsReplaced) ? runs : runs.Where(run => !run.IsReplaced);
        var byAge = current.OrderBy(run => run.SortKey, StringComparer.Ordinal);
        ListedRun[] shown = [.. byAge.GroupBy(run => run.Seed).Select(same => same.LastOrDefault(run => run.HasEnded) ?? same.Last())];
        var ended = Array.FindAll(shown, run => run.HasEnded);
        var counted = ended.Length > 0 ? ended : shown;
        return new(name, [.. shown.Select(run => run.Id)], [.. counted.Select(run => run.Id)], IsProvisional: ended.Length == 0)
        {
            Results = [.. ListMeasures(counted).Select(measure => ListedResult.From(measure, counted))],
            TrainLoss = counted.Any(run => run.State == "diverged") ? null : counted.Average(run => run.TrainLoss),
            Bytes = counted.Average(run => run.Bytes),
            WallSeconds = counted.Average(run => run.WallSeconds),
        };
    }

    private static Dictionary<string, string> NameGroups(IGrouping<string, ListedRun>[] groups, ComparedKeys keys)
    {
        var arms = groups.ToDictionary(group => group.Key, group => group.FirstOrDefault(run => run.Arm is not null)?.Arm);
        string[] others = [.. arms.Where(arm => arm.Value is null).Select(arm => arm.Key)];
        var names = others.Zip(ExperimentLabels.ForRows([.. others.Select(keys.ListKeys)])).ToDictionary();

        // Two studies may have an arm of the same name, and the candidates of a search have that of their arm.
        foreach (var same in arms.Where(arm => arm.Value is not null).GroupBy(arm => arm.Value!, arm => arm.Key))
        {
            var renamed = same.Select(group => new Dictionary<string, string>(keys.ListKeys(group)) { ["name"] = same.Key });
            foreach (var (group, name) in same.Zip(ExperimentLabels.AddChanges([.. renamed])))
                names[group] = name;
        }

        foreach (var same in names.GroupBy(name => name.Value, name => name.Key).Where(same => same.Count() > 1).ToArray())
        {
            foreach (var group in same)
                names[group] = $"{same.Key} {group[^4..]}";
        }

        return names;
    }

    // If a class dominates the test set with only some seeds, all are scored by the balanced accuracy, provided that they have it.
    private static IEnumerable<Measure> ListMeasures(ListedRun[] runs)
    {
        var results = runs.Select(run => run.Metric).OfType<Measure>().Distinct()
            .OrderByDescending(measure => runs.Count(run => run.FindResult(measure) is not null))
            .ThenBy(measure => measure.IsPlainAccuracy);
        return results.Take(1).Union(Measure.Accuracies.Where(measure => runs.Any(run => run.FindResult(measure) is not null)));
    }
}

/// <summary>The result of a row in one measure.</summary>
/// <param name="Measure">Its name in CSV and JSON output.</param>
/// <param name="Title">Its name in the list.</param>
/// <param name="Unit">share, bytes, seconds, count or number.</param>
/// <param name="IsGeometric">Whether the mean is geometric, and the deviation a factor.</param>
/// <param name="Mean">The mean over the seeds; null if one of them has no result.</param>
/// <param name="Deviation">The standard deviation over the seeds; null without a mean, and for one seed.</param>
internal sealed record ListedResult(string Measure, string Title, string Unit, bool IsGeometric, double? Mean, double? Deviation)
{
    /// <summary>The best evaluation of any seed; null unless this is the result of the runs and has a mean.</summary>
    public double? Best { get; init; }

    public static ListedResult From(Measure measure, ListedRun[] runs)
    {
        // A run that has just started has no evaluation yet.
        var values = runs.Where(run => run.HasEnded || run.FindResult(measure) is not null).Select(run => run.FindResult(measure));
        double[] known = values.All(value => value is { } one && measure.IsOnScale(one)) ? [.. values.OfType<double>()] : [];
        double[] best = [.. runs.Where(run => run.Metric == measure && measure.Goal is null).Select(run => run.Best).OfType<double>()];
        return new(
            measure.OutputName, measure.Goal is null ? measure.FullName : measure.Title,
            measure.Unit.ToString().ToLowerInvariant(), measure.IsGeometric, known.Length > 0 ? measure.Average(known) : null,
            known.Length > 1 ? measure.ComputeDeviation(known) : null)
        {
            Best = known.Length > 0 && best.Length > 0 ? measure.Best(best) : null,
        };
    }
}
