namespace Starling.Rounds.Models;

/// <summary>The test accuracy of each node's own model in the last evaluation of this process. No checkpoint has these values.</summary>
/// <param name="isAbsent">Tells which nodes are currently left out.</param>
internal sealed class NodeAccuracies(RunSetup setup, Predicate<int> isAbsent)
{
    /// <summary>The round of <see cref="Values"/>, or 0.</summary>
    public int Round { get; private set; }

    /// <summary>Shape (N), or null before an evaluation. Nodes that <c>mean_node_accuracy</c> leaves out have null.</summary>
    public double?[]? Values { get; private set; }

    /// <summary>Returns the nodes that are currently evaluated.</summary>
    public int[] ListNodes() => NodeModels.ListEvaluated(setup, isAbsent);

    /// <summary>Evaluates the nodes after a round, and returns their mean.</summary>
    public double? Measure(int round, Func<int, double> evaluateNode)
    {
        var values = new double?[setup.Clients];
        foreach (var node in ListNodes())
            values[node] = evaluateNode(node);
        Round = round;
        Values = values;
        return values.Average();
    }
}
