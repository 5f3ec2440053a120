using System.Collections;

namespace Starling.Rounds.Models;

/// <summary>The parameters of all nodes, each read when it is asked for: together they may be more than memory holds.</summary>
/// <param name="setup">The experiment. The mean and the consensus distance cover its <see cref="RunSetup.EvaluatedNodes"/>.</param>
/// <param name="dim">Number of parameters d.</param>
/// <param name="read">Reads a node's parameters.</param>
/// <param name="isAbsent">Tells which of those nodes are currently left out.</param>
internal sealed class NodeModels(RunSetup setup, int dim, Func<int, Vector> read, Predicate<int> isAbsent) : IModels, IReadOnlyList<Vector>
{
    private readonly IMeanOfVectors _mean = setup.Start.Storage.CreateMean(dim);
    private int[] _evaluated = [];

    /// <summary>x̄ = (1/N) Σ x_i, formed in double, ascending by node, rounded once; valid until the next call.</summary>
    public Vector Model
    {
        get
        {
            _evaluated = ListEvaluated(setup, isAbsent);
            _mean.Form(_evaluated.Select(read));
            return _mean.Round();
        }
    }

    IReadOnlyList<Vector> IModels.NodeModels => this;

    public NodeAccuracies NodeAccuracies => field ??= new(setup, isAbsent);

    /// <inheritdoc/>
    public int Count => setup.Clients;

    /// <inheritdoc/>
    public Vector this[int node] => read(node);

    /// <inheritdoc/>
    public IEnumerator<Vector> GetEnumerator() => Enumerable.Range(0, Count).Select(read).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>Returns the nodes that a mean covers. Absent ones count only if there are no others.</summary>
    public static int[] ListEvaluated(RunSetup setup, Predicate<int> isAbsent)
    {
        var all = setup.IsGossip ? setup.EvaluatedNodes : [];
        var present = Array.FindAll(all, node => !isAbsent(node));
        return present.Length > 0 ? present : all;
    }

    public double? MeasureDistanceFromLastMean() => _mean.SumSquaredDistances(_evaluated.Select(read)) / _evaluated.Length;
}
