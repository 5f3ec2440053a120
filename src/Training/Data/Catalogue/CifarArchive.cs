namespace Starling.Training.Data.Catalogue;

/// <summary>The files of CIFAR-10 or CIFAR-100 in their binary or Python version.</summary>
/// <param name="Name">The archive that holds them.</param>
/// <param name="Files">Their names in it and how many records they have: first the training samples, then the test samples.</param>
/// <param name="LabelBytes">Bytes of labels in a record, of which the last counts; null for the pickles of the Python version.</param>
internal sealed record CifarArchive(string Name, CifarPart[] Files, int? LabelBytes)
{
    /// <summary>The Python version of a binary one.</summary>
    public CifarArchive ToPython() =>
        new(RenameForPython(Name), Array.ConvertAll(Files, file => file with { Name = RenameForPython(file.Name) }), LabelBytes: null);

    private static string RenameForPython(string name) => name
        .Replace("-binary", "-python", StringComparison.Ordinal)
        .Replace("-bin/", "-py/", StringComparison.Ordinal)
        .Replace(".bin", "", StringComparison.Ordinal);

    /// <summary>CIFAR-10.</summary>
    public static CifarArchive Ten { get; } = new(
        "cifar-10-binary.tar.gz",
        [
            new("cifar-10-batches-bin/data_batch_1.bin", 10_000), new("cifar-10-batches-bin/data_batch_2.bin", 10_000),
            new("cifar-10-batches-bin/data_batch_3.bin", 10_000), new("cifar-10-batches-bin/data_batch_4.bin", 10_000),
            new("cifar-10-batches-bin/data_batch_5.bin", 10_000), new("cifar-10-batches-bin/test_batch.bin", 10_000),
        ],
        LabelBytes: 1);

    /// <summary>CIFAR-100, whose images have one of 20 coarse labels, and then one of 100 fine ones.</summary>
    public static CifarArchive Hundred { get; } = new(
        "cifar-100-binary.tar.gz", [new("cifar-100-binary/train.bin", 50_000), new("cifar-100-binary/test.bin", 10_000)], LabelBytes: 2);
}

/// <summary>A file of an archive.</summary>
/// <param name="Name">Its name there.</param>
/// <param name="Records">How many records it has.</param>
internal sealed record CifarPart(string Name, int Records);
