namespace Starling.Training.Data.Sources;

/// <summary>EMNIST: IDX files in one archive, whose pictures are stored column by column; each pixel p ÷ 255 with p = 0 … 255.</summary>
internal static class EmnistSource
{
    private const int Side = 28;

    public static Kind<SourceData, DataTask> Kind { get; } = new(
        "emnist",
        "Handwritten digits and letters, 28x28 pixels.",
        [
            Option.Choice(
                "split", "balanced", "The EMNIST split: balanced has 47 classes, byclass 62, letters 26 and digits 10.",
                "balanced", "byclass", "letters", "digits"),
            .. SourceOptions.Dealt,
        ],
        (o, task) => Load(o.Text("split"), task.Store))
    { Traits = SourceOptions.Labelled };

    private static SourceData Load(string split, DataStore store)
    {
        string[] names =
        [
            .. from part in (string[])["train", "test"]
               from content in (string[])["images-idx3", "labels-idx1"]
               select $"gzip/emnist-{split}-{part}-{content}-ubyte.gz",
        ];
        var extracted = Array.ConvertAll(names, name => Path.GetFileNameWithoutExtension(name));
        var entry = DataCatalogue.Find("emnist") with { Unpacked = names, TorchvisionFiles = [extracted] };
        var folder = store.Fetch(entry);
        if (!entry.IsIn(folder))
            names = extracted;
        var archive = Path.Combine(folder, entry.Files[0].Name);
        using var files = InputFolder.Open(File.Exists(archive) ? archive : folder);
        return names.Except(files.Files).FirstOrDefault() is { } missing
            ? throw new InputException($"{archive}: the archive does not contain {missing}; download the original file.")
            : new(Load(files, split, names[0], names[1]), Load(files, split, names[2], names[3]));
    }

    private static Dataset Load(InputFolder files, string split, string imageFile, string labelFile)
    {
        var (first, classes) = split switch { "balanced" => (0, 47), "byclass" => (0, 62), "letters" => (1, 26), _ => (0, 10) };
        var (images, labels) = (Read(files, imageFile, 3), Array.ConvertAll(Read(files, labelFile, 1).Data, label => label - first));
        if (images.Shape is not [> 0 and var count, Side, Side])
            throw new InputException($"{files.Where(imageFile)}: expected images of 28×28 pixels; download the original file.");
        if (labels.Length != count || Array.Exists(labels, label => label < 0 || label >= classes))
        {
            throw new InputException(
                $"{files.Where(labelFile)}: expected {count} labels from {first} to {first + classes - 1}; download the original file.");
        }

        ImageAxes.TurnUpright(images.Data, Side);
        return Dataset.OfBytes(images.Data, Side * Side, 255, labels, classes, new(1, Side, Side));
    }

    private static NpyArray<byte> Read(InputFolder files, string name, int dimensions)
    {
        using var file = files.OpenToSeek(name);
        return IdxFile.Read(files.Where(name), file, dimensions);
    }
}
