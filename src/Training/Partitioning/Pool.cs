namespace Starling.Training.Partitioning;

/// <summary>The input to a partition: the training samples, their classes and the number of clients.</summary>
/// <param name="Samples">Number of samples.</param>
/// <param name="Labels">The class of each sample. Empty if the samples have real-valued targets.</param>
/// <param name="Classes">Number of classes.</param>
/// <param name="Wanted">The number of clients set in the experiment file, or null if it is not set.</param>
/// <param name="Key">The key for the random numbers.</param>
public sealed record Pool(int Samples, int[] Labels, int Classes, int? Wanted, RandomKey Key)
{
    /// <summary>The client of each sample if the source specifies it; otherwise null.</summary>
    public int[]? Owners { get; init; }

    /// <summary>Number of clients that the source specifies.</summary>
    public int Named { get; init; }

    /// <summary>The number of samples before <c>test_fraction</c> and <c>train_samples</c> set some aside.</summary>
    internal int SourceSamples { get; init; } = Samples;

    /// <summary>The position of each sample among those, ascending; null if none were set aside.</summary>
    internal int[]? SourceRows { get; init; }

    /// <summary>The data file, for error messages, or null if there is none.</summary>
    public string? File { get; init; }

    /// <summary>
    /// Number of clients for a partition that assigns each sample to exactly one client: from 1 to <see cref="Samples"/>.
    /// </summary>
    /// <exception cref="InputException">The number is missing, or there are more clients than samples.</exception>
    public int Clients => Given is var clients && clients >= 1 && clients <= Samples
        ? clients
        : throw new InputException(
            $"data.clients: cannot partition {Samples} training samples across {clients} clients; use 1 to {Samples} clients.");

    /// <summary>The number of clients set in the experiment file.</summary>
    /// <exception cref="InputException">The number is not set.</exception>
    public int Given => Wanted ?? throw new InputException("data.clients: the number of clients is required; add this key.");

    /// <summary>Returns a client's number of samples in an equal split. Sizes differ by at most one.</summary>
    internal int EqualShare(int client) => (Samples / Clients) + (client < Samples % Clients ? 1 : 0);

    /// <summary>Checks that there are enough samples to give every client the minimum number.</summary>
    /// <exception cref="InputException">There are too few samples.</exception>
    internal void RequireMinimum(int minSamples)
    {
        if ((long)Clients * minSamples > Samples)
        {
            throw new InputException(
                $"data.partition.min_samples: {Clients} clients × {minSamples} samples exceed the {Samples} training samples; reduce "
                + "clients or min_samples.");
        }
    }

    /// <summary>Returns the sample indices of each class, in ascending order.</summary>
    /// <param name="kind">The name of the partition, for the error message.</param>
    /// <exception cref="InputException">The samples have no classes.</exception>
    public int[][] ByClass(string kind)
    {
        if (Labels.Length == 0)
        {
            throw new InputException(
                $"data.partition: '{kind}' needs class labels, but the dataset has regression targets or no labels; use iid, "
                + "quantity-dirichlet, quantity-skew, feature-noise or file. A Python task can define labels(self, data).");
        }

        var groups = new int[Classes][];
        var byClass = ClientPartition.FromOwners(Labels, Classes);
        for (var c = 0; c < Classes; c++)
            groups[c] = byClass.Samples(c).ToArray();
        return groups;
    }

    /// <summary>Creates the partition in which sample s belongs to client <c>owners[s]</c>.</summary>
    /// <exception cref="InputException">A client holds no sample.</exception>
    public ClientPartition Deal(int[] owners) => ClientPartition.OfAll(owners, Clients, "data.partition");
}
