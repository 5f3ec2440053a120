using Starling.Algorithms.Numerics;

namespace Starling.Bench.Costs;

/// <summary>What algorithms compute in double beside their vectors: directions, factorisations and products of a known size.</summary>
internal static class DoubleWork
{
    /// <summary>Seconds that it should take in the rounds that an algorithm is measured in.</summary>
    public static double Seconds(AlgorithmCost cost)
    {
        var (options, dim) = (cost.Setup.Experiment.Algorithm.Options, cost.Setup.Architecture.Layout.Dim);
        var losses = cost.Count.Losses.Values.Sum();
        return cost.Name switch
        {
            "fedzo" => OfFedZo(options.Integer("directions"), dim) * losses / (options.Integer("directions") + 1),
            "fzoos" => OfFZooS(cost, losses / (options.Integer("extra") + 1), dim),
            "fedpca" => OfFedPca(cost, dim),
            _ when cost.Setup.Experiment.Bilevel is { Upper.Kind: "ridge" } levels => OfRidge(cost, levels.Direction.Kind),
            _ => 0,
        };
    }

    // A step draws q directions, makes them orthonormal and adds them up.
    private static double OfFedZo(int q, int dim) => UnitCosts.Seconds(time =>
    {
        var u = Draw(q, dim, time);
        _ = Qr.Orthonormalise(u);
        var sum = new double[dim];
        foreach (var direction in u)
            WideSums.Add(sum, 0.5, Array.ConvertAll(direction, value => (float)value));
    });

    // Drawn points, distances to all points in every step and anew in every round, two systems, and M features of each point.
    private static double OfFZooS(AlgorithmCost cost, long steps, int dim)
    {
        var options = cost.Setup.Experiment.Algorithm.Options;
        var (points, features, extra) = (options.Integer("history"), options.Integer("features"), options.Integer("extra"));
        var rounds = (double)cost.Rounds * cost.Setup.Clients;
        var y = Array.ConvertAll(Draw(1, dim, 0)[0], value => (float)value);
        // In turn from as many as a client works with, which no core's own cache holds.
        var (ring, next) = (Enumerable.Range(0, points + features).Select(_ => y.ToArray()).ToArray(), 0);
        var random = new RandomKey(0).Stream(Purpose.Queries);
        var offset = UnitCosts.Seconds(_ =>
        {
            for (var j = 0; j < dim; j++)
                random.NextDouble();
        });
        var (sum, rows) = (new double[dim], Draw(2, features, 0));
        var identity = Enumerable.Range(0, points).Select(i => Enumerable.Range(0, points).Select(j => i == j ? 1.0 : 0).ToArray()).ToArray();
        var distance = Many(() => Reductions.SquaredDistance(ring[next++ % ring.Length], y));
        var dot = Many(() => Reductions.Dot(ring[next++ % ring.Length], y));
        var add = Many(() => WideSums.Add(sum, 1e-9, ring[next++ % ring.Length]));
        var square = points * (points + 1) / 2.0;
        return (distance * ((rounds * square) + (steps * (extra + 2.0) * points)))
            + (dot * ((rounds * points * features) + (steps * features)))
            + (offset * steps * extra)
            + (add * steps * (points + features + 1.0))
            + (Many(() => Qr.Dot(rows[0], rows[1])) * rounds * square)
            + (Many(() => new Cholesky(identity).Solve(identity[0])) * (rounds + steps));
    }

    // A step makes k columns orthonormal, and takes from the gradient what lies in their span.
    private static double OfFedPca(AlgorithmCost cost, int dim)
    {
        var k = cost.Setup.Experiment.Model.Options.Integer("components");
        var steps = cost.Count.Gradients.Values.Sum();
        var (u, g) = (Draw(k, dim / k, 0), Draw(k, dim / k, 1));
        return steps * Many(() =>
        {
            _ = Qr.Orthonormalise(u);
            for (var pair = 0; pair < 2 * k * k; pair++)
                _ = Qr.Dot(u[pair % k], g[pair / k % k]);
        });
    }

    // All gradients of a direction but that of the upper samples add up the squares of y.
    private static double OfRidge(AlgorithmCost cost, string direction)
    {
        var y = Draw(1, LevelBlocks.From(cost.Setup.Architecture.Layout).Q, 0)[0];
        return cost.Count.Gradients.Values.Sum() * (direction == "penalty" ? 2 / 3.0 : 3 / 4.0) * Many(() => Qr.Dot(y, y));
    }

    private static double Many(Action work)
    {
        const int times = 20;
        return UnitCosts.Seconds(_ =>
        {
            for (var i = 0; i < times; i++)
                work();
        }) / times;
    }

    private static double[][] Draw(int rows, int width, int seed)
    {
        var random = new RandomKey((ulong)seed).Stream(Purpose.Directions);
        return [.. Enumerable.Range(0, rows).Select(_ => Enumerable.Range(0, width).Select(_ => random.NextNormal()).ToArray())];
    }
}
