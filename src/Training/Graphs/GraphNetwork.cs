using System.Numerics.Tensors;
using Starling.Training.Graphs.Nodes;
using Starling.Training.Graphs.Operators;
using Starling.Training.Networks.Residual;

namespace Starling.Training.Graphs;

/// <summary>A layer graph on native kernels. Evaluation computes the scores in float32, and the losses in double.</summary>
/// <param name="graph">The graph.</param>
/// <param name="loss">The loss.</param>
/// <param name="batchNorm">Whether training freezes the buffers.</param>
/// <param name="lanes">The widest vectors to use: 1, 4, 8 or 16 numbers. The results do not depend on it.</param>
internal sealed class GraphNetwork(LayerGraph graph, LossKind loss, BatchNormMode batchNorm, int lanes) : INetwork
{
    // With so few samples and parameters, a network like LeNet-5 finds most of its values in the L2 cache.
    private const int CachedSamples = 32, MaxCachedParameters = 100_000;

    private readonly LoadedSamples _samples = new(graph.Features) { Slack = ValueStorage.Slack };
    private readonly LoadedSamples _evaluated = new(graph.Features) { Slack = ValueStorage.Slack };
    private readonly GraphMemory _memory = new();
    private readonly Dictionary<GraphProgram, NativeProgram> _programs = new(ReferenceEqualityComparer.Instance);
    private readonly bool _isPooledCnn = GraphRules.IsPooledCnn(graph);
    private double[] _logits = [];

    /// <inheritdoc/>
    public int Capacity { get; } = GraphRules.ChooseCapacity(graph);

    /// <inheritdoc/>
    public int BatchCapacity => graph[TrainingMode].MixesSamples || graph.Loss is { MixesSamples: true }
        ? BatchNormMode.WholeBatch
        : Capacity;

    /// <summary>The key of the following calls' dropout masks, or null to derive it from the parameters and the samples.</summary>
    public ulong? MaskKey { get; set; }

    private GraphMode TrainingMode => batchNorm.AreFrozen ? GraphMode.Frozen : GraphMode.Training;

    // A sample's results do not depend on its batch here, because no layer mixes samples or draws random numbers.
    private bool EvaluatesInCache =>
        _isPooledCnn && graph is { ParameterDim: <= MaxCachedParameters, NeedsWholeEvaluation: false, Evaluation.IsRandom: false };

    /// <inheritdoc/>
    public void Load(Dataset data, ReadOnlySpan<int> rows) => _samples.Load(data, rows);

    /// <inheritdoc/>
    public void FreezeBuffers(bool areFrozen) => batchNorm.Freeze(areFrozen);

    /// <inheritdoc/>
    public void Gradient(Vector x, float scale, bool accumulate, Vector into) => Gradient(x, scale, accumulate, term: null, into);

    /// <inheritdoc/>
    public void Gradient(Vector x, float scale, bool accumulate, LayerTerm? term, Vector into)
    {
        var program = FindProgram(TrainingMode);
        var pass = DifferentiateLoss(program, x, scale);
        var representationDeltas = term is null ? [] : DifferentiateTerm(program, term, scale);
        program.Backward(pass with { Target = into.Writable, Factor = 1, Beta = accumulate ? 1 : 0 }, representationDeltas, []);
    }

    /// <inheritdoc/>
    public void Descend(Vector y, in Step step)
    {
        var program = FindProgram(TrainingMode);
        if (step.IsPlain && program.UsesEachParameterOnce)
        {
            var pass = DifferentiateLoss(program, y, 1f / _samples.Count);
            program.Backward(pass with { Target = y.Writable, Factor = -step.Rate, Beta = 1 }, [], []);
        }
        else if (!step.IsPlain && _isPooledCnn)
        {
            DescendAfterTerms(program, y, step);
        }
        else
        {
            this.DescendByGradient(y, step, _samples.Count);
        }
    }

    /// <inheritdoc/>
    public ReadOnlySpan<float> Read(Vector x, Layer layer)
    {
        var program = Predict(x, _samples);
        return layer == Layer.Outputs ? program.Scores.Data : program.Representation!.Data;
    }

