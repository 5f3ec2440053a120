namespace Starling.Training.Data.Sources;

/// <summary>No samples, but the shape of those that external clients hold.</summary>
public static class ExternalSource
{
    /// <summary>The catalogue entry for <c>data.source: external</c>.</summary>
    public static Kind<SourceData, DataTask> Kind { get; } = new(
        "external",
        "No local data: external clients hold all samples.",
        [
            Option.Count("features", null, "Number of features per sample.") with { Max = 100_000_000 },
            Option.Count("classes", null, "Number of classes, or 0 for regression targets.", min: 0) with { Max = 1_000_000 },
            SourceOptions.Image("Channels, height and width of a sample.", "samples are not images"),
            CreateNames("columns", "The feature columns, which every client selects from its table by name.", "all, in file order"),
            CreateNames("class_names", "The label of each class, starting with class 0.", "labels are integers from 0"),
        ],
        (o, _) => new(Dataset.Empty(ShapeOf(o)), Owners: [])
        {
            Columns = o.List<string>("columns"),
            ClassNames = o.List<string>("class_names"),
        })
    {
        Traits = [Trait.NoLocalData.Provided],
        Validate = v =>
        {
            CheckNames(v, "data.columns", "data.features");
            CheckNames(v, "data.class_names", "data.classes");
        },
    };

    /// <summary>What the samples look like.</summary>
    public static InputShape ShapeOf(OptionValues options) =>
        new(options.Integer("features"), options.Integer("classes"), SourceOptions.ImageOf(options));

    private static Option CreateNames(string name, string summary, string defaultText) =>
        new(name, OptionKind.Words, summary) { IsLater = true, SubmissionVersion = 14, DefaultText = defaultText };

    private static void CheckNames(Validation v, string key, string countKey)
    {
        if (v.Get<ValueList<string>>(key) is not { } names || v.Get<long?>(countKey) is not { } count)
            return;
        if (names.Count != count || names.DistinctBy(Names.Composed).Count() != count)
            v.Reject(key, $"{countKey} is {count}; list exactly {count} different names");
    }
}
