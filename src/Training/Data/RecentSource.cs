namespace Starling.Training.Data;

/// <summary>
/// What was read last, for experiments that follow one another, or run side by side, over the same files. Files that changed since are read
/// anew.
/// </summary>
internal sealed class RecentSource
{
    // What these read depends neither on the seed nor on how the samples are dealt.
    private static readonly Kind<SourceData, DataTask>[] _sources =
    [
        DigitsSource.Kind, IdxSource.FashionMnist, IdxSource.Mnist, CifarSource.Ten, CifarSource.Hundred, CsvSource.Kind, NpzSource.Kind,
        FederatedNpzSource.Kind, LibsvmSource.Kind, ParquetSource.Kind, ImagesSource.Kind, LeafSource.Kind,
        SvhnSource.Kind, EmnistSource.Kind,
    ];

    private static readonly string[] _dealing =
    [
        SourceOptions.TestFraction.Name, SourceOptions.LossSamples.Name, DataOrder.Key.Name,
        .. SourceOptions.Dealt.Select(option => option.Name),
    ];

    private readonly Lock _lock = new();
    private Key? _key;
    private SourceData? _data;

    /// <summary>The samples of a source, read where they are not those that were asked for last.</summary>
    /// <exception cref="InputException">As <see cref="DataLoader.Load"/>.</exception>
    public SourceData Read(Kind<SourceData, DataTask> source, OptionValues options, DataTask task)
    {
        if (!_sources.Contains(source))
            return source.Create(options, task);
        var (column, file) = (task.PartitionOptions.TextOrNull("column"), task.PartitionOptions.TextOrNull("path"));
        var read = new OptionValues(options.Where(option => !_dealing.Contains(option.Name)));
        string?[] paths = [file, .. read.Select(option => option.Value as string)];
        var stamps = string.Concat(paths.Select(StampOf));
        var reading = (task.Origin.Reading, task.Normalises, task.NormalisesColumns, task.Origin.IsStored);
        var needs = (task.NeedsImages, task.NeedsTwoClasses, task.NeedsClientTests);
        var key = new Key(source, read, column, file, task.Labels, needs, reading, stamps);
        lock (_lock)
        {
            if (_data is null || key != _key)
            {
                // The former samples make room first.
                (_key, _data) = (null, null);
                (_data, _key) = (source.Create(options, task), key);
            }

            return _data;
        }
    }

    private static string StampOf(string? path)
    {
        IEnumerable<FileInfo> files = File.Exists(path) ? [new(path)]
            : Directory.Exists(path) ? new DirectoryInfo(path).EnumerateFiles("*", SearchOption.AllDirectories)
            : [];
        return string.Concat(files.Select(file => $"{file.FullName}\n{file.Length} {file.LastWriteTimeUtc.Ticks}\n"));
    }

    private sealed record Key(
        Kind<SourceData, DataTask> Source,
        OptionValues Options,
        string? Column,
        string? Partition,
        LabelUse Labels,
        (bool Images, bool TwoClasses, bool ClientTests) Needs,
        (EarlierReading Reading, bool Normalises, bool NormalisesColumns, bool IsStored) Reading,
        string Files);
}
