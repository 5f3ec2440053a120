namespace Starling.Files.Datasets;

/// <summary>Reads records of the binary versions of CIFAR-10 and CIFAR-100: labels of one byte each, then 3 × 32 × 32 bytes of pixels,
/// channel by channel.</summary>
internal static class CifarFile
{
    /// <summary>Bytes of pixels in a record.</summary>
    public const int Pixels = 3 * 32 * 32;

    /// <summary>Like <see cref="Read"/>, for a batch of the Python version, which torchvision downloads.</summary>
    /// <exception cref="InputException">The pickle has other content.</exception>
    public static void ReadPickle(string where, Stream stream, int classes, Span<byte> pixels, Span<int> labels)
    {
        var content = PickleReader.Read(where, stream, PickleObjects.CreateDefault()) as Dictionary<object, object?> ?? [];
        var batch = content.ToLookup(entry => entry.Key is byte[] key ? Encoding.Latin1.GetString(key) : entry.Key, entry => entry.Value);
        var stored = PickledArray.ListItems(batch["fine_labels"].Concat(batch["labels"]).FirstOrDefault()) ?? [];
        int[] numbers = [.. stored.Select(label => label is long number && number >= 0 && number < classes ? (int)number : -1)];
        if (batch["data"].FirstOrDefault() is not PickledArray { Type: NpyType.UInt8, Shape: [_, Pixels] } data
            || data.Count != pixels.Length || numbers.Length != labels.Length || numbers.Contains(-1))
        {
            throw new InputException(
                $"{where}: expected {labels.Length} images with labels from 0 to {classes - 1}; download the original file again.");
        }

        data.CopyBytes(pixels);
        numbers.CopyTo(labels);
    }

    /// <summary>Reads one file.</summary>
    /// <param name="where">File, for messages.</param>
    /// <param name="stream">The file's content.</param>
    /// <param name="labelBytes">Labels of a record, of which the last counts.</param>
    /// <param name="classes">Number of classes.</param>
    /// <param name="pixels">Takes the pixels, <see cref="Pixels"/> bytes of each record.</param>
    /// <param name="labels">Takes the labels, 0 to <paramref name="classes"/> − 1: as many as the file has records.</param>
    /// <exception cref="InputException">A label is too large, or bytes are left over.</exception>
    /// <exception cref="EndOfStreamException">The file is too short.</exception>
    public static void Read(string where, Stream stream, int labelBytes, int classes, Span<byte> pixels, Span<int> labels)
    {
        for (var i = 0; i < labels.Length; i++)
        {
            for (var label = 0; label < labelBytes; label++)
                labels[i] = stream.ReadByte();
            if (labels[i] >= classes)
            {
                throw new InputException(
                    $"{where}: record {i} has label {labels[i]}, but the largest valid label is {classes - 1}; download the "
                    + "original file again.");
            }

            stream.ReadExactly(pixels.Slice(i * Pixels, Pixels));
        }

        if (stream.ReadByte() >= 0)
            throw new InputException($"{where}: the file has more than {labels.Length} records; download the original file again.");
    }
}
