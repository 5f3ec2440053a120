namespace Starling.Training.Data.Sources;

/// <summary>Arrays <c>X</c> (samples, features…) and <c>y</c> (samples), optional <c>test_X</c> and <c>test_y</c>; values are used as they
/// are stored.</summary>
public static class NpzSource
{
    /// <summary>The catalogue entry for <c>data.source: npz</c>.</summary>
    public static Kind<SourceData, DataTask> Kind { get; } = new(
        "npz",
        "An NPZ file with the arrays X and y, and optionally test_X and test_y.",
        [SourceOptions.FileOrClients(FileFormat.Npz), SourceOptions.TestFraction, .. SourceOptions.Shape, .. SourceOptions.PerhapsDealt],
        (o, task) => Load(FileRules.From(o, task), task.PartitionOptions.TextOrNull("path")));

    private static SourceData Load(FileRules rules, string? partition)
    {
        if (PflLibFolder.Load(rules) is { } partitioned)
            return partitioned;

        // The partition's file may be this one.
        var alsoClient = partition is not null && Path.GetFullPath(partition) == Path.GetFullPath(rules.Path);
        var files = ClientFiles.Read(rules.Path, (path, file) =>
        {
            using var reader = NpzReader.Open(path, file, FileFormat.Npz);
            return Read(rules, path, reader, alsoClient);
        }, rules.LaterRules.IsStored);
        return ClientFiles.Load(rules, [.. files.Select(file => new ClientSamples(file.Client, file.Content.Train, file.Content.Test))]);
    }

    private static (StoredSamples Train, StoredSamples? Test) Read(FileRules rules, string path, NpzReader reader, bool alsoClient)
    {
        reader.RequireOnly(
            FileFormat.Npz, name => FileFormat.Npz.Arrays.Contains(name) || (alsoClient && FileFormat.Partition.Arrays.Contains(name)));
        var train = NpzArrays.Read(rules, reader, path, "X", "y");
        if (!reader.Contains("test_X") && !reader.Contains("test_y"))
            return (train, null);
        NpzArrays.RequireSameShape(reader, path, "test_X", "X");
        return (train, NpzArrays.Read(rules, reader, path, "test_X", "test_y"));
    }
}
