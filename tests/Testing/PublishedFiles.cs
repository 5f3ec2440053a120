using System.Buffers.Binary;
using System.IO.Compression;
using System.Runtime.InteropServices;

namespace Starling.Testing;

/// <summary>Small files in the layout of public data sets. The k-th stored pixel is k mod 251.</summary>
public static class PublishedFiles
{
    /// <summary>Writes both files of SVHN into a data folder: one compressed with labels as bytes, one plain with doubles.</summary>
    public static void WriteSvhn(string data, params byte[] labels)
    {
        var folder = Directory.CreateDirectory(Path.Combine(data, "svhn")).FullName;
        byte[] header = [.. "MATLAB 5.0 MAT-file".PadRight(124).Select(letter => (byte)letter), 0, 1, .. "IM"u8];
        var images = Matrix('X', [32, 32, 3, labels.Length], Element(2, Pixels(3072 * labels.Length)));
        File.WriteAllBytes(Path.Combine(folder, "train_32x32.mat"), [.. header, .. Compressed(images), .. Compressed(Labels(2, labels))]);
        File.WriteAllBytes(Path.Combine(folder, "test_32x32.mat"), [.. header, .. images, .. Labels(9, MemoryMarshal.AsBytes<double>([.. labels]))]);

        byte[] Labels(int type, ReadOnlySpan<byte> content) => Matrix('y', [labels.Length, 1], Element(type, content));
    }

    /// <summary>Writes the archive of EMNIST with one split into a data folder.</summary>
    public static void WriteEmnist(string data, string split, params byte[] labels)
    {
        using var archive = ZipFile.Open(Path.Combine(Directory.CreateDirectory(Path.Combine(data, "emnist")).FullName, "gzip.zip"), ZipArchiveMode.Create);
        foreach (var part in (string[])["train", "test"])
        {
            Add($"{part}-images-idx3", [0x803, labels.Length, 28, 28], Pixels(784 * labels.Length));
            Add($"{part}-labels-idx1", [0x801, labels.Length], labels);
        }

        void Add(string name, int[] head, byte[] content)
        {
            using var file = new GZipStream(archive.CreateEntry($"gzip/emnist-{split}-{name}-ubyte.gz").Open(), CompressionMode.Compress);
            file.Write([.. Words([.. head.Select(BinaryPrimitives.ReverseEndianness)]), .. content]);
        }
    }

    private static byte[] Pixels(int count) => [.. Enumerable.Range(0, count).Select(k => (byte)(k % 251))];

    private static byte[] Words(params int[] words) => MemoryMarshal.AsBytes<int>(words).ToArray();

    private static byte[] Element(int type, ReadOnlySpan<byte> content) => [.. Words(type, content.Length), .. content, .. new byte[-content.Length & 7]];

    private static byte[] Matrix(char name, int[] shape, byte[] numbers) =>
        Element(14, [.. Element(6, Words(6, 0)), .. Element(5, Words(shape)), .. Words(0x10001, name), .. numbers]);

    private static byte[] Compressed(byte[] element)
    {
        using var packed = new MemoryStream();
        using (var zlib = new ZLibStream(packed, CompressionMode.Compress, leaveOpen: true))
            zlib.Write(element);
        return [.. Words(15, (int)packed.Length), .. packed.ToArray()];
    }
}
