namespace Starling.Training.Data;

/// <summary>Looks for properties of a user's samples that make a result misleading. It sees them before they are normalised.</summary>
internal sealed class DataInspection
{
    // In a smaller table, every finding could be chance.
    private const int MinSamples = 30;

    // The root mean square from which usual learning rates diverge.
    private const double LargeTargetScale = 100;

    private const int MaxLeakClasses = 1000;

    private readonly FederatedData _data;
    private readonly IReadOnlyList<string>? _featureNames;

    /// <param name="data">The samples.</param>
    /// <param name="areMeasurements">Whether the model gets the features as they are, and takes them for measurements.</param>
    /// <param name="hasOwnClients">Whether the files decide which client has a sample.</param>
    /// <param name="scalesTargets">Whether the targets of a regression will be standardised.</param>
    public DataInspection(FederatedData data, bool areMeasurements, bool hasOwnClients, bool scalesTargets)
    {
        _data = data;
        _featureNames = data.TableEncoding?.ListFeatures().Select(column => column.Name).ToArray() ?? data.Columns;
        if (Train is { Count: 0 } or { IsText: true } or { Task: not null } || data.IsText)
            return;
        OnlyClass = FindOnlyClass();
        LargeTargets = scalesTargets ? null : DescribeLargeTargets();
        var repeated = CountRepeatedSamples();
        TrainsOnTestSet = repeated > 0 && repeated == data.Test?.Count;
        if (Train is { Count: < MinSamples, Image: null })
            return;
        var columns = _featureNames?.Count == Train.Features ? _featureNames : null;
        ExtremeValues = areMeasurements ? FeatureScale.Describe(Train, columns) : null;
        Findings =
        [
            .. RunFinding.CreateAll(Severities.Misleading, "label_leak", DescribeLeaks()),
            .. RunFinding.CreateAll(Severities.Misleading, "repeated_samples", DescribeRepeatedSamples(repeated)),
            .. RunFinding.CreateAll(Severities.Warning, "untrained_classes", DescribeUntrainedClasses()),
            .. RunFinding.CreateAll(Severities.Warning, "row_counter", DescribeRowCounter()),
            .. hasOwnClients && Train.Image is null ? UnitCheck.CompareClients(data) : [],
        ];
    }

    public IReadOnlyList<RunFinding> Findings { get; } = [];

    /// <summary>The name of the class if all training samples have the same one, and otherwise null.</summary>
    public string? OnlyClass { get; }

    /// <summary>Advice for a regression that fails, if its targets are large and not standardised; otherwise null.</summary>
    public string? LargeTargets { get; }

    /// <summary>Says which feature needs normalisation, or null.</summary>
    public string? ExtremeValues { get; }

    /// <summary>Whether every test sample is a copy of a training sample.</summary>
    public bool TrainsOnTestSet { get; }

    /// <summary>The share of the test samples whose class has no training sample.</summary>
    public double UntrainedShare { get; private set; }

    private Dataset Train => _data.Train;

    private string ColumnRemedy => _data.Columns is null ? "remove it" : "add it to data.ignore_columns";

    /// <summary>Returns a note if the test set lacks classes on which clients train, and that matters; otherwise null.</summary>
    /// <param name="data">The samples, with the test set that is evaluated.</param>
    /// <param name="needsAll">Whether a metric needs every class. Otherwise, half of them must be missing.</param>
    public static string? DescribeUntestedClasses(FederatedData data, bool needsAll)
    {
        if (data.Test is not { Classes: > 1, Count: > 0, IsText: false, Task: null } test)
            return null;
        var trained = data.Train.CountClasses();
        var tested = test.CountClasses();
        var classes = ListMissingClasses(trained, tested);
        if (classes.Length == 0 || (!needsAll && 2 * classes.Length < trained.Count(count => count > 0)))
            return null;
        var noun = classes.Length == 1 ? "class" : "classes";
        var auc = needsAll && tested.Count(count => count > 0) == 1 ? ", and the AUC is undefined" : "";
        return $"data: the test set lacks {noun} {NameClasses(data, classes)}, so the test metrics ignore such samples{auc}. Use a "
            + "larger test set.";
    }

    private static int[] ListMissingClasses(int[] counts, int[] others) =>
        [.. Enumerable.Range(0, counts.Length).Where(label => counts[label] > 0 && others.ElementAtOrDefault(label) == 0)];

