using System.IO.Hashing;

namespace Starling.Training.Data;

/// <summary>Looks for properties of a user's samples that make a result misleading. It sees them before they are normalised.</summary>
internal sealed class DataInspection
{
    // In a smaller table, every finding could be chance.
    private const int MinSamples = 30;

    private const double LargeShare = 0.1;
    private const double AmbiguousShare = 1.0 / 3;

    // The root mean square from which usual learning rates diverge.
    private const double LargeScale = 30;
    private const double LargeTargetScale = 100;

    // The columns are judged by this many values at most.
    private const int MaxValues = 1 << 20;

    private const int ManyClasses = 20, MaxLeakClasses = 1000;

    private readonly FederatedData _data;
    private readonly IReadOnlyList<string>? _featureNames;

    /// <param name="data">The samples.</param>
    /// <param name="scaleRemedy">What to do about large features. Null if the model does not see them as they are.</param>
    /// <param name="hasOwnClients">Whether the files decide which client has a sample.</param>
    public DataInspection(FederatedData data, string? scaleRemedy, bool hasOwnClients)
    {
        _data = data;
        _featureNames = data.TableEncoding?.ListFeatures().Select(column => column.Name).ToArray() ?? data.Columns;
        if (Train is { Count: 0 } or { IsText: true } or { Task: not null } || data.IsText)
            return;
        OnlyClass = FindOnlyClass();
        LargeTargets = DescribeLargeTargets();
        if (Train is { Count: < MinSamples, Image: null })
            return;
        LargeValues = scaleRemedy is null ? null : DescribeLargeValues();
        HasMeasuredLabels = AreLabelsMeasured();
        var scale = LargeValues is null ? null : $"data: {LargeValues}, which makes training diverge or stall; {scaleRemedy}.";
        Findings =
        [
            .. RunFinding.CreateAll(Severities.Misleading, "label_leak", DescribeLeaks()),
            .. RunFinding.CreateAll(Severities.Misleading, "repeated_samples", DescribeRepeatedSamples()),
            .. RunFinding.CreateAll(Severities.Misleading, "measured_labels", HasMeasuredLabels ? DescribeMeasuredLabels() : null),
            .. RunFinding.CreateAll(Severities.Warning, "untrained_classes", HasMeasuredLabels ? null : DescribeUntrainedClasses()),
            .. RunFinding.CreateAll(Severities.Warning, "row_counter", DescribeRowCounter()),
            .. hasOwnClients && Train.Image is null ? UnitCheck.CompareClients(data) : [],
            .. RunFinding.CreateAll(Severities.Warning, "large_features", scale),
        ];
    }

    public IReadOnlyList<RunFinding> Findings { get; } = [];

    /// <summary>The name of the class if all training samples have the same one, and otherwise null.</summary>
    public string? OnlyClass { get; }

    /// <summary>Advice for a regression that fails, if its targets are large; otherwise null.</summary>
    public string? LargeTargets { get; }

    /// <summary>Says which feature needs normalisation, or null.</summary>
    public string? LargeValues { get; }

    /// <summary>Whether the classes seem to be regression targets.</summary>
    public bool HasMeasuredLabels { get; }

    /// <summary>The share of the test samples whose class has no training sample.</summary>
    public double UntrainedShare { get; private set; }

    private Dataset Train => _data.Train;

    private string ColumnRemedy => _data.Columns is null ? "remove it" : "add it to data.ignore_columns";

    private int SampledRows => Math.Min(Train.Count, Math.Max(MinSamples, MaxValues / Train.Features));

    /// <summary>Returns a note if the test set lacks classes on which clients train, and that matters; otherwise null.</summary>
    /// <param name="data">The samples, with the test set that is evaluated.</param>
    /// <param name="needsAll">Whether a metric needs every class. Otherwise, half of them must be missing.</param>
    public static string? DescribeUntestedClasses(FederatedData data, bool needsAll)
    {
        if (data.Test is not { Classes: > 1, Count: > 0, IsText: false, Task: null } test || data.Inspection?.HasMeasuredLabels == true)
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

    private static IEnumerable<(ulong Features, float Label)> HashSamples(Dataset samples)
    {
        var singles = new float[samples.Features];
        var doubles = new double[samples.IsDouble ? samples.Features : 0];
        for (var row = 0; row < samples.Count; row++)
        {
            if (samples.IsDouble)
                samples.GatherDouble([row], doubles);
            else
                samples.Gather([row], singles);
            var bytes = samples.IsDouble ? MemoryMarshal.AsBytes<double>(doubles) : MemoryMarshal.AsBytes<float>(singles);
            yield return (XxHash3.HashToUInt64(bytes), samples.AnswerOf(row).Target);
        }
    }

    // The rows of an ID may be shuffled, thinned by the test split, or numbered again in each file.
    private static bool CountsRows(double[] values, int samples)
    {
        var steps = values.Zip(values.Skip(1), (before, after) => after - before).ToArray();
        if (Array.TrueForAll(steps, step => step > 0) || Array.TrueForAll(steps, step => step < 0))
            return true;
        if (steps.Count(step => step is >= 1 and <= 5) >= 0.98 * steps.Length)
            return true;
        return values.Max() - values.Min() < 1.5 * samples && values.Distinct().Count() == values.Length;
    }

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
        if (Train is { Classes: 0 or > MaxLeakClasses } or { Image: not null } || HasMeasuredLabels)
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
        return FormattableString.Invariant($"The targets have values of magnitude {scale:g3}, and data.normalise does not scale them; ")
            + "divide them by about that much in your data.";
    }

