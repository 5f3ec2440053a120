using Starling.Training.Graphs.Nodes;
using Starling.Training.Graphs.Operators;
using static TorchSharp.torch;

namespace Starling.Training.Graphs;

/// <summary>Interprets a layer graph with libtorch, on the CPU or a GPU, for one thread.</summary>
internal sealed class TorchGraph : ITrainingModes
{
    private readonly LayerGraph _graph;
    private readonly BatchNormMode _batchNorm;
    private readonly Device _device;
    private readonly bool _usesCudnn;
    private readonly Tensor[] _tensors;
    private readonly Dictionary<float[], Tensor> _constants = [];
    private GraphMode _mode = GraphMode.Evaluation;
    private bool _isCumulative;

    private TorchGraph(LayerGraph graph, BatchNormMode batchNorm, Device device, bool usesCudnn)
    {
        _graph = graph;
        _batchNorm = batchNorm;
        _device = device;
        _usesCudnn = usesCudnn;
        _tensors = [.. graph.Layout.Slots.Select((_, i) => empty(0, float32, device).requires_grad_(i < graph.ParameterCount))];
    }

    /// <inheritdoc/>
    public int BufferCount => _graph.BufferCount;

    /// <inheritdoc/>
    public bool NeedsWholeBatch => _graph[TrainingMode].MixesSamples;

    /// <inheritdoc/>
    public int? EvaluationBatch => _graph.Evaluation.MixesSamples ? GraphRules.ChooseCapacity(_graph) : null;

    private GraphMode TrainingMode => _batchNorm.AreFrozen ? GraphMode.Frozen : GraphMode.Training;

    /// <summary>Creates the model that a <see cref="TorchNetwork"/> trains.</summary>
    public static TorchModel CreateModel(LayerGraph graph, BatchNormMode batchNorm, Device device, bool usesCudnn = false)
    {
        var interpreter = new TorchGraph(graph, batchNorm, device, usesCudnn);
        return new(interpreter._tensors, inputs => interpreter.Forward(inputs).Outputs)
        {
            Both = interpreter.Forward,
            Modes = interpreter,
        };
    }

    /// <inheritdoc/>
    public void FreezeBuffers(bool areFrozen) => _batchNorm.Freeze(areFrozen);

    /// <inheritdoc/>
    public void StartEvaluation() => SetMode(GraphMode.Evaluation, isCumulative: false);

    /// <inheritdoc/>
    public void StartTraining() => SetMode(TrainingMode, isCumulative: false);

    /// <inheritdoc/>
    public void StartCumulative(bool isFirst)
    {
        SetMode(GraphMode.Training, isCumulative: true);
        if (!isFirst)
            return;
        foreach (var counter in BatchNormOperator.FindCounters(_graph.Training))
            _tensors[counter.Index].zero_();
    }

    private void SetMode(GraphMode mode, bool isCumulative)
    {
        _mode = mode;
        _isCumulative = isCumulative;
    }

    private (Tensor Outputs, Tensor Representation) Forward(Tensor inputs)
    {
        var program = _graph[_mode];
        var samples = inputs.shape[0];
        var dropoutKey = program.IsRandom ? ComputeDropoutKey(inputs) : 0;
        var values = new Tensor[program.Nodes.Count + 1];
        values[0] = inputs.view(program.Input.Shape.ToTorch(samples));
        var unread = CountReaders(program);
        foreach (var node in program.Nodes)
        {
            // A scope keeps all of its tensors alive, whereas autograd keeps only those that the backward pass needs.
            using var scope = NewDisposeScope();
            Tensor?[] operands = [.. node.Inputs.Select(operand => FindTensor(operand, values))];
            var call = new TorchCall(operands, samples) { IsCumulative = _isCumulative, DropoutKey = dropoutKey, UsesCudnn = _usesCudnn };

            // An operator may return its operand, so each value gets a handle of its own.
            values[node.Number] = node.Operator.ApplyTorch(node, call).alias().MoveToOuterDisposeScope();
            foreach (var value in node.ValuesRead)
            {
                if (--unread[value] == 0)
                    values[value].Dispose();
            }
        }

        var scores = values[program.Scores.Index].reshape(samples, -1);
        if (program.Representation is null)
            return (scores, scores);
        return (scores, values[program.Representation.Index].reshape(samples, -1));
    }

    private static int[] CountReaders(GraphProgram program)
    {
        var readers = new int[program.Nodes.Count + 1];
        foreach (var value in program.Nodes.SelectMany(node => node.ValuesRead))
            readers[value]++;
        readers[program.Scores.Index]++;
        readers[(program.Representation ?? program.Scores).Index]++;
        return readers;
    }

    private Tensor? FindTensor(Operand? operand, Tensor[] values) => operand?.Kind switch
    {
        null => null,
        OperandKind.Value => values[operand.Index],
        OperandKind.Parameter or OperandKind.Buffer => _tensors[operand.Index],
        _ => FindConstant(operand),
    };

    private Tensor FindConstant(Operand operand)
    {
        var numbers = operand.Numbers!;
        if (!_constants.TryGetValue(numbers, out var constant))
            _constants[numbers] = constant = tensor(numbers, float32).to(_device).DetachFromDisposeScope();
        return constant.view(operand.Shape.ToTorch(1));
    }

    // The masks are those of the native kernels, at the price of copying the parameters to the host.
    private ulong ComputeDropoutKey(Tensor inputs)
    {
        using var scope = NewDisposeScope();
        var parameters = cat([.. _tensors.Take(_graph.ParameterCount).Select(parameter => parameter.detach().flatten())]).cpu();
        var samples = inputs.detach().cpu().contiguous();
        return DropoutKey.Compute(MemoryMarshal.Cast<byte, float>(parameters.bytes), MemoryMarshal.Cast<byte, float>(samples.bytes));
    }
}
