using System.IO.Compression;
using System.Text;
using static Starling.Testing.TestImages;

namespace Starling.Training.Tests.Data.Sources;

/// <summary>Folders of pictures.</summary>
public sealed class ImagesSourceTests : IDisposable
{
    // A grey JPEG of 8x8 pixels, all 128.
    private static readonly byte[] Jpeg = Convert.FromBase64String(
        "/9j/4AAQSkZJRgABAQAAAQABAAD/2wBDAAgGBgcGBQgHBwcJCQgKDBQNDAsLDBkSEw8UHRofHh0aHBwgJC4nICIsIxwcKDcpLDAxNDQ0Hyc5PTgyPC4zNDL/"
        + "wAALCAAIAAgBAREA/8QAFAABAAAAAAAAAAAAAAAAAAAAAP/EABQQAQAAAAAAAAAAAAAAAAAAAAD/2gAIAQEAAD8AP//Z");

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    // Other systems cannot have both "b" and "B".
    [LinuxFact]
    public void Folders_AreClassesInTheOrderOfTheirNames()
    {
        Write("b/1.png", Png(3, 1, 2, 0, 51, 102, 153, 204, 255));
        Write("B/2.png", Png(3, 1, 2, 255, 0, 0, 0, 0, 0));
        Write("b/.hidden", [1]);
        var data = Load();

        Assert.Equal(new ImageShape(3, 1, 2), data.Train.Image);
        Assert.Equal(["B", "b"], data.ClassNames);
        Assert.Equal([0, 1], data.Train.Labels.ToArray());
        Assert.Equal([1, 0, 0, 0, 0, 0, 0, 0.6f, 0.2f, 0.8f, 0.4f, 1], Features(data.Train));
        Assert.Contains("2 labels are mapped to classes 0 to 1: B is class 0, b is class 1", Assert.Single(data.Notes));
    }

    [Fact]
    public void TestImages_MayHaveAFolderOfTheirOwn()
    {
        Write("train/cat/1.png", Png(1, 1, 1, 0));
        Write("train/dog/1.png", Png(1, 1, 1, 51));
        Write("test/dog/1.png", Png(1, 1, 1, 255));
        var data = Load();

        Assert.Equal([0, 0.2f], Features(data.Train));
        Assert.Equal([1], Features(data.Test!));
        Assert.Equal([1], data.Test!.Labels.ToArray());
        Write("test/dgo/1.png", Png(1, 1, 1, 255));
        Refusal.Says("train/ has no directory 'dgo'; rename or remove this test directory", () => Load());
    }

    [Fact]
    public void AnArchive_IsReadAsItsFolder()
    {
        Write("a/1.png", Png(1, 1, 1, 9));
        Write("b/1.png", Png(1, 1, 1, 8));
        var folder = Load();
        var (first, second) = (_folder["1.zip"], _folder["2.zip"]);
        foreach (var path in (string[])[first, second])
        {
            using var packed = InputFolder.Pack(_folder["images"]);
            using var file = File.Create(path);
            packed.CopyTo(file);
        }

        Assert.Equal(File.ReadAllBytes(first), File.ReadAllBytes(second));
        Assert.Equal(folder.Sha256, Load(first).Sha256);
    }

    [Fact]
    public void ArchivesOfFileManagers_HaveTheFolderItself()
    {
        Write("cat/1.png", Png(1, 1, 1, 9));
        Write("dog/1.png", Png(1, 1, 1, 8));
        var expected = Load().Sha256;

        foreach (var form in (string[])["{0}", "pictures/{0}", "my/pictures/{0}", "pictures\\{0}"])
        {
            using (var archive = ZipFile.Open(_folder["a.zip"], ZipArchiveMode.Create))
            {
                foreach (var name in (string[])["cat/1.png", "dog/1.png"])
                {
                    var path = string.Format(null, form, name);
                    archive.CreateEntryFromFile(Path.Combine(_folder["images"], name), form.Contains('\\') ? path.Replace('/', '\\') : path);
                }

                archive.CreateEntry("pictures/Thumbs.db");
                archive.CreateEntry("__MACOSX/pictures/cat/._1.png");
            }

            Assert.Equal(expected, Load(_folder["a.zip"]).Sha256);
            File.Delete(_folder["a.zip"]);
        }

        Write("my/notes.txt", [1]);
        Refusal.Says("images/my/notes.txt: expected a PNG", () => Load());
    }