    /// <inheritdoc/>
    public void UpdateStatistics(Vector x, bool isFirst)
    {
        if (isFirst)
        {
            foreach (var counter in BatchNormOperator.FindCounters(graph.Training))
                x.Writable[counter.Offset] = 0;
        }

        var program = FindProgram(GraphMode.Training);
        var pass = program.CreatePass(x.Values, _samples.Inputs, MaskKey) with { IsCumulative = true, Target = x.Writable };
        program.ForwardInPlace(pass, _samples, keepsValues: false);
        program.UpdateBuffers(pass);
    }

    /// <inheritdoc/>
    public ReadOnlySpan<float> Perturb(Vector x, Perturbation how, RandomStream? random)
    {
        var program = FindProgram(GraphMode.Evaluation);
        how.Move(_samples.Writable, _samples.Count, random, into => program.Backward(DifferentiateLoss(program, x, 1), [], into));
        return _samples.Inputs;
    }

    /// <inheritdoc/>
    public void EvaluateGradient(Vector x, Dataset data, ReadOnlySpan<int> rows, float[] into)
    {
        Load(data, rows);
        var program = FindProgram(GraphMode.Evaluation);
        var pass = DifferentiateLoss(program, x, 1f / rows.Length);
        program.Backward(pass with { Target = into, Factor = 1, Beta = 0 }, [], []);
    }

    /// <inheritdoc/>
    public void Evaluate(Vector x, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start)
    {
        var size = EvaluatesInCache ? CachedSamples : rows.Length;
        for (var first = 0; first < rows.Length; first += size)
            EvaluateBatch(x, data, rows.Slice(first, Math.Min(size, rows.Length - first)), into, start + first);
    }

    private void EvaluateBatch(Vector x, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start)
    {
        _evaluated.Load(data, rows);
        var scores = Predict(x, _evaluated).Scores.Data;
        if (_logits.Length < scores.Length)
            _logits = new double[scores.Length];
        TensorPrimitives.ConvertTruncating<float, double>(scores, _logits);
        Loss.Evaluate(loss, _logits.AsSpan(0, scores.Length), graph.Outputs, data, rows, into, start);
        graph.Loss?.Evaluate(scores, _evaluated.Batch, into.Losses.AsSpan(start, rows.Length));
    }

    private NativeProgram FindProgram(GraphMode mode)
    {
        if (!_programs.TryGetValue(graph[mode], out var program))
            _programs[graph[mode]] = program = new(graph, graph[mode], _memory, lanes);
        return program;
    }

    private NativeProgram Predict(Vector x, LoadedSamples samples)
    {
        var program = FindProgram(GraphMode.Evaluation);
        program.ForwardInPlace(program.CreatePass(x.Values, samples.Inputs, MaskKey), samples, keepsValues: false);
        return program;
    }

    // Runs the forward pass, and gives the scores their deltas.
    private Pass DifferentiateLoss(NativeProgram program, Vector x, float scale)
    {
        var pass = program.CreatePass(x.Values, _samples.Inputs, MaskKey);
        program.ForwardInPlace(pass, _samples, keepsValues: true);
        var deltas = program.Scores.Storage.TakeDeltas(out _);
        program.Scores.Data.CopyTo(deltas);
        if (graph.Loss is { } own)
            own.Differentiate(deltas, _samples.Batch, scale);
        else
            Loss.Differentiate(loss, deltas, graph.Outputs, _samples.Batch, scale);
        return pass;
    }

    // Adds the deltas of a term on the scores to theirs, and returns those of a term on the representation.
    private float[] DifferentiateTerm(NativeProgram program, LayerTerm term, float scale)
    {
        var value = term.Layer == Layer.Outputs ? program.Scores : program.Representation!;
        var deltas = new float[value.Data.Length];
        TensorPrimitives.Multiply(term.Slopes(value.Data, _samples.Batch.Labels), scale, deltas);
        if (term.Layer == Layer.Representation)
            return deltas;
        TensorPrimitives.Add(deltas, value.Deltas, value.Deltas);
        return [];
    }

    // The step's terms change y before the gradient is added, so the backward pass needs a copy of the parameters.
    private void DescendAfterTerms(NativeProgram program, Vector y, in Step step)
    {
        using var scope = new VectorScope();
        var pass = DifferentiateLoss(program, y.Clone(), 1f / _samples.Count);
        step.ApplyTerms(y);
        program.Backward(pass with { Target = y.Writable, Factor = -step.Rate, Beta = 1 }, [], []);
    }
}
