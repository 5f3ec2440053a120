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
        ],
        (o, _) => new(Dataset.Empty(ShapeOf(o)), Owners: []))
    { Traits = [Trait.NoLocalData.Provided] };

    /// <summary>What the samples look like.</summary>
    public static InputShape ShapeOf(OptionValues options) =>
        new(options.Integer("features"), options.Integer("classes"), SourceOptions.ImageOf(options));
}
