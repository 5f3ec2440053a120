using System.Formats.Tar;

namespace Starling.Training.Data.Sources;

/// <summary>CIFAR-10 and CIFAR-100 in either version, as the archive or unpacked, each pixel p ÷ 255 with p = 0 … 255.</summary>
internal sealed class CifarSource
{
    private readonly CatalogueEntry _entry;
    private readonly CifarArchive _archive;
    private readonly byte[] _pixels;
    private readonly int[] _labels;

    private CifarSource(CatalogueEntry entry, CifarArchive archive)
    {
        var records = archive.Files.Sum(file => file.Records);
        (_entry, _archive, _pixels, _labels) = (entry, archive, new byte[records * CifarFile.Pixels], new int[records]);
    }

    public static Kind<SourceData, DataTask> Ten { get; } = CreateKind("cifar10", "60,000 colour images, 32x32 pixels.", CifarArchive.Ten);

    public static Kind<SourceData, DataTask> Hundred { get; } =
        CreateKind("cifar100", "60,000 colour images in 100 classes, 32x32 pixels.", CifarArchive.Hundred);

    private static Kind<SourceData, DataTask> CreateKind(string name, string summary, CifarArchive archive) => new(
        name, summary, SourceOptions.Dealt,
        (_, task) => Load(DataCatalogue.Find(name), archive, task.Store.Fetch(DataCatalogue.Find(name))))
    { Traits = SourceOptions.Labelled };

    private static SourceData Load(CatalogueEntry entry, CifarArchive archive, string folder)
    {
        if (!entry.IsIn(folder))
            archive = archive.ToPython();
        var source = new CifarSource(entry, archive);
        var packed = Path.Combine(folder, archive.Name);

        // torchvision keeps both, and the extracted files are faster to read.
        var isExtracted = archive.LabelBytes is null && archive.Files.All(file => File.Exists(Path.Combine(folder, file.Name)));
        if (File.Exists(packed) && !isExtracted)
            InputFile.Read(packed, file => source.ReadArchive(packed, file));
        else
            source.ReadUnpacked(folder);
        return new SourceData(source.Take(0, entry.TrainSamples), source.Take(entry.TrainSamples, entry.TestSamples));
    }

    private void ReadUnpacked(string folder)
    {
        foreach (var (name, _) in _archive.Files)
            InputFile.Read(Path.Combine(folder, name), file => ReadPart(file.Name, file, name));
    }

    private int ReadArchive(string path, FileStream file)
    {
        using var tar = new TarReader(new GZipStream(file, CompressionMode.Decompress));
        var found = 0;
        while (tar.GetNextEntry() is { } item)
        {
            if (item.DataStream is { } content)
                found += ReadPart($"{path}, {item.Name}", content, item.Name);
        }

        return found == _archive.Files.Length
            ? found
            : throw new InputException(
                $"{path}: the archive contains only {found} of {_archive.Files.Length} batches; download the original file.");
    }

    // 1 where the name is that of a file with samples.
    private int ReadPart(string where, Stream content, string name)
    {
        var first = 0;
        foreach (var (part, records) in _archive.Files)
        {
            if (part == name)
            {
                var pixels = _pixels.AsSpan(first * CifarFile.Pixels, records * CifarFile.Pixels);
                if (_archive.LabelBytes is { } labelBytes)
                    CifarFile.Read(where, content, labelBytes, _entry.Classes, pixels, _labels.AsSpan(first, records));
                else
                    CifarFile.ReadPickle(where, content, _entry.Classes, pixels, _labels.AsSpan(first, records));
                return 1;
            }

            first += records;
        }

        return 0;
    }

    private Dataset Take(int first, int count)
    {
        var end = first + count;
        var pixels = SampleMemory.Allocate((end - first) * CifarFile.Pixels);
        _pixels.AsSpan(first * CifarFile.Pixels, pixels.Length).CopyTo(pixels);
        return Dataset.OfBytes(pixels, CifarFile.Pixels, 255, _labels[first..end], _entry.Classes, _entry.Image);
    }
}
