namespace Starling.Training.Partitioning;

/// <summary>
/// Every client holds exactly k of the K classes: client i holds class i mod K, and k − 1 others that it draws at its own random address.
/// The samples of a class, in random order, are dealt evenly to the clients that hold it. Where there are fewer clients than classes, each
/// has an equal run of classes in place of class i mod K, so that none is left over.
/// </summary>
/// <remarks>
/// Source: the quantity-based label imbalance <c>#C=k</c> of Li, Diao, Chen, He, "Federated learning on non-IID data silos: an experimental
/// study", ICDE 2022. Who holds which class is the rule of the authors' code, which needs as many clients as classes.
/// </remarks>
internal static class PathologicalPartition
{
    private const string Name = "pathological";

    public static Kind<ClientPartition, Pool> Kind { get; } = new(
        Name,
        "Non-IID label skew: each client has the same small number of classes.",
        [
            Option.Count("classes_per_client", 2, "Number of classes per client, k."),
            Shares.Sigma with
            {
                Summary = "Quantity skew: each class is split among its clients in log-normal shares with this σ. The log sizes of the "
                    + "clients vary less than σ, and a client's classes become unequal too. With 0, the shares are equal.",
            },
        ],
        (o, pool) => pool.Deal(Owners(pool, o.Integer("classes_per_client"), o.NumberOrNull("sigma") ?? 0)))
    { Traits = [Trait.ClassLabels.Needed.WithRemedy("use a kind that ignores labels, such as iid")] };

    private static int[] Owners(Pool pool, int perClient, double sigma)
    {
        // A class may be empty: the data then have gaps among their labels.
        var classes = pool.ByClass(Name).Index().Where(c => c.Item.Length > 0).ToArray();
        Check(pool, classes.Length, perClient);
        var (owners, random) = (new int[pool.Samples], pool.Key.Stream(Purpose.Partition));
        foreach (var ((label, samples), held) in classes.Zip(Holders(pool, classes.Length, perClient)))
        {
            if (samples.Length < held.Count)
            {
                throw new InputException(
                    $"data.partition: class {label} has only {samples.Length} training samples for the {held.Count} clients that it is "
                    + "assigned to; reduce clients or classes_per_client.");
            }

            random.Shuffle<int>(samples);
            var turns = held;
            if (sigma > 0)
            {
                var sizes = Shares.CutLogNormal(held.Count, samples.Length, sigma, random);
                turns = [.. held.Zip(sizes, Enumerable.Repeat).SelectMany(repeated => repeated)];
            }

            for (var i = 0; i < samples.Length; i++)
                owners[samples[i]] = turns[i % turns.Count];
        }

        return owners;
    }

    // The clients of each class, ascending.
    private static List<int>[] Holders(Pool pool, int classes, int perClient)
    {
        List<int>[] holders = [.. Enumerable.Range(0, classes).Select(_ => new List<int>())];
        for (var client = 0; client < pool.Clients; client++)
        {
            foreach (var c in ClassesOf(client, pool, classes, perClient))
                holders[c].Add(client);
        }

        return holders;
    }

    private static void Check(Pool pool, int classes, int perClient)
    {
        var (clients, needed) = (pool.Clients, (long)pool.Clients * perClient);
        if (perClient > classes)
        {
            throw new InputException(
                $"data.partition.classes_per_client: a client cannot have {perClient} of {classes} classes; use an integer from "
                + $"1 to {classes}.");
        }

        if (needed > pool.Samples)
        {
            throw new InputException(
                $"data.partition.classes_per_client: {clients} clients × {perClient} classes need at least {needed} training samples, but "
                + $"there are {pool.Samples}; reduce clients or classes_per_client.");
        }

        if (needed < classes)
        {
            throw new InputException(
                $"data.partition.classes_per_client: {clients} clients × {perClient} classes do not cover all {classes} classes; use at "
                + $"least {(classes + clients - 1) / clients}, or increase clients.");
        }
    }

    // Its own run of classes, and others at random, counted on from the end of the run.
    private static IEnumerable<int> ClassesOf(int client, Pool pool, int classes, int perClient)
    {
        var (first, end) = pool.Clients < classes
            ? ((int)((long)client * classes / pool.Clients), (int)((client + 1L) * classes / pool.Clients))
            : (client % classes, (client % classes) + 1);
        var (own, random) = (end - first, pool.Key.ForClient(client).Stream(Purpose.Partition));
        return Enumerable.Range(first, own)
            .Concat(random.NextSample(classes - own, perClient - own).Select(other => (end + other) % classes));
    }
}
