using System.Numerics.Tensors;
using Starling.Training.Graphs.Nodes;
using Starling.Training.Networks.Residual;

namespace Starling.Training.Graphs;

/// <summary>Runs one mode of a graph on native kernels, forward and backward.</summary>
internal sealed class NativeProgram
{
    private readonly GraphProgram _program;
    private readonly GraphMemory _memory;
    private readonly int _parameterDim;
    private readonly GraphLayer[] _layers;
    private readonly Value _input;

    // For each layer, the values that no later layer reads.
    private readonly ValueStorage[][] _lastReads;
    private readonly long _maxSamples;

    /// <param name="graph">The graph.</param>
    /// <param name="program">One of its modes.</param>
    /// <param name="memory">The network's working memory. A pass invalidates the results of all programs that share it.</param>
    /// <param name="lanes">The widest vectors to use: 1, 4, 8 or 16 numbers. The results do not depend on it.</param>
    public NativeProgram(LayerGraph graph, GraphProgram program, GraphMemory memory, int lanes)
    {
        _program = program;
        _memory = memory;
        _parameterDim = graph.ParameterDim;
        UsesEachParameterOnce = program.UsesEachParameterOnce(graph.ParameterCount);
        var lowering = Lowering.LowerProgram(program, memory, lanes);
        _input = lowering.Read(program.Input);
        Scores = lowering.Read(program.Scores, ValueLayout.Plain);
        if (program.Representation is not null)
            Representation = lowering.Read(program.Representation, ValueLayout.Plain);
        _layers = [.. lowering.Layers];
        _lastReads = FindLastReads();
        var largest = _layers.Select(layer => Math.Max(layer.ScratchPerSample, layer.Output.Shape.Size)).Append(_input.Shape.Size).Max();
        _maxSamples = (Array.MaxLength - (1 << 16)) / largest;
    }

    /// <summary>The number of float32 values in the widest vectors that are fast on this processor.</summary>
    public static int ProcessorLanes
    {
        get
        {
            if (MatMul.HasWideVectors)
                return 16;
            if (Vector256.IsHardwareAccelerated)
                return 8;
            return MatMul.IsFast ? 4 : 1;
        }
    }

    /// <summary>The scores of the last forward pass, shape (samples, outputs).</summary>
    public Value Scores { get; }

    /// <summary>The representation of the last forward pass, shape (samples, width), or null if the graph has none.</summary>
    public Value? Representation { get; }

    /// <summary>Whether the backward pass may update the model in place, because no parameter is shared or unused.</summary>
    public bool UsesEachParameterOnce { get; }

    public IReadOnlyList<GraphLayer> Layers => _layers;

    /// <summary>Starts a pass over a batch.</summary>
    /// <param name="model">The whole model, shape (d + b).</param>
    /// <param name="inputs">The samples, shape (samples, features).</param>
    /// <param name="dropoutKey">The key of the dropout masks, or null to derive it from the parameters and the samples.</param>
    /// <exception cref="InputException">The batch is too large for the buffer of one layer.</exception>
    public Pass CreatePass(ReadOnlySpan<float> model, ReadOnlySpan<float> inputs, ulong? dropoutKey = null)
    {
        var samples = inputs.Length / _input.Shape.Size;
        if (samples > _maxSamples)
        {
            throw new InputException(
                $"local.batch_size: one layer of this model holds at most {_maxSamples} samples, not {samples}; use smaller batches.");
        }

        dropoutKey ??= _program.IsRandom ? DropoutKey.Compute(model[.._parameterDim], inputs) : 0;
        return new(model, samples) { DropoutKey = dropoutKey.Value };
    }

    /// <summary>Computes <see cref="Scores"/> and <see cref="Representation"/>.</summary>
    /// <param name="pass">The pass.</param>
    /// <param name="inputs">The samples, shape (samples, features).</param>
    /// <param name="keepsValues">Whether to keep all values for <see cref="Backward"/>.</param>
    public void Forward(in Pass pass, ReadOnlySpan<float> inputs, bool keepsValues)
    {
        _memory.Reset();
        _input.Storage.Allocate(pass.Samples);
        inputs.CopyTo(_input.Data);
        RunLayers(pass, keepsValues);
    }

    /// <summary>Like <see cref="Forward"/>, but reads the samples in place. They need the slack of a value, and must not change.</summary>
    public void ForwardInPlace(in Pass pass, LoadedSamples samples, bool keepsValues)
    {
        _memory.Reset();
        _input.Storage.UseBlock(samples.InputMemory, pass.Samples);
        RunLayers(pass, keepsValues);
    }

    /// <summary>After <see cref="Forward"/>, writes the changing buffers after this batch to the pass's target.</summary>
    public void UpdateBuffers(in Pass pass)
    {
        pass.Parameters[_parameterDim..].CopyTo(pass.Target[_parameterDim..]);
        foreach (var layer in _layers)
            layer.UpdateBuffers(pass);
    }

    /// <summary>Propagates the deltas of <see cref="Scores"/> back, once after a forward pass, and updates the pass's target.</summary>
    /// <param name="pass">The pass.</param>
    /// <param name="representationDeltas">Further deltas of the representation, shape (samples, width), or empty.</param>
    /// <param name="inputDeltas">Receives the deltas of the samples, or is empty.</param>
    public void Backward(Pass pass, ReadOnlySpan<float> representationDeltas, Span<float> inputDeltas)
    {
        var wanted = inputDeltas.IsEmpty ? DeltaSources.None : DeltaSources.Samples;
        if (!pass.Target.IsEmpty)
        {
            wanted |= DeltaSources.Parameters;
            UpdateBuffers(pass);
            if (!UsesEachParameterOnce && pass.Beta == 0)
            {
                pass.Target[.._parameterDim].Clear();
                pass = pass with { Beta = 1 };
            }
        }

        _input.Storage.StartBackward(wanted);
        foreach (var layer in _layers)
            layer.Output.Storage.StartBackward(wanted);
        for (var i = _layers.Length - 1; i >= 0; i--)
            PropagateBack(_layers[i], pass, representationDeltas);
        if (!inputDeltas.IsEmpty)
            _input.Storage.TakeDeltasToAdd().CopyTo(inputDeltas);
    }

    private void RunLayers(in Pass pass, bool keepsValues)
    {
        for (var i = 0; i < _layers.Length; i++)
        {
            _layers[i].Output.Storage.Allocate(pass.Samples);
            _layers[i].Forward(pass);
            if (keepsValues)
                continue;
            foreach (var value in _lastReads[i])
                value.Release();
        }
    }

    private void PropagateBack(GraphLayer layer, in Pass pass, ReadOnlySpan<float> representationDeltas)
    {
        var output = layer.Output.Storage;
        if (!representationDeltas.IsEmpty && output == Representation!.Storage)
        {
            var deltas = output.TakeDeltasToAdd();
            TensorPrimitives.Add(representationDeltas, deltas, deltas);
        }

        if (output.NeedsDeltas && output.HasDeltas)
            layer.Backward(pass);
        output.Release();
    }

    private ValueStorage[][] FindLastReads()
    {
        HashSet<ValueStorage?> readLater = [Scores.Storage, Representation?.Storage];
        var lastReads = new ValueStorage[_layers.Length][];
        for (var i = _layers.Length - 1; i >= 0; i--)
        {
            var values = _layers[i].Inputs.Append(_layers[i].Output);
            lastReads[i] = [.. values.Select(value => value.Storage).Where(readLater.Add)];
        }

        return lastReads;
    }
}
