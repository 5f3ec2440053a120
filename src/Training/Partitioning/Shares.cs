namespace Starling.Training.Partitioning;

/// <summary>Cuts a number of things by real shares.</summary>
internal static class Shares
{
    /// <summary>The option that adds quantity skew to a partition with label skew.</summary>
    public static Option Sigma { get; } =
        Option.NonNegative("sigma", 0, "Quantity skew: the standard deviation of the log sizes. With 0, the shares are equal.")
            with
        { IsLater = true, Max = 10 };

    /// <summary>Returns parts of <paramref name="total"/>: one each, and the rest in proportion to exp(σ z), z standard normal.</summary>
    public static int[] CutLogNormal(int count, int total, double sigma, RandomStream random)
    {
        var weights = new double[count];
        for (var i = 0; i < count; i++)
            weights[i] = PortableMath.Exp(sigma * random.NextNormal());
        return Array.ConvertAll(Cut(weights, total - count), size => size + 1);
    }

    /// <summary>Parts of <paramref name="total"/> that are proportional to the weights: cut at the rounded running sums, so that they add
    /// up exactly.</summary>
    public static int[] Cut(ReadOnlySpan<double> weights, int total)
    {
        var sum = 0.0;
        foreach (var weight in weights)
            sum += weight;
        var parts = new int[weights.Length];
        var (running, done) = (0.0, 0);
        for (var i = 0; i < parts.Length; i++)
        {
            running += weights[i];
            var end = i == parts.Length - 1 ? total : Math.Clamp((int)Math.Round(running / sum * total), done, total);
            parts[i] = end - done;
            done = end;
        }

        return parts;
    }
}