    [Fact]
    public void NamesInTheEncodingOfWindowsArchives_StayApart()
    {
        using (var archive = new ZipArchive(File.Create(_folder["a.zip"]), ZipArchiveMode.Create, leaveOpen: false, Encoding.Latin1))
        {
            foreach (var name in (string[])["B\u0084r/1.png", "B\u0094r/2.png"])
            {
                using var entry = archive.CreateEntry(name).Open();
                entry.Write(Png(1, 1, 1, 9));
            }
        }

        Assert.Equal(["Bär", "Bör"], Load(_folder["a.zip"]).ClassNames);
    }

    // Two pixels, 51 and 255, in each of the eight ways that a camera can be held.
    [Theory]
    [InlineData(1, 1, 2, "51 255")]
    [InlineData(2, 1, 2, "255 51")]
    [InlineData(3, 1, 2, "255 51")]
    [InlineData(4, 1, 2, "51 255")]
    [InlineData(5, 2, 1, "51 255")]
    [InlineData(6, 2, 1, "51 255")]
    [InlineData(7, 2, 1, "255 51")]
    [InlineData(8, 2, 1, "255 51")]
    public void Pictures_AreTurnedAsTheyWereTaken(byte orientation, int height, int width, string pixels)
    {
        byte[] exif = [.. "MM\0*\0\0\0\u0008\0\u0001\u0001\u0012\0\u0003\0\0\0\u0001\0"u8, orientation, 0, 0, 0, 0, 0, 0];
        var png = Png(1, 1, 2, 51, 255);
        Write("a/1.png", [.. png[..33], .. Chunk("eXIf"u8, exif), .. png[33..]]);
        var data = Load();

        Assert.Equal(new ImageShape(1, height, width), data.Train.Image);
        Assert.Equal(pixels, string.Join(' ', Features(data.Train).Select(pixel => pixel * 255)));
        var stored = DataLoader.Load(
            ImagesSource.Kind, ImagesSource.Kind.Values(("path", _folder["images"]), ("clients", 1), ("test_fraction", 0.0)),
            Given.Task with { Origin = new() { Reading = EarlierReading.AsStored } });
        Assert.Equal([0.2f, 1], Features(stored.Train));
    }

    [Fact]
    public void DamagedArchives_AreRefused()
    {
        Write("a/1.jpg", Jpeg);
        using (var packed = InputFolder.Pack(_folder["images"]))
        {
            var bytes = new byte[packed.Length];
            packed.ReadExactly(bytes);
            bytes[100] ^= 1;
            Refusal.Says("a.zip, a/1.jpg: the file is damaged (The CRC", () => Load(_folder.Write("a.zip", bytes)));
            Refusal.Says("a.zip: the file is damaged", () => Load(_folder.Write("a.zip", bytes[..^30])));
        }

        using (var archive = ZipFile.Open(_folder["b.zip"], ZipArchiveMode.Create))
        {
            archive.CreateEntry("a/1.jpg");
            archive.CreateEntry("a/1.jpg");
        }

        Refusal.Says("b.zip: the archive contains the file a/1.jpg twice", () => Load(_folder["b.zip"]));
    }

    [Fact]
    public void Jpeg_IsDecoded()
    {
        Write("a/1.jpg", Jpeg);

        var data = Load();

        Assert.Equal(new ImageShape(1, 8, 8), data.Train.Image);
        Assert.All(Features(data.Train), pixel => Assert.Equal(128 / 255f, pixel));
    }

    [Fact]
    public void ImagesOfAnotherSize_AreNamedWithBothSizes()
    {
        Write("a/1.png", Png(1, 2, 3, 0, 0, 0, 0, 0, 0));
        Write("b/2.png", Png(3, 3, 2, new byte[18]));

        Refusal.Says($"{_folder["images"]}/b/2.png: the image has 2x3 pixels and 3 channels, but {_folder["images"]}/a/1.png is read with 3x2 pixels and 1 channel;", () => Load());
    }

