namespace Starling.Training.Data;

internal static class OwnSamples
{
    /// <summary>Loads all training samples of a source in the order of its file, with their labels as stored.</summary>
    public static Dataset Load(Kind<SourceData, DataTask> source, params IReadOnlyList<(string Name, object? Value)> options)
    {
        var task = new DataTask(default, new(Catalogue.DataFolders.Default)) { Labels = LabelUse.AsStored };
        return source.Create(source.Values(options), task).Samples;
    }
}
