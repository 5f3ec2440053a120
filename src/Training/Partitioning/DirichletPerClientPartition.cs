namespace Starling.Training.Partitioning;

/// <summary>
/// Every client draws a class mix from Dir(α) and room for its share of the samples. Then one sample at a time goes to a random client
/// that has room: its class is drawn
/// from the client's mix over the classes that are not used up (by what is left of them, where the mix gives them no weight), the sample
/// from that class at random.
/// </summary>
/// <remarks>
/// The equal-size scheme that FedSpeed's and related code uses is that of <c>refill</c>: an exhausted class is dealt again, so that some
/// samples are held twice and others by nobody.
/// </remarks>
internal static class DirichletPerClientPartition
{
    public static Kind<ClientPartition, Pool> Kind { get; } = new(
        "dirichlet-per-client",
        "Non-IID label skew: each client draws its class proportions from Dir(alpha). Sizes are equal unless sigma is set.",
        [
            DirichletPartition.Alpha,
            Option.Flag(
                "refill", false,
                "Whether to reuse the samples of an exhausted class. Some samples are then assigned more than once, and others not at all.")
                with { IsLater = true, Validate = CheckRefill },
            Shares.Sigma,
        ],
        (o, pool) => Deal(pool, o.Number("alpha"), o["refill"] is true, o.NumberOrNull("sigma") ?? 0))
    { Traits = [Trait.ClassLabels.Needed.WithRemedy("use a kind that ignores labels, such as iid")] };

    private static ClientPartition Deal(Pool pool, double alpha, bool refills, double sigma)
    {
        if (refills)
            return ClientPartition.FromPairs([.. Draws(pool, alpha, refills, sigma).Order()], pool.Clients);
        var owners = new int[pool.Samples];
        foreach (var (sample, client) in Draws(pool, alpha, refills, sigma))
            owners[sample] = client;
        return pool.Deal(owners);
    }

    private static IEnumerable<(int Sample, int Client)> Draws(Pool pool, double alpha, bool refills, double sigma)
    {
        var (groups, random) = (pool.ByClass("dirichlet-per-client"), pool.Key.Stream(Purpose.Partition));
        var left = Array.ConvertAll(groups, group => group.Length);
        foreach (var group in groups)
            random.Shuffle<int>(group);
        var (mixes, room, open) = (new double[pool.Clients][], new int[pool.Clients], new int[pool.Clients]);
        for (var i = 0; i < pool.Clients; i++)
            (mixes[i], room[i], open[i]) = (random.NextDirichlet(alpha, pool.Classes), pool.EqualShare(i), i);
        if (sigma > 0)
            room = Shares.CutLogNormal(pool.Clients, pool.Samples, sigma, random);

        var weights = new double[pool.Classes];
        for (var (dealt, last) = (0, pool.Clients - 1); dealt < pool.Samples; dealt++)
        {
            var pick = random.NextInt(last + 1);
            var client = open[pick];
            var c = DrawClass(mixes[client], left, weights, random);
            yield return (groups[c][--left[c]], client);
            if (refills && left[c] == 0)
                left[c] = groups[c].Length;
            if (--room[client] == 0)
                open[pick] = open[last--];
        }
    }

    private static int DrawClass(double[] mix, int[] left, double[] weights, RandomStream random)
    {
        var total = 0.0;
        for (var c = 0; c < mix.Length; c++)
            total += weights[c] = left[c] > 0 ? mix[c] : 0;
        for (var c = 0; total == 0 && c < left.Length; c++)
            weights[c] = left[c];
        return Walk(weights, random.NextDouble() * (total > 0 ? total : left.Sum(n => (double)n)));
    }

    // The class in which the running sum of the weights passes the target; rounding can leave the target beyond the last one that has any.
    private static int Walk(double[] weights, double target)
    {
        var chosen = -1;
        for (var c = 0; c < weights.Length && (chosen < 0 || target >= 0); c++)
        {
            if (weights[c] == 0)
                continue;
            chosen = c;
            target -= weights[c];
        }

        return chosen;
    }

    private static void CheckRefill(Validation v)
    {
        if (v.IsSet("evaluation.client_test_fraction") || v.IsSet("bilevel"))
            v.Reject("data.partition.refill", "a client could hold a sample twice and so train on its held-out samples; use false");
    }
}
