namespace Starling.Experiments.Setup.Data;

/// <summary>Statistics of training samples: those of one site, or merged ones.</summary>
/// <param name="Columns">One for each needed column or channel, and then the targets, with a count of 0 if it is withheld.</param>
/// <param name="ClassCounts">The number of samples of each class. Empty if they are withheld or not needed.</param>
internal sealed record SampleStatistics(ColumnStatistics[] Columns, long[] ClassCounts);

/// <summary>
/// Fits <c>normalise: true</c>, <c>missing: mean</c> and <c>class_weights: balanced</c> on a server without data. Each site computes
/// statistics, and the server merges them into explicit values.
/// </summary>
internal sealed class SiteStatistics
{
    /// <summary>The statistics of fewer values would describe single samples.</summary>
    public const int MinValues = 10;

    /// <summary>The merged statistics of a single site would be its own, and all other sites receive them.</summary>
    public const int MinSites = 2;

    // The values must fit in an experiment file.
    private const int MaxColumns = 5000;
    private const double MaxValue = 1e37;

    private const int TargetColumn = -1;

    private readonly Experiment _experiment;
    private readonly InputShape _input;

    private SiteStatistics(Experiment experiment)
    {
        _experiment = experiment;
        _input = ExternalSource.ShapeOf(experiment.Data.Options);
    }

    public bool NeedsMeans => NeedsDeviations || FillsGaps;

    public bool NeedsDeviations => ScalesFeatures || ScalesTargets;

    public bool NeedsClassCounts => ClassWeights.Find(_experiment) is string;

    /// <summary>The keys that lack their values, for messages.</summary>
    public string Keys => string.Join(" and ", ListColumnKeys().Concat(NeedsClassCounts ? [FittedKeys.Weights] : []));

    private bool ScalesFeatures => _experiment.Data.Normalise is { } section && section["mean"] is null;

    private bool ScalesTargets => _experiment.Data.Normalise?[TargetScale.Name] is string;

    private bool FillsGaps => _experiment.Data.Options["missing"] is TableRules.Mean;

    private int Width => _input.Image?.Channels ?? _input.Features;

    // The targets come last.
    private (int Index, string Name)[] Columns => field ??=
    [
        .. ScalesFeatures || FillsGaps ? ListNumericColumns() : [],
        .. ScalesTargets ? [(TargetColumn, TableRules.From(_experiment.Data.Options).Label)] : Array.Empty<(int, string)>(),
    ];

    /// <summary>Returns null if the experiment needs no statistics from sites.</summary>
    /// <exception cref="InputException">It needs too many.</exception>
    public static SiteStatistics? FindAwaited(Experiment experiment)
    {
        if (experiment.BuiltIn.Source != ExternalSource.Kind.Name)
            return null;
        var awaited = new SiteStatistics(experiment);
        if ((awaited.NeedsMeans && awaited.Width > MaxColumns) || (awaited.NeedsClassCounts && awaited._input.Classes > MaxColumns))
            throw new InputException($"{awaited.Keys}: sites report at most {MaxColumns} features or classes; give explicit values.");
        return awaited.NeedsMeans || awaited.NeedsClassCounts ? awaited : null;
    }

    /// <summary>Computes what a site may send.</summary>
    /// <param name="parsed">Its training samples, with one feature per column and NaN for gaps.</param>
    public SampleStatistics Compute(Dataset parsed)
    {
        var columns = new ColumnStatistics[Columns.Length];
        if (parsed.Count < MinValues)
            return new(columns, []);

        int[] rows = [.. Enumerable.Range(0, parsed.Count)];
        var all = NeedsMeans ? ColumnStatistics.Compute(parsed, rows, _input.Image?.Channels) : [];
        for (var i = 0; i < columns.Length; i++)
        {
            var column = Columns[i].Index == TargetColumn ? TargetScale.Measure(parsed, rows) : all[Columns[i].Index];
            if (column.Count >= MinValues)
                columns[i] = NeedsDeviations ? column : column with { SquaredDeviations = 0 };
        }

        var classCounts = new long[NeedsClassCounts ? _input.Classes : 0];
        foreach (var label in NeedsClassCounts ? parsed.Labels : [])
            classCounts[label]++;
        return new(columns, classCounts);
    }

