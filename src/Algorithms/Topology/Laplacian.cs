namespace Starling.Algorithms.Topology;

/// <summary>
/// The Laplacian of a weighted graph, (Lx)_i = Σ_j w_ij (x_i − x_j), and its inverse on vectors without a constant part. Conjugate
/// gradients solve for it, preconditioned by cycles over ever coarser graphs, whose nodes are groups of about four (algebraic multigrid
/// by aggregation).
/// </summary>
internal sealed class Laplacian
{
    private const double Tolerance = 1e-11;
    private const int MostIterations = 500;
    private const int Coarsest = 4;
    private const int SweepsThere = 20;

    private readonly (int To, double Weight)[][] _rows;
    private readonly double[] _degrees;
    private readonly int[] _groups = [];
    private readonly Laplacian? _coarser;

    private Laplacian((int To, double Weight)[][] rows, bool isCoarsened = true)
    {
        (_rows, _degrees) = (rows, Array.ConvertAll(rows, row => row.Sum(edge => edge.Weight)));
        if (Nodes <= Coarsest || !isCoarsened)
            return;
        var pairs = Pairs();
        var fours = new Laplacian(Contracted(pairs), isCoarsened: false).Pairs();
        _groups = Array.ConvertAll(pairs, pair => fours[pair]);
        _coarser = new(Contracted(_groups));
    }

    private int Nodes => _rows.Length;

    /// <summary>I − W where W is symmetric, else I − WᵀW: both are Laplacians, as rows and columns of W sum to 1.</summary>
    public static Laplacian From(MixingMatrix w)
    {
        var rows = Enumerable.Range(0, w.Nodes).Select(_ => new Dictionary<int, double>()).ToArray();
        var isSymmetric = w.IsSymmetric();
        for (var i = 0; i < w.Nodes; i++)
        {
            foreach (var (from, weight) in w.Row(i))
            {
                if (isSymmetric && from != i)
                    rows[i][from] = weight;
                foreach (var (other, second) in isSymmetric ? [] : w.Row(i).Where(edge => edge.From != from))
                    rows[from][other] = rows[from].GetValueOrDefault(other) + ((double)weight * second);
            }
        }

        return new(Array.ConvertAll(rows, Sorted));
    }

    /// <summary>x with Lx = b, both without a constant part.</summary>
    public double[] Solve(double[] b, CancellationToken cancellation)
    {
        var (x, r) = (new double[Nodes], (double[])b.Clone());
        var z = Preconditioned(r);
        var (p, product) = (z, Qr.Dot(r, z));
        var target = Tolerance * Tolerance * Qr.Dot(b, b);
        for (var step = 0; step < MostIterations && Qr.Dot(r, r) > target; step++)
        {
            cancellation.ThrowIfCancellationRequested();
            var lp = Apply(p);
            var length = product / Qr.Dot(p, lp);
            if (!double.IsFinite(length))
                break;
            for (var i = 0; i < x.Length; i++)
            {
                x[i] += length * p[i];
                r[i] -= length * lp[i];
            }

            z = Preconditioned(r);
            var before = product;
            product = Qr.Dot(r, z);
            p = [.. p.Zip(z, (old, next) => next + (product / before * old))];
        }

        Spectrum.Centre(x);
        return x;
    }

    private double[] Preconditioned(double[] r)
    {
        var z = Cycle(r);
        Spectrum.Centre(z);
        return z;
    }

    private double[] Apply(double[] x)
    {
        var y = new double[x.Length];
        for (var i = 0; i < x.Length; i++)
        {
            foreach (var (to, weight) in _rows[i])
                y[i] += weight * (x[i] - x[to]);
        }

        return y;
    }

    // An approximate solution: the smooth part of the error comes from the coarser graph, in two steps, the rest from relaxation.
    private double[] Cycle(double[] b)
    {
        var x = new double[Nodes];
        Relax(x, b, forward: true);
        for (var step = 0; step < (_coarser is null ? SweepsThere : 0); step++)
        {
            Relax(x, b, forward: false);
            Relax(x, b, forward: true);
        }

        if (_coarser is not null)
        {
            var rest = _coarser.Summed(_groups, Difference(b, Apply(x)));
            var smooth = _coarser.Cycle(rest);
            var second = _coarser.Cycle(Difference(rest, _coarser.Apply(smooth)));
            for (var i = 0; i < x.Length; i++)
                x[i] += smooth[_groups[i]] + second[_groups[i]];
        }

        Relax(x, b, forward: false);
        return x;
    }

    // Gauss-Seidel.
    private void Relax(double[] x, double[] b, bool forward)
    {
        for (var step = 0; step < x.Length; step++)
        {
            var i = forward ? step : x.Length - 1 - step;
            var sum = b[i];
            foreach (var (to, weight) in _rows[i])
                sum += weight * x[to];
            x[i] = _degrees[i] > 0 ? sum / _degrees[i] : 0;
        }
    }

    private double[] Summed(int[] groups, double[] fine)
    {
        var coarse = new double[Nodes];
        for (var i = 0; i < fine.Length; i++)
            coarse[groups[i]] += fine[i];
        return coarse;
    }

    private static double[] Difference(double[] a, double[] b)
    {
        var difference = new double[a.Length];
        for (var i = 0; i < a.Length; i++)
            difference[i] = a[i] - b[i];
        return difference;
    }

    // Each node with the free neighbour to which its edge is heaviest; who has none joins the group of its nearest neighbour.
    private int[] Pairs()
    {
        var (groups, count) = (Enumerable.Repeat(-1, Nodes).ToArray(), 0);
        for (var node = 0; node < Nodes; node++)
        {
            if (groups[node] >= 0)
                continue;
            var free = Nearest(node, to => groups[to] < 0);
            var joined = free < 0 ? Nearest(node, _ => true) : -1;
            groups[node] = joined >= 0 ? groups[joined] : count++;
            if (free >= 0)
                groups[free] = groups[node];
        }

        return groups;
    }

    private int Nearest(int node, Predicate<int> counts)
    {
        var (nearest, heaviest) = (-1, 0.0);
        foreach (var (to, weight) in _rows[node])
        {
            if (weight > heaviest && counts(to))
                (nearest, heaviest) = (to, weight);
        }

        return nearest;
    }

    private (int To, double Weight)[][] Contracted(int[] groups)
    {
        var rows = Enumerable.Range(0, groups.Max() + 1).Select(_ => new Dictionary<int, double>()).ToArray();
        for (var i = 0; i < Nodes; i++)
        {
            foreach (var (to, weight) in _rows[i].Where(edge => groups[edge.To] != groups[i]))
                rows[groups[i]][groups[to]] = rows[groups[i]].GetValueOrDefault(groups[to]) + weight;
        }

        return Array.ConvertAll(rows, Sorted);
    }

    // No dictionary is walked into a result.
    private static (int To, double Weight)[] Sorted(Dictionary<int, double> row) =>
        [.. row.OrderBy(edge => edge.Key).Select(edge => (edge.Key, edge.Value))];
}
