namespace Starling.Training.Partitioning;

/// <summary>Reads a partition from array <c>client</c> of an NPZ file.</summary>
internal static class FilePartition
{
    private const string ArrayName = "client";

    public static Kind<ClientPartition, Pool> Kind { get; } = new(
        "file",
        "Reads the partition from an NPZ file.",
        [Option.File("path", "An NPZ file whose array client gives the client of each training sample.", FileFormat.Partition)],
        (o, pool) => Read(o.Text("path"), pool.Samples, pool.Wanted))
    { Traits = [Trait.ClientCount.Provided] };

    // Where no number of clients is given, it is one more than the largest in the file.
    private static ClientPartition Read(string path, int samples, int? clients)
    {
        using var reader = NpzReader.Open(path, FileFormat.Partition);

        // The file may be that of the samples.
        reader.RequireOnly(
            FileFormat.Partition, name => name == ArrayName || (reader.Contains("X") && FileFormat.Npz.Arrays.Contains(name)));
        var header = reader.Header(ArrayName);
        if (header.Shape is not [var n] || n != samples)
        {
            throw new InputException(
                $"{path}, array '{ArrayName}': the shape is {header.ShapeText}, but it must be ({samples},), with one client for each "
                + "training sample that remains after data.test_fraction and data.train_samples, in dataset order.");
        }

        var stored = reader.ReadAsInt64(ArrayName).Data;
        var most = clients ?? samples;
        for (var i = 0; i < samples; i++)
        {
            if (stored[i] < 0 || stored[i] >= most)
            {
                throw new InputException(
                    $"{path}, array '{ArrayName}': sample {i} belongs to client {stored[i]}, but clients are numbered 0 to "
                    + $"{most - 1}; change the file or data.clients.");
            }
        }

        var owners = Array.ConvertAll(stored, owner => (int)owner);
        return ClientPartition.OfAll(owners, clients ?? (int)stored.Max() + 1, $"{path}, array '{ArrayName}'");
    }
}
