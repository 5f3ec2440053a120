namespace Starling.Training.Graphs.Nodes;

/// <summary>The forward pass of a graph in one mode.</summary>
/// <param name="Input">Value 0, the samples.</param>
/// <param name="Nodes">The nodes in the order of execution. Node i gives value i + 1.</param>
/// <param name="Scores">The value that the loss reads.</param>
/// <param name="Representation">The value that algorithms such as MOON read, or null.</param>
internal sealed record GraphProgram(Operand Input, IReadOnlyList<Node> Nodes, Operand Scores, Operand? Representation)
{
    /// <summary>Whether a batch must not be split, because BatchNorm uses its statistics.</summary>
    public bool MixesSamples { get; } = Nodes.Any(node => node.Operator.MixesSamples);

    /// <summary>Whether a pass needs a dropout key.</summary>
    public bool IsRandom { get; } = Nodes.Any(node => node.Operator.IsRandom);

    /// <summary>Returns the multiplications and comparisons per sample in a forward pass.</summary>
    public double CountWork() => Nodes.Sum(node => (double)node.Operator.CountWork(node));

    /// <summary>Tests whether exactly one operand reads each parameter, and gives it a gradient from the scores.</summary>
    public bool UsesEachParameterOnce(int parameterCount)
    {
        var uses = new int[parameterCount];
        var hasDeltas = new bool[Nodes.Count + 1];
        hasDeltas[Scores.Index] = true;
        foreach (var node in Nodes.Reverse())
        {
            var isTrained = hasDeltas[node.Number] && !node.Shape.IsIndex;
            foreach (var value in node.ValuesRead)
                hasDeltas[value] |= isTrained;
            foreach (var parameter in node.Inputs.Where(input => input?.Kind == OperandKind.Parameter))
            {
                if (!isTrained)
                    return false;
                uses[parameter!.Index]++;
            }
        }

        return uses.All(count => count == 1);
    }
}

/// <summary>Collects the nodes of a <see cref="GraphProgram"/>, and infers their shapes.</summary>
/// <param name="sample">The shape of one sample.</param>
internal sealed class ProgramBuilder(IReadOnlyList<int> sample)
{
    private readonly List<Node> _nodes = [];

    /// <summary>Value 0, the samples.</summary>
    public Operand Input { get; } = Operand.OfValue(0, ValueShape.OfSamples(sample));

    /// <summary>Appends a node and returns its result.</summary>
    /// <exception cref="InputException">The inputs do not fit the operator.</exception>
    public Operand Add(Operator op, params Operand?[] inputs)
    {
        var node = new Node(_nodes.Count + 1, op, inputs, op.InferShape(inputs));
        _nodes.Add(node);
        return Operand.OfValue(node.Number, node.Shape);
    }

    /// <exception cref="InputException">No node so far gives this value.</exception>
    public Operand FindValue(int number)
    {
        GraphCheck.Require(number >= 0 && number <= _nodes.Count, $"value {number} is not computed by an earlier node");
        return number == 0 ? Input : Operand.OfValue(number, _nodes[number - 1].Shape);
    }

    public GraphProgram Build(Operand scores, Operand? representation) => new(Input, _nodes, scores, representation);
}
