using Starling.Training.Graphs;
using Starling.Training.Graphs.Nodes;
using Starling.Training.Graphs.Operators;

namespace Starling.Training.Models;

/// <summary>Builds the graph of a built-in model in which each layer reads the one before it.</summary>
internal sealed class SequentialGraph
{
    private readonly ParameterLayout _layout = new();
    private readonly List<int> _fanIn = [];
    private readonly ProgramBuilder _program;
    private Operand _last;

    /// <param name="sample">The shape of one sample.</param>
    public SequentialGraph(params int[] sample)
    {
        _program = new(sample);
        _last = _program.Input;
    }

    /// <summary>Appends a convolution without padding, ReLU and 2×2 max pooling.</summary>
    /// <param name="prefix">The start of the names of its tensors.</param>
    /// <param name="outputs">The number of output channels.</param>
    /// <param name="side">The side of its kernel.</param>
    public void AddPooledConvolution(string prefix, int outputs, int side)
    {
        AddLayer(new ConvOperator(stride: 1, padding: 0), prefix, [outputs, _last.Shape.Channels, side, side], hasBias: true);
        _last = _program.Add(new ReluOperator(), _last);
        _last = _program.Add(new MaxPoolOperator(side: 2, stride: 2, padding: 0), _last);
    }

    /// <summary>Appends fully connected layers with ReLU between them, and returns the model.</summary>
    /// <param name="task">The experiment.</param>
    /// <param name="hidden">The widths of the hidden layers. The last of these gives the representation.</param>
    /// <param name="createPrefix">Returns the start of the names of a layer's tensors from its index.</param>
    /// <param name="hasBias">Whether each layer has a bias.</param>
    public Architecture AddClassifier(ModelTask task, IEnumerable<int> hidden, Func<int, string> createPrefix, bool hasBias)
    {
        _last = _program.Add(new ReshapeOperator(ValueShape.OfSamples(_last.Shape.Size)), _last);
        Operand? representation = null;
        foreach (var (index, width) in hidden.Append(task.Outputs).Index())
        {
            if (index > 0)
                representation = _last = _program.Add(new ReluOperator(), _last);
            AddLayer(new LinearOperator(), createPrefix(index), [width, _last.Shape.Size], hasBias);
        }

        var graph = new LayerGraph(_layout, _program.Build(_last, representation));
        var model = GraphModel.Create(graph, task, Initialiser.Uniform(_fanIn));
        return model with { Multiplications = CountMultiplications(graph.Training) };
    }

    private static long CountMultiplications(GraphProgram program) =>
        program.Nodes.Where(node => node.Operator is ConvOperator or LinearOperator).Sum(node => node.Operator.CountWork(node));

    private void AddLayer(Operator op, string prefix, int[] weightShape, bool hasBias)
    {
        var fanIn = weightShape[1..].Aggregate((product, size) => product * size);
        var weight = AddParameter($"{prefix}weight", weightShape, fanIn);
        var bias = hasBias ? AddParameter($"{prefix}bias", [weightShape[0]], fanIn) : null;
        _last = _program.Add(op, _last, weight, bias);
    }

    private Operand AddParameter(string name, int[] shape, int fanIn)
    {
        _layout.Add(name, shape);
        _fanIn.Add(fanIn);
        return Operand.OfSlot(_layout, _layout.Slots.Count - 1, OperandKind.Parameter);
    }
}
