using System.IO.Compression;
using System.Security.Cryptography;
using Starling.Training.Tests.Data.Catalogue;

namespace Starling.Training.Tests.Data.Sources;

public sealed class SvhnAndEmnistTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Svhn_IsStoredByColumns_AndTenIsTheDigitZero()
    {
        PublishedFiles.WriteSvhn(_folder["published"], 1, 10, 9);
        Download("svhn");
        var data = Load(SvhnSource.Kind);

        Assert.Equal([1, 0, 9], data.Train.Labels);
        Assert.Equal((3072 + 2048 + (7 * 32) + 5) % 251 / 255f, Second(data.Train)[2048 + (5 * 32) + 7]);
        Assert.Equal(data.Train.Sha256, data.Test!.Sha256);
    }

    [Fact]
    public void Svhn_CutOrChanged_IsRefusedWithItsFile()
    {
        const string name = "svhn/train_32x32.mat";
        PublishedFiles.WriteSvhn(_folder.Path, 1, 2);
        var whole = File.ReadAllBytes(_folder[name]);
        foreach (var damaged in (byte[][])[[], whole[..128], whole[..200], whole[..^1], [.. whole[..^1], (byte)~whole[^1]]])
            Refusal.Says(_folder.Write(name, damaged), () => Load(SvhnSource.Kind));
        PublishedFiles.WriteSvhn(_folder.Path, 0, 2);
        Refusal.Says("y with n labels from 1 to 10", () => Load(SvhnSource.Kind));
    }

    [Theory]
    [InlineData("balanced", 0, 47)]
    [InlineData("byclass", 0, 62)]
    [InlineData("letters", 1, 26)]
    [InlineData("digits", 0, 10)]
    public void Emnist_IsTransposed_PackedAndUnpacked(string split, byte first, int classes)
    {
        PublishedFiles.WriteEmnist(_folder["published"], split, first, (byte)(first + classes - 1));
        Download("emnist");
        var data = Load(EmnistSource.Kind, ("split", split));
        ZipFile.ExtractToDirectory(_folder["emnist/gzip.zip"], _folder["emnist"]);
        File.Delete(_folder["emnist/gzip.zip"]);

        Assert.Equal((classes, 0, classes - 1), (data.Train.Classes, data.Train.Labels[0], data.Test!.Labels[1]));
        Assert.Equal((784 + (7 * 28) + 5) % 251 / 255f, Second(data.Train)[(5 * 28) + 7]);
        Assert.Equal(data.Sha256, Load(EmnistSource.Kind, ("split", split)).Sha256);
    }

    [Fact]
    public void Emnist_WithoutTheSplitOrWithOtherLabels_IsRefused()
    {
        PublishedFiles.WriteEmnist(_folder.Path, "letters", 0, 1);

        Refusal.Says("the archive does not contain gzip/emnist-balanced-train-images", () => Load(EmnistSource.Kind));
        Refusal.Says("expected 2 labels from 1 to 26", () => Load(EmnistSource.Kind, ("split", "letters")));
    }

    [Fact]
    public void Femnist_SaysHowItIsRead() => Refusal.Says("column: writer_id", () => DataCatalogue.Find("femnist"));

    // The catalogue's names of files, with the checksums of the small ones.
    private void Download(string name)
    {
        var entry = DataCatalogue.Find(name);
        foreach (var file in entry.Files)
        {
            var content = File.ReadAllBytes(_folder[$"published/{name}/{file.Name}"]);
            using var server = new FakeServer(content);
            var small = new RemoteFile(file.Name, "http://test.invalid/", content.Length, Convert.ToHexStringLower(SHA256.HashData(content)));
            new DataStore(new(_folder.Path, []), () => new HttpClient(server, disposeHandler: false)).Fetch(entry with { Files = [small] });
        }
    }

    private FederatedData Load(Kind<SourceData, DataTask> source, params (string, object?)[] options) =>
        (Given.Task with { Store = new(new(_folder.Path, [])) }).Load(source, [("clients", 1), .. options]);

    private static float[] Second(Dataset samples)
    {
        var pixels = new float[samples.Features];
        samples.Gather([1], pixels);
        return pixels;
    }
}
