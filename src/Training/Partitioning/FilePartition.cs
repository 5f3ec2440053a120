namespace Starling.Training.Partitioning;

/// <summary>Reads a partition as the client of each sample, or as the samples of each client.</summary>
internal static class FilePartition
{
    private const string ArrayName = "client";
    private const int Unused = -1;

    public static Kind<ClientPartition, Pool> Kind { get; } = new(
        "file",
        "Reads the partition from a file.",
        [Option.File("path", "A file with the sample indices of each client, or the client of each sample.", FileFormat.Partition)],
        (o, pool) => HasOwners(o.Text("path")) ? Read(o.Text("path"), pool.Samples, pool.Wanted) : ReadLists(o.Text("path"), pool))
    { Traits = [Trait.ClientCount.Provided] };

    // Unless its arrays are numbered, an NPZ file gets the errors of the format with the array client.
    private static bool HasOwners(string path)
    {
        if (!InputFile.Read(path, FileKind.IsZip) || StateDictReader.IsOne(path))
            return false;
        using var reader = NpzReader.Open(path, FileFormat.Partition);
        return reader.Names.Count == 1 || !reader.Names.All(name => name is [.., >= '0' and <= '9']);
    }

    private static ClientPartition ReadLists(string path, Pool pool)
    {
        var lists = IndexLists.Read(path, pool.SourceSamples);
        if (pool.Wanted is { } wanted && wanted != lists.Length)
            throw new InputException($"data.clients: {path} contains {lists.Length} clients, not {wanted}; use {lists.Length}.");
        var held = Array.ConvertAll(lists, list => list.Indices);
        if (pool.SourceRows is { } rows)
            held = [.. held.Select(list => list.Select(index => Array.BinarySearch(rows, index)).Where(row => row >= 0).ToArray())];
        var remarks = "";
        if (pool.SourceRows is not null)
            remarks += " The samples that data.test_fraction or data.train_samples sets aside are removed from the lists.";
        if (lists.Index().Any(list => list.Item.Name != $"{list.Index}"))
            remarks += $" Clients are numbered from 0 in the order {Names.List([.. lists.Select(list => list.Name)], "clients")}.";
        var partition = Assign(path, held, pool.Samples, remarks);
        return lists.Index().All(list => list.Item.Name == $"{list.Index}") ? partition : partition.WithNames(lists.Select(l => l.Name));
    }

    private static ClientPartition Assign(string path, int[][] held, int samples, string remarks = "")
    {
        var empty = Array.FindIndex(held, list => list.Length == 0);
        if (empty >= 0)
            throw new InputException($"{path}: client {empty} has no training samples; every client needs at least one.{remarks}");
        var uses = new int[samples];
        foreach (var sample in held.SelectMany(list => list))
            uses[sample]++;
        var repeated = uses.Count(count => count > 1);
        var unused = uses.AsSpan().Count(0);
        List<string> facts = [];
        if (unused > 0)
            facts.Add($"leaves {unused} of {samples} training samples unused");
        if (repeated > 0)
            facts.Add(unused > 0 ? $"lists {repeated} more than once" : $"lists {repeated} of {samples} training samples more than once");
        var note = facts.Count == 0 ? remarks : $" {Path.GetFileName(path)} {string.Join(", and ", facts)}.{remarks}";
        return ClientPartition.FromFile(held, isShared: repeated > 0, note == "" ? [] : [$"data.partition:{note}"]);
    }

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
            if (stored[i] < Unused || stored[i] >= most)
            {
                throw new InputException(
                    $"{path}, array '{ArrayName}': sample {i} belongs to client {stored[i]}, but clients are numbered 0 to "
                    + $"{most - 1}, and -1 marks an unused sample; change the file or data.clients.");
            }
        }

        var owners = Array.ConvertAll(stored, owner => (int)owner);
        var count = clients ?? Math.Max(1, owners.Max() + 1);
        if (!owners.Contains(Unused))
            return ClientPartition.OfAll(owners, count, $"{path}, array '{ArrayName}'");
        var byClient = Enumerable.Range(0, samples).ToLookup(sample => owners[sample]);
        return Assign(path, [.. Enumerable.Range(0, count).Select(client => byClient[client].ToArray())], samples);
    }
}