    [Theory]
    [InlineData("grey grey rgb")]
    [InlineData("grey rgb grey")]
    [InlineData("rgb grey rgb")]
    [InlineData("rgb rgb grey")]
    public void GreyImagesAmongRgb_AreRepeatedOverTheChannels(string order)
    {
        var areGrey = Array.ConvertAll(order.Split(' '), kind => kind == "grey");
        foreach (var (isGrey, name) in areGrey.Zip(["train/a/1.png", "train/b/1.PNG", "test/a/1.png"]))
            Write(name, isGrey ? Png(1, 1, 2, 51, 255) : Png(3, 1, 2, 0, 51, 102, 153, 204, 255));
        float[] grey = [0.2f, 1, 0.2f, 1, 0.2f, 1];
        float[] rgb = [0, 0.6f, 0.2f, 0.8f, 0.4f, 1];

        var data = Load();

        Assert.Equal(areGrey.SelectMany(isGrey => isGrey ? grey : rgb), Features(data.Train).Concat(Features(data.Test!)));
        Assert.Contains($"grey images ({areGrey.Count(isGrey => isGrey)} of 3)", Assert.Single(data.Notes, note => note.Contains("grey", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("photo/cat/1.png", "sketch/cat/1.png")]
    [InlineData("train/n01/images/1.png", "val/images/1.png")]
    [InlineData("train/n01/1.png", "test/images/1.png")]
    public void PublishedLayouts_PointToTheRecipe(string first, string second)
    {
        Write(first, Png(1, 1, 1, 0));
        Write(second, Png(1, 1, 1, 0));

        Refusal.Says("use a PyTorch Dataset or a task. See the recipe in docs/guides/integrations.md#image-domains.", () => Load());
        Assert.Contains("## Image domains", File.ReadAllLines(SourceTree.Path("docs/guides/integrations.md")));
    }

    [Fact]
    public void DamagedImages_AreNamed()
    {
        var png = Png(1, 8, 8, new byte[64]);
        var flipped = (byte[])png.Clone();
        flipped[45] ^= 1;
        foreach (var (content, expected) in ((byte[], string)[])[
            (png[..^20], "damaged; replace it"), (flipped, "damaged"), (Jpeg[..^9], "damaged"), (Jpeg[..20], "damaged"),
            ([.. "GIF89a"u8], "expected a PNG or JPEG image, but found a text file; convert it, or remove it"), ([], "but found an empty file"),
            (PngOf(16, 1, 1, 1, [0, 0]), "the image has 16 bits per channel; save it with 8"),
            (Png(1, 10_000, 10_000, 0), "10000x10000 pixels exceed the maximum of")])
        {
            Write("a/1.png", content);
            Refusal.Says("a/1.png: ", () => Load());
            Refusal.Says(expected, () => Load());
        }
    }

    [Fact]
    public void ValidationImages_AreTheTestSet_UnlessThereIsOne()
    {
        Write("train/a/1.png", Png(1, 1, 1, 1));
        Write("train/b/1.png", Png(1, 1, 1, 2));
        Write("val/b/1.png", Png(1, 1, 1, 255));
        Assert.Equal([1f], Features(Load().Test!));

        Write("test/a/1.png", Png(1, 1, 1, 0));
        Assert.Equal([0f], Features(Load().Test!));
        Assert.Contains("val/ is not used", string.Concat(Load().Notes));
    }

    [Fact]
    public void OtherLayouts_AreRefused()
    {
        Refusal.Says("nothing: there is no such file", () => Load(_folder["nothing"]));
        Refusal.Says("expected a directory or a zip archive, but found a text file", () => Load(_folder.Write("a.txt", "a")));
        Write("1.png", Png(1, 1, 1, 0));
        Refusal.Says("images/1.png: images must be in CLASS/, or in train/CLASS/ and test/CLASS/; move or remove this file", () => Load());
        File.Delete(_folder["images/1.png"]);
        Refusal.Says("images: there are no training samples", () => Load());
        Write("a/1.png", Png(1, 1, 1, 0));
        Write("test/a/1.png", Png(1, 1, 1, 0));
        Refusal.Says("images: the two directory layouts are mixed", () => Load());
    }

    private static float[] Features(Dataset data)
    {
        var features = new float[data.Count * data.Features];
        data.Gather([.. Enumerable.Range(0, data.Count)], features);
        return features;
    }

    private void Write(string name, byte[] content)
    {
        var path = Path.Combine(_folder["images"], name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllBytes(path, content);
    }

    private FederatedData Load(string? path = null) =>
        Given.Task.Load(ImagesSource.Kind, ("path", path ?? _folder["images"]), ("clients", 1), ("test_fraction", 0.0));
}
