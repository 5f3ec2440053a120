using System.Formats.Tar;
using System.IO.Compression;

namespace Starling.Training.Tests.Data.Sources;

[Integration]
public sealed class ImageSourcesTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Slow]
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Cifar10_IsReadPackedAndUnpacked(bool packed)
    {
        WriteCifar(packed, batches: 6);
        var data = Load(CifarSource.Ten);
        var pixels = new float[CifarFile.Pixels];
        data.Train.Gather([40_000], pixels);

        Assert.Equal((50_000, 10_000, new ImageShape(3, 32, 32)), (data.Train.Count, data.Test!.Count, data.Train.Image));
        Assert.Equal([1, 5], (int[])[data.Train.Labels[0], data.Train.Labels[40_000]]);
        Assert.Equal(6, data.Test.Labels[0]);
        Assert.Equal(5 / 255f, pixels[0]);
    }

    [Slow]
    [Fact]
    public void Cifar100_HasFineLabels()
    {
        foreach (var (name, records) in CifarArchive.Hundred.Files)
        {
            var file = new byte[records * (CifarFile.Pixels + 2)];
            for (var i = 0; i < records; i++)
                ((byte[])[19, (byte)(99 - (i % 100)), 7]).CopyTo(file, i * (CifarFile.Pixels + 2));
            Directory.CreateDirectory(Path.GetDirectoryName(_folder["cifar100/" + name])!);
            File.WriteAllBytes(_folder["cifar100/" + name], file);
        }

        var data = Load(CifarSource.Hundred);
        var pixels = new float[CifarFile.Pixels];
        data.Test!.Gather([9_999], pixels);

        Assert.Equal((50_000, 10_000, 100), (data.Train.Count, data.Test.Count, data.Train.Classes));
        Assert.Equal([99, 98, 97], data.Train.Labels[..3]);
        Assert.Equal([7 / 255f, 0], pixels[..2]);
    }

    [Slow]
    [Fact]
    public void Cifar10_WithABatchMissing_IsRefused()
    {
        WriteCifar(packed: true, batches: 5);

        Refusal.Says("contains only 5 of 6 batches", () => Load(CifarSource.Ten));
    }

    [Fact]
    public void Mnist_OfAnotherShape_IsRefused()
    {
        Directory.CreateDirectory(_folder["mnist"]);
        foreach (var part in (string[])["train", "t10k"])
        {
            _folder.Write($"mnist/{part}-images-idx3-ubyte", [0, 0, 8, 3, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 1, 7]);
            _folder.Write($"mnist/{part}-labels-idx1-ubyte", [0, 0, 8, 1, 0, 0, 0, 1, 0]);
        }

        Refusal.Says("the shape is (1, 1, 1), but mnist has (60000, 28, 28)", () => Load(IdxSource.Mnist));
    }

    private FederatedData Load(Kind<SourceData, DataTask> source) =>
        (Given.Task with { Store = new DataStore(new DataFolders(_folder.Path, [])) }).Load(source, ("clients", 2));

    // Batch b holds the label b in every record and b in the first pixel.
    private void WriteCifar(bool packed, int batches)
    {
        var folder = Directory.CreateDirectory(_folder["cifar10/cifar-10-batches-bin"]).FullName;
        for (var b = 1; b <= batches; b++)
        {
            var file = new byte[10_000 * (CifarFile.Pixels + 1)];
            for (var i = 0; i < 10_000; i++)
                file.AsSpan(i * (CifarFile.Pixels + 1), 2).Fill((byte)b);
            File.WriteAllBytes(Path.Combine(folder, b < 6 ? $"data_batch_{b}.bin" : "test_batch.bin"), file);
        }

        if (!packed)
            return;
        using (var gzip = new GZipStream(File.Create(_folder["cifar10/cifar-10-binary.tar.gz"]), CompressionLevel.Fastest))
            TarFile.CreateFromDirectory(folder, gzip, includeBaseDirectory: true);
        Directory.Delete(folder, recursive: true);
    }
}