    private string? DescribeRepeatedSamples()
    {
        if (_data.Test is not { Count: > 0 } test)
            return null;
        var unseen = HashSamples(test).CountBy(hash => hash).ToDictionary();
        var mostCommon = 0;
        foreach (var hash in HashSamples(Train))
        {
            if (unseen.Remove(hash, out var count))
                mostCommon = Math.Max(mostCommon, count);
        }

        // One common sample, such as a row of zeros, will be as common in new data.
        var repeated = test.Count - unseen.Values.Sum();
        if (repeated - mostCommon + 1 < Math.Max(5, LargeShare * test.Count))
            return null;

        // Independent rows with few categories repeat by nature. Unlike copies, they then also occur with other labels.
        var labelCounts = HashSamples(Train).Distinct().CountBy(sample => sample.Features).ToDictionary();
        var ambiguous = HashSamples(test).Count(sample => !unseen.ContainsKey(sample) && labelCounts[sample.Features] > 1);
        if (ambiguous >= AmbiguousShare * repeated)
            return null;
        return $"data: {FormatShare(repeated, test.Count)} are also training samples, so the test metrics may be too good. Remove "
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

    private bool AreLabelsMeasured()
    {
        var counts = Array.FindAll(Train.CountClasses(), count => count > 0);
        if (counts.Length < ManyClasses || Train.Image is not null || _data.ClassNames?.All(CsvNumbers.IsNumber) == false)
            return false;
        var hasFractions = _data.ClassNames?.Any(name => name.Contains('.', StringComparison.Ordinal)) == true;

        // Measurements thin out towards their extremes, and leave some integers unused.
        return hasFractions || (counts.Length < Train.Classes && 5 * counts.Count(count => count <= 2) >= counts.Length);
    }

    private string DescribeMeasuredLabels() =>
        $"data: the labels look like measurements, but they are trained as {Train.Classes} classes. For regression, set model.loss: "
        + "half_squared_error.";

    private string? DescribeRowCounter()
    {
        if (Train.Image is not null || (long)Train.Features * MinSamples > MaxValues)
            return null;
        var rows = Enumerable.Range(0, Math.Min(SampledRows, 5000)).ToArray();
        var values = new double[rows.Length * Train.Features];
        Train.GatherDouble(rows, values);
        for (var feature = 0; feature < Train.Features; feature++)
        {
            if (!double.IsInteger(values[feature]) || values[feature] == values[Train.Features + feature])
                continue;
            var column = Array.ConvertAll(rows, row => values[(row * Train.Features) + feature]);
            if (!Array.TrueForAll(column, double.IsInteger) || !CountsRows(column, Train.Count + (_data.Test?.Count ?? 0)))
                continue;
            return $"data: {NameFeature(feature)} counts the rows, as an ID does. If the rows were sorted, it gives the label away; "
                + $"{ColumnRemedy}.";
        }

        return null;
    }

    private string? DescribeLargeValues()
    {
        int[] rows = [.. Enumerable.Range(0, SampledRows).Select(i => (int)((long)i * Train.Count / SampledRows))];
        var statistics = ColumnStatistics.Compute(Train, rows, Train.Image?.Channels);
        var scales = statistics.Select(column => Math.Sqrt((column.Mean * column.Mean) + (column.SquaredDeviations / column.Count)));
        var (feature, scale) = scales.Index().MaxBy(column => column.Item);
        if (!(scale > LargeScale))
            return null;
        var subject = Train.Image is null ? $"{NameFeature(feature)} has" : "the pixels have";
        return FormattableString.Invariant($"{subject} values of magnitude {scale:g3}");
    }
}