    /// <summary>Whether a site's statistics have the right shape, and are possible for its number of samples.</summary>
    public bool AreValid(SampleStatistics site, int samples)
    {
        var maxCount = (long)samples * (_input.Features / Width);
        if (site.Columns.Length != Columns.Length || !Array.TrueForAll(site.Columns, IsPossible))
            return false;
        var counts = site.ClassCounts;
        if (!NeedsClassCounts || samples < MinValues)
            return counts.Length == 0;
        return counts.Length == _input.Classes && counts.All(count => count >= 0 && count <= samples) && counts.Sum() == samples;

        bool IsPossible(ColumnStatistics column) => column == default || (column.Count >= MinValues && column.Count <= maxCount
            && Math.Abs(column.Mean) <= MaxValue && Math.Sqrt(column.SquaredDeviations / column.Count) <= MaxValue);
    }

    /// <summary>Returns what a site has withheld, for a note, or null.</summary>
    public string? DescribeWithheld(SampleStatistics site)
    {
        List<string> names = [.. Columns.Where((_, i) => site.Columns[i].Count == 0).Select(column => column.Name)];
        if (NeedsClassCounts && site.ClassCounts.Length == 0)
            names.Add(TableRules.From(_experiment.Data.Options).Label);
        return names.Count == 0 ? null : Names.List(names, "columns");
    }

    /// <summary>Returns a finding if a site seems to use other units. This needs the deviations.</summary>
    /// <param name="sites">The valid statistics of each client, or null.</param>
    public IEnumerable<RunFinding> CompareUnits(SampleStatistics?[] sites) =>
        UnitCheck.CompareClients(Array.ConvertAll(sites, site => site?.Columns), Array.ConvertAll(Columns, one => one.Name));

    /// <summary>Merges valid statistics in the given order.</summary>
    /// <exception cref="InputException">Too few sites contribute to a column.</exception>
    public SampleStatistics Merge(IReadOnlyList<SampleStatistics> sites)
    {
        string[] lacking = [.. Columns.Where((_, i) => sites.Count(site => site.Columns[i].Count > 0) < MinSites).Select(one => one.Name)];
        if (lacking.Length > 0)
        {
            throw new InputException(
                $"{string.Join(" and ", ListColumnKeys())}: fewer than two sites sent statistics of {Names.List(lacking, "columns")}, "
                + $"for which a site needs {MinValues} values; give explicit values, or leave such columns out.");
        }

        var counted = sites.Select(site => site.ClassCounts).Where(counts => counts.Length > 0).ToArray();
        if (NeedsClassCounts && counted.Length < MinSites)
            throw new InputException($"{FittedKeys.Weights}: fewer than two sites sent class counts; give explicit values, as in [1, 10].");
        return new(
            [.. Columns.Select((_, i) => sites.Aggregate(default(ColumnStatistics), (sum, site) => sum.Merge(site.Columns[i])))],
            [.. Enumerable.Range(0, NeedsClassCounts ? _input.Classes : 0).Select(label => counted.Sum(counts => counts[label]))]);
    }

    /// <summary>Returns the experiment with explicit values in place of the words.</summary>
    public Experiment Apply(SampleStatistics merged)
    {
        var experiment = _experiment;
        var features = ScalesTargets ? merged.Columns[..^1] : merged.Columns;
        var means = new ValueList<double>(features.Select(column => column.Mean));
        var deviations = new ValueList<double>(features.Select(column => (double)column.ComputeDeviation()));
        var fills = Columns.Zip(means, (column, mean) => (column.Name, (object?)mean));
        if (FillsGaps)
            experiment = FittedKeys.Set(experiment, FittedKeys.Missing, new OptionValues([.. fills]));
        if (ScalesFeatures)
        {
            var section = experiment.Data.Normalise!.With("mean", means).With("deviation", deviations);
            experiment = FittedKeys.Set(experiment, FittedKeys.Normalise, section);
        }

        if (ScalesTargets)
            experiment = FittedKeys.Set(experiment, ScaleDefaults.Targets, TargetScale.From(merged.Columns[^1]).ToList());
        return NeedsClassCounts ? FittedKeys.Set(experiment, FittedKeys.Weights, ClassWeights.Balance(merged.ClassCounts)) : experiment;
    }

    private IEnumerable<string> ListColumnKeys()
    {
        if (NeedsDeviations)
            yield return FittedKeys.Normalise;
        if (FillsGaps)
            yield return FittedKeys.Missing;
    }

    private IEnumerable<(int Index, string Name)> ListNumericColumns()
    {
        var options = _experiment.Data.Options;
        if (_input.Image is not null || ExternalSource.ListColumns(options) is not { } names)
            return Enumerable.Range(0, Width).Select(index => (index, $"{index + 1}"));
        var columns = FeatureColumn.CreateAll(names, TableRules.From(options));
        return names.Index().Where(name => !columns[name.Index].IsCategorical);
    }
}