    private static string NameClasses(FederatedData data, int[] classes) =>
        Names.List(Array.ConvertAll(classes, label => data.ClassNames?[label] ?? $"{label}"), "classes");

    private static string FormatShare(int part, int all) =>
        FormattableString.Invariant($"{part} of {all} test samples ({100.0 * part / all:0.#} %)");

    private string NameFeature(int feature) =>
        _featureNames?.Count == Train.Features ? $"column '{_featureNames[feature]}'" : $"feature {feature}";

    // One site may well have a single class.
    private string? FindOnlyClass()
    {
        if (Train.Classes == 0 || _data.Partition.Clients == 0 || Train.Labels.ContainsAnyExcept(Train.Labels[0]))
            return null;
        return NameClasses(_data, [Train.Labels[0]]);
    }

    private string? DescribeLeaks()
    {
        if (Train is { Classes: 0 or > MaxLeakClasses } or { Image: not null })
            return null;
        var features = LabelLeaks.FindFeatures(Train, _data.TableEncoding);
        if (features.Count == 0)
            return null;
        var names = features.Skip(1).Select(feature => _featureNames?.ElementAtOrDefault(feature) ?? $"{feature}").ToArray();
        var others = names.Length == 0 ? "" : $" The same holds for {Names.List(names, "columns")}.";
        return $"data: {NameFeature(features[0])} alone predicts the label, so the test metrics may be too good. If it is not known "
            + $"when you make a prediction, {ColumnRemedy}.{others}";
    }

    private string? DescribeLargeTargets()
    {
        if (Train.Classes > 0)
            return null;
        var scale = Math.Sqrt(Strata.SampleRows(Train.Count, 5000).Average(row => (double)Train.Targets[row] * Train.Targets[row]));
        if (scale < LargeTargetScale)
            return null;
        return FormattableString.Invariant($"The targets have values of magnitude {scale:g3}, and are not standardised; ")
            + "set data.normalise.targets, or divide them by about that much in your data.";
    }

    private int CountRepeatedSamples()
    {
        // Without simulated clients, nobody trains on the server's table.
        if (_data.Test is not { Count: > 0 } test || _data.Partition.Clients == 0)
            return 0;
        return CopiedRows.CountLeaked(Train, Enumerable.Range(0, Train.Count), test, Enumerable.Range(0, test.Count));
    }

    private string? DescribeRepeatedSamples(int repeated)
    {
        if (repeated == 0)
            return null;
        return $"data: {FormatShare(repeated, _data.Test!.Count)} are also training samples, so the test metrics may be too good. Remove "
            + "duplicate rows, or hold the test set out before you oversample.";
    }

    private string? DescribeUntrainedClasses()
    {
        if (_data.Test is not { Classes: > 0 } test)
            return null;
        var trained = Train.CountClasses();
        var tested = test.CountClasses();
        var classes = ListMissingClasses(tested, trained);
        if (classes.Length == 0)
            return null;
        var count = classes.Sum(label => tested[label]);
        var names = NameClasses(_data, classes);
        if (_data.Partition.Clients == 0)
            return $"data: {FormatShare(count, test.Count)} have a class that only other sites can train: {names}.";
        UntrainedShare = (double)count / test.Count;
        return $"data: {FormatShare(count, test.Count)} cannot be classified correctly, because no training sample has their class: "
            + FormattableString.Invariant($"{names}. The test accuracy cannot exceed {100 * (1 - UntrainedShare):0.0} %. ")
            + $"Add such samples{(_data.Columns is null ? "" : ", or merge labels with data.relabel")}.";
    }

    // The column of a table is rejected. An array has no key with which the user could keep the feature.
    private string? DescribeRowCounter()
    {
        if (Train.Image is not null || _data.Columns is not null)
            return null;
        int[] rows = [.. Enumerable.Range(0, RowCounters.CountNeededRows(Train.Count, Train.Features))];
        var values = new double[rows.Length * Train.Features];
        Train.GatherDouble(rows, values);
        return RowCounters.Find(values, Train.Features, Train.Count + (_data.Test?.Count ?? 0)).Select(feature =>
            $"data: feature {feature} counts the rows, as an ID does. If the rows were sorted, it gives the label away; remove it.")
            .FirstOrDefault();
    }
}
