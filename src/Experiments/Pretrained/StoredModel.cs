using System.Text.Json;

namespace Starling.Experiments.Pretrained;

/// <summary>What is known about how the model in the file of <c>model.init</c> was trained.</summary>
/// <param name="Path">The file.</param>
/// <param name="Description">What its parameters depend on.</param>
/// <param name="Origin">Where the description comes from.</param>
internal sealed record StoredModel(string Path, ModelDescription Description, DescriptionOrigin Origin)
{
    /// <summary>Reads it. Returns null if the experiment does not start from a file.</summary>
    public static StoredModel? From(Experiment experiment)
    {
        if (experiment.Model.Init.Path is not { } path)
            return null;
        try
        {
            return Read(experiment, path);
        }
        catch (InputException)
        {
            // A damaged file is reported when its parameters are read.
            return Partial(path, []);
        }
    }

    /// <exception cref="InputException">The file is damaged.</exception>
    public static StoredModel ReadSafeTensors(string path, Catalogue catalogue)
    {
        var classes = ClassesOf(SafeTensorsReader.ReadMetadata(path, "classes"));
        return ModelDescription.Parse(SafeTensorsReader.ReadMetadata(path, ModelDescription.MetadataKey)) is { } own
            ? new(path, own with { Classes = classes }, DescriptionOrigin.File)
            : OfRun(path, catalogue) ?? Partial(path, [], classes);
    }

    private static StoredModel Read(Experiment experiment, string path)
    {
        if (SafeTensorsReader.IsOne(path))
            return ReadSafeTensors(path, experiment.Catalogue);
        if (StateDictReader.IsOne(path))
            return Partial(path, CheckpointSettings(path, experiment.Model));
        using var npz = NpzReader.Open(path);
        return ModelDescription.Parse(npz.ReadDescription()) is { } description
            ? new(path, description, DescriptionOrigin.File)
            : OfRun(path, experiment.Catalogue) ?? Partial(path, []);
    }

    private static StoredModel Partial(string path, Dictionary<string, string> settings, string[]? classes = null) =>
        new(path, new() { Settings = settings, Classes = classes }, DescriptionOrigin.Partial);

    // nanoGPT's n_head is the heads of gpt. A model from a plug-in may use nanoGPT's own names for its options.
    private static Dictionary<string, string> CheckpointSettings(string path, ModelSection model) =>
        (from argument in StateDictReader.ReadModelArguments(path)
         let key = argument.Key == "n_head" && model.Options["n_head"] is null ? "heads" : argument.Key
         where model.Options[key] is int
         select KeyValuePair.Create($"model.{key}", argument.Value.ToString(CultureInfo.InvariantCulture)))
        .DistinctBy(setting => setting.Key).ToDictionary();

    private static string[]? ClassesOf(string? json)
    {
        try
        {
            return json is not null && JsonSerializer.Deserialize<string[]>(json) is { } names && !names.Contains(null) ? names : null;
        }
        catch (JsonException)
        {
            // Other programs may use the same key for something else.
            return null;
        }
    }

    // A model file may have no description, but its run directory has what it consists of.
    private static StoredModel? OfRun(string path, Catalogue catalogue)
    {
        var folder = new RunFolder(System.IO.Path.GetDirectoryName(path)!);
        if (System.IO.Path.GetFileNameWithoutExtension(path) != "model" || RunFolder.Lacks(folder.Manifest))
            return null;
        var manifest = Try(() => Manifest.Read(folder.Manifest));
        var text = Try(() => InputFile.Read(folder.Experiment, file => new StreamReader(file).ReadToEnd()));
        if (manifest is null || text is null)
            return manifest?.Classes is { } classes ? Partial(path, [], [.. classes]) : null;
        var settings = ModelDescription.SettingsOf(text);
        if (manifest.Program is { } program)
            settings[ModelDescription.ProgramHash] = program.Sha256;
        var description = new ModelDescription
        {
            Settings = settings,
            Columns = settings.GetValueOrDefault("data.source") is "csv" or "parquet"
                ? Try(() => PartitionedDataLoader.Read(ExperimentFile.LoadStored(folder.Experiment, catalogue)).Columns)
                : null,
            Classes = manifest.Classes,
            Normalisation = manifest.Normalisation ?? (text.Contains("\n  normalise:", StringComparison.Ordinal) ? new([], []) : null),
        };
        return new(path, description, DescriptionOrigin.Run);
    }

    // The parameters are usable even if the other files of the run are not.
    private static T? Try<T>(Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (InputException)
        {
            return null;
        }
    }
}

/// <summary>Where the description of a <see cref="StoredModel"/> comes from.</summary>
internal enum DescriptionOrigin
{
    /// <summary>The file contains it.</summary>
    File,

    /// <summary>It was reconstructed from the run directory, because the file has none.</summary>
    Run,

    /// <summary>The file records little or nothing, so a missing entry does not mean that the training lacked it.</summary>
    Partial,
}
