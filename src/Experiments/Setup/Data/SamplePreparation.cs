namespace Starling.Experiments.Setup.Data;

/// <summary>Applies <c>data.normalise</c>, <c>data.augment</c> and <c>model.class_weights</c>.</summary>
internal static class SamplePreparation
{
    private const int Shown = 4;

    /// <summary>The data as models see them.</summary>
    /// <exception cref="InputException">A key does not fit the samples.</exception>
    public static FederatedData Apply(Experiment experiment, FederatedData data, InputShape input)
    {
        var awaited = SiteStatistics.FindAwaited(experiment);
        if (experiment.Data.Normalise is { } numbers && awaited is not { NeedsDeviations: true })
            data = Normalised(numbers, data, input);
        if (experiment.Data.Augment is { } changes)
            data = data with { Train = data.Train.AugmentedBy(Augmentation.From(changes, input)) };
        return awaited is { NeedsClassCounts: true } ? data : ClassWeights.Apply(experiment, data);
    }

    /// <summary>Returns the section <c>data.normalise</c> that prepares other samples in the same way, or null.</summary>
    /// <remarks>A server without samples has rounded the given means to float32, which may be too coarse for those of its sites.</remarks>
    public static OptionValues? FindStatistics(Experiment experiment, FederatedData data) =>
        data is { Train.Count: 0, DoubleColumns.Count: > 0 }
            ? SpreadValues(experiment.Data.Normalise!, data).With(TargetScale.Name, data.Normalisation!.Targets?.ToList())
            : data.Normalisation?.Section;

    /// <summary>Refuses a model that looks features up, where they are normalised.</summary>
    /// <exception cref="InputException">It is one.</exception>
    public static void Check(FederatedData data, Architecture architecture) =>
        RequireMeasurements(data.Normalisation is not null && architecture.Vocabulary > 0);

    private static FederatedData Normalised(OptionValues numbers, FederatedData data, InputShape input)
    {
        RequireMeasurements(data.IsText);
        var isGiven = numbers["mean"] is not null;
        var by = isGiven
            ? Normalisation.Given(SpreadValues(numbers, data), input, data.Train.IsDouble)
            : Normalisation.Fit(data);
        by = by.WithTargets(numbers[TargetScale.Name] is string
            ? TargetScale.From(TargetScale.Measure(data.Train, data.TrainingRows()))
            : TargetScale.Find(numbers));
        List<string> notes = [];
        if (!isGiven && by.Count <= Shown && !data.IsTable)
            notes.Add($"data.normalise: {by}");
        if (data.Train.Count > 0 && by.FindBlurred() is >= 0 and var feature)
        {
            notes.Add(
                $"data.normalise: feature {(data.Columns?.Count == by.Count ? $"'{data.Columns[feature]}'" : feature)} varies so little "
                + $"around {(float)by.Means[feature]} that float32 may have merged its values; subtract a constant from it in the data.");
        }

        return data.Normalised(by).AddNotes(notes);
    }

    // With categories, the user may give values for the numeric columns only.
    private static OptionValues SpreadValues(OptionValues numbers, FederatedData data)
    {
        var means = numbers.List<double>("mean")!;
        var deviations = numbers.List<double>("deviation")!;
        if (data.TableEncoding is not { } encoding || means.Count == encoding.Width)
            return numbers;
        var numeric = encoding.Columns.Count(column => column.Categories is null);
        if (means.Count != numeric || deviations.Count != numeric)
            throw new InputException($"data.normalise: give a mean and a deviation for each of the {numeric} numeric columns, in order.");
        return numbers
            .With("mean", new ValueList<double>(encoding.Spread(means, 0)))
            .With("deviation", new ValueList<double>(encoding.Spread(deviations, 1)));
    }

    private static void RequireMeasurements(bool areCharacters)
    {
        if (areCharacters)
            throw new InputException("data.normalise: the features are character indices, which cannot be normalised; set it to false.");
    }
}
