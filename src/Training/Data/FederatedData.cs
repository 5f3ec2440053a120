namespace Starling.Training.Data;

/// <summary>A data set dealt out to clients.</summary>
/// <param name="Train">The training samples of all clients.</param>
/// <param name="Test">The held-out samples, or null where there are none.</param>
/// <param name="Partition">Which client holds which training sample.</param>
public sealed record FederatedData(Dataset Train, Dataset? Test, ClientPartition Partition)
{
    /// <summary>Test samples that belong to clients; null where there are none.</summary>
    public ClientTests? ClientTests { get; init; }

    /// <summary>Samples of the upper level, where the problem has two or the file brings them; else null.</summary>
    internal UpperSamples? Upper { get; init; }

    /// <summary>Number of samples that clients train on.</summary>
    public int TrainingSamples => (int)Math.Min(Train.Count, Partition.TotalSamples);

    /// <summary>The labels that the classes stand for, class 0 first; null where labels are numbers from 0 on, or there are none.</summary>
    public IReadOnlyList<string>? ClassNames { get; init; }

    /// <summary>What a person should know of how the files were read, one line each.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Whether features are numbers of characters, and so no measurements.</summary>
    internal bool IsText { get; init; }

    /// <summary>The training loss is measured on one of so many samples of each client. The default is 1.</summary>
    internal int LossSpacing { get; init; } = 1;

    /// <summary>By what <see cref="Normalised"/> has normalised the features; null: they are as the source has them.</summary>
    internal Normalisation? Normalisation { get; private init; }

    /// <summary>Whether clients would be others if names that look the same were several.</summary>
    internal bool JoinsClients { get; init; }

    /// <summary>SHA-256 of training and test samples, whoever holds them, in lower-case hexadecimal.</summary>
    public string Sha256 => Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes($"{Train.Sha256};{Test?.Sha256}")));

    /// <summary>The samples that clients train on, each once, in the order of the data set; of a pool, all of it.</summary>
    internal int[] TrainingRows() => Partition.IsShared
        ? [.. Enumerable.Range(0, Train.Count)]
        : Partition.AllSamples();

    /// <summary>The same with normalised features, of test samples too.</summary>
    /// <exception cref="InputException">A feature becomes larger than float32 allows.</exception>
    internal FederatedData Normalised(Normalisation by)
    {
        var (train, test) = (Train.Normalised(by), Test?.Normalised(by));
        return this with
        {
            Train = train,
            Test = test,
            ClientTests = ClientTests is { } own ? own with { Samples = Of(own.Samples) } : null,
            Upper = Upper is { } upper ? upper with { Samples = Of(upper.Samples) } : null,
            Normalisation = by,
        };

        // Most often they are a part of the others, which then take no memory twice.
        Dataset Of(Dataset samples) => samples == Train ? train : samples == Test ? test! : samples.Normalised(by);
    }

    /// <summary>How many samples of each class a client holds.</summary>
    /// <param name="client">Client, 0-based.</param>
    /// <returns>Counts of shape (classes); empty where the samples have real targets.</returns>
    public int[] ClassCounts(int client)
    {
        var counts = new int[Train.Classes];
        var labels = Train.Labels;
        foreach (var sample in labels.IsEmpty ? [] : Partition.Samples(client).Span)
            counts[labels[sample]]++;
        return counts;
    }
}

/// <summary>Test samples, each of which belongs to a client.</summary>
/// <param name="Samples">A data set that holds them, and maybe others.</param>
/// <param name="Partition">Which client has which of them; some may have none.</param>
public sealed record ClientTests(Dataset Samples, ClientPartition Partition);

/// <summary>Samples by which the upper level of a problem with two learns, and on which no lower level trains.</summary>
/// <param name="Samples">A data set that holds them, and maybe others.</param>
/// <param name="Partition">Which client has which of them.</param>
internal sealed record UpperSamples(Dataset Samples, ClientPartition Partition);
