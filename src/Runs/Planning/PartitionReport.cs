using Starling.Training.Data;

namespace Starling.Reports.Planning;

/// <summary>How the training samples of an experiment are dealt out to its simulated clients.</summary>
public sealed class PartitionReport
{
    private const int MostClients = 1_000_000;

    private readonly FederatedData _data;
    private readonly double[] _whole;

    private PartitionReport(FederatedData data)
    {
        var counts = new int[data.Train.Classes];
        foreach (var label in data.Train.Labels)
            counts[label]++;
        (_data, _whole) = (data, Array.ConvertAll(counts, count => (double)count / data.Train.Count));
        var shares = new (int Samples, int Classes, double Distance)[Clients];
        Parallel.For(0, Clients, client =>
        {
            var share = Client(client);
            shares[client] = (share.Samples, share.Classes ?? 0, share.Distance ?? 0);
        });
        SamplesPerClient = Spread.Of(shares.Select(share => (double)share.Samples));
        if (Classes == 0)
            return;
        ClassesPerClient = Spread.Of(shares.Select(share => (double)share.Classes));
        Distance = Spread.Of(shares.Select(share => share.Distance));
    }

    /// <summary>Number of simulated clients.</summary>
    public int Clients => _data.Partition.Clients;

    /// <summary>Number of classes; 0 where labels are numbers.</summary>
    public int Classes => _data.Train.Classes;

    /// <summary>Number of samples that clients train on.</summary>
    public int TrainSamples => _data.TrainingSamples;

    /// <summary>Number of held-out samples.</summary>
    public int TestSamples => _data.Test?.Count ?? 0;

    /// <summary>Training samples of a client.</summary>
    public Spread SamplesPerClient { get; }

    /// <summary>Classes of which a client has training samples; null where labels are numbers.</summary>
    public Spread? ClassesPerClient { get; }

    /// <summary>
    /// Total variation distance between the labels of a client and those of all training samples: half the sum over classes of the
    /// difference of their shares. 0: the same shares; towards 1: classes that are rare elsewhere. Null where labels are numbers.
    /// </summary>
    /// <remarks>
    /// Twice this is the distance of Zhao, Li, Lai, Suda, Civin, Chandra, "Federated learning with non-IID data", 2018, which they call the
    /// earth mover's.
    /// </remarks>
    public Spread? Distance { get; }

    /// <summary>What a person should know of how the files were read, one line each.</summary>
    public IReadOnlyList<string> Notes => _data.Notes;

    /// <summary>Looks at the samples of all simulated clients.</summary>
    /// <param name="data">The data of an experiment.</param>
    /// <exception cref="InputException">There are no such clients, or more than a million.</exception>
    public static PartitionReport Of(FederatedData data) => data.Partition.Clients switch
    {
        0 => throw new InputException("data.clients: there are no simulated clients, and the data of external clients is not visible."),
        > MostClients => throw new InputException(
            $"data.clients: {data.Partition.Clients:N0} clients are too many to analyse; use at most {MostClients:N0}."),
        _ => new(data),
    };

    /// <summary>The samples of one client.</summary>
    /// <param name="client">Client, 0-based.</param>
    public ClientShare Client(int client)
    {
        var samples = _data.Partition.Count(client);
        if (Classes == 0)
            return new(client, samples, null, null, null);
        var counts = _data.ClassCounts(client);
        var distance = counts.Zip(_whole, (count, share) => Math.Abs(((double)count / samples) - share)).Sum() / 2;
        return new(client, samples, counts.Count(count => count > 0), distance, counts);
    }
}

/// <summary>The training samples of one client.</summary>
/// <param name="Client">Client, 0-based.</param>
/// <param name="Samples">How many it has.</param>
/// <param name="Classes">Of how many classes they are; null where labels are numbers.</param>
/// <param name="Distance">As <see cref="PartitionReport.Distance"/>.</param>
/// <param name="ClassCounts">How many it has of each class, shape (classes); null where labels are numbers.</param>
public sealed record ClientShare(int Client, int Samples, int? Classes, double? Distance, IReadOnlyList<int>? ClassCounts);

/// <summary>How a number differs over clients.</summary>
/// <param name="Min">The smallest.</param>
/// <param name="Median">The median; of an even number of clients the mean of the two in the middle.</param>
/// <param name="Max">The largest.</param>
public sealed record Spread(double Min, double Median, double Max)
{
    internal static Spread Of(IEnumerable<double> values)
    {
        var sorted = values.Order().ToArray();
        return new(sorted[0], (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2, sorted[^1]);
    }
}
