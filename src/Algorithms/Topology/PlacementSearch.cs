namespace Starling.Algorithms.Topology;

/// <summary>
/// A local search over placements. Its objective is Σ_i ‖Σ_l w_il u_l‖², summed over the graphs of a cycle, where u_l is the label
/// distribution of the client on node l minus the mean distribution.
/// </summary>
internal sealed class PlacementSearch
{
    /// <summary>The largest product of mixing weights and classes. A search of that size takes about half a minute.</summary>
    public const long MaxSize = 20_000_000;

    private const int SwapsPerNode = 500;
    private const double Rounding = 1e-12;

    private readonly double[][] _deviations;
    private readonly int[] _clientAt;
    private readonly int _classes;

    // The graphs of a cycle are stacked, so node i of graph p is the row p·N + i.
    private readonly (int Row, double Weight)[][] _columns;
    private readonly double[] _mixed;

    // What the current swap adds to the first node's u, and with which weight that reaches each row.
    private readonly double[] _change;
    private readonly List<(int Row, double Weight)> _reached = [];

    /// <param name="deviations">The result of <see cref="LabelMixing.ListDeviations"/>.</param>
    /// <param name="clientAt">The client on each node, shape (N). The search changes it in place.</param>
    public PlacementSearch(IReadOnlyList<MixingMatrix> graphs, double[][] deviations, int[] clientAt)
    {
        _deviations = deviations;
        _clientAt = clientAt;
        _classes = deviations[0].Length;
        _change = new double[_classes];
        _mixed = new double[graphs.Count * clientAt.Length * _classes];
        _columns = [.. Enumerable.Range(0, clientAt.Length).Select(node => StackColumns(graphs, node))];
        foreach (var (node, column) in _columns.Index())
        {
            foreach (var (row, weight) in column)
                AddToRow(row, weight, deviations[clientAt[node]]);
        }
    }

    /// <summary>Tries random swaps of two clients, and keeps each one unless it moves the objective the wrong way.</summary>
    public void SwapClients(bool isMaximised, RandomStream random)
    {
        var nodes = _clientAt.Length;
        for (var attempt = 0; attempt < SwapsPerNode * nodes; attempt++)
        {
            var first = random.NextInt(nodes);
            var second = random.NextInt(nodes);
            SubtractColumns(_columns[first], _columns[second]);
            var growth = ComputeGrowth(_deviations[_clientAt[first]], _deviations[_clientAt[second]]);
            if (isMaximised ? growth < -Rounding : growth > Rounding)
                continue;
            foreach (var (row, weight) in _reached)
                AddToRow(row, weight, _change);
            (_clientAt[first], _clientAt[second]) = (_clientAt[second], _clientAt[first]);
        }
    }

    private static (int Row, double Weight)[] StackColumns(IReadOnlyList<MixingMatrix> graphs, int node) =>
        [.. graphs.SelectMany((w, graph) => w.Column(node).Select(entry => ((graph * w.Nodes) + entry.To, (double)entry.Weight)))];

    // Both columns are sorted by row.
    private void SubtractColumns((int Row, double Weight)[] first, (int Row, double Weight)[] second)
    {
        _reached.Clear();
        var next = 0;
        foreach (var (row, weight) in first)
        {
            for (; next < second.Length && second[next].Row < row; next++)
                _reached.Add((second[next].Row, -second[next].Weight));
            var isShared = next < second.Length && second[next].Row == row;
            _reached.Add((row, isShared ? weight - second[next++].Weight : weight));
        }

        for (; next < second.Length; next++)
            _reached.Add((second[next].Row, -second[next].Weight));
    }

    // ‖m + w d‖² − ‖m‖² = w (2 m·d + w ‖d‖²) for each row m.
    private double ComputeGrowth(double[] leaving, double[] arriving)
    {
        var change = _change;
        var square = 0.0;
        for (var c = 0; c < change.Length; c++)
        {
            change[c] = arriving[c] - leaving[c];
            square += change[c] * change[c];
        }

        var growth = 0.0;
        foreach (var (row, weight) in _reached)
        {
            var mixed = _mixed.AsSpan(row * _classes, change.Length);
            var product = 0.0;
            for (var c = 0; c < change.Length; c++)
                product += mixed[c] * change[c];
            growth += weight * ((2 * product) + (weight * square));
        }

        return growth;
    }

    private void AddToRow(int row, double weight, double[] values)
    {
        var mixed = _mixed.AsSpan(row * _classes, values.Length);
        for (var c = 0; c < values.Length; c++)
            mixed[c] += weight * values[c];
    }
}
