using System.IO.Hashing;
using System.Runtime.InteropServices;
using Starling.Algorithms.Local;
using Starling.Training.Graphs;

namespace Starling.Python.Networks;

/// <summary>A layer graph on a GPU for one thread. Gradients and evaluations run in a lane, and all else in the module.</summary>
/// <param name="graph">The model.</param>
/// <param name="task">What the experiment asks of it.</param>
/// <param name="sizes">The sizes of its batches.</param>
/// <param name="pool">Lends the lanes.</param>
/// <param name="module">The same graph as a module. It holds the loaded samples.</param>
internal sealed class LaneNetwork(LayerGraph graph, ModelTask task, LaneSizes sizes, LanePool pool, PythonNetwork module) : IHessianNetwork
{
    private readonly bool _isRandom = graph.IsRandom;
    private bool _areBuffersFrozen;
    private GraphLane? _lane;
    private LocalContext? _call;
    private long _gradients;

    /// <inheritdoc/>
    public int Capacity => sizes.Capacity;

    /// <inheritdoc/>
    public int BatchCapacity => Math.Max(Capacity, module.BatchCapacity);

    private bool FitsInLane => module.Samples.Count <= sizes.MostRows;

    /// <inheritdoc/>
    public void Load(Dataset data, ReadOnlySpan<int> rows) => module.Load(data, rows);

    /// <inheritdoc/>
    public void FreezeBuffers(bool areFrozen)
    {
        _areBuffersFrozen = areFrozen;
        module.FreezeBuffers(areFrozen);
    }

    /// <inheritdoc/>
    public T RunCall<T>(LocalContext ctx, Func<T> work)
    {
        _call = ctx;
        _gradients = 0;
        try
        {
            return UseLane(ctx.Problem.X0, _ => module.RunCall(ctx, work));
        }
        finally
        {
            _call = null;
        }
    }

    /// <inheritdoc/>
    public void Gradient(Vector x, float scale, bool accumulate, Vector into)
    {
        if (!FitsInLane)
        {
            module.Gradient(x, scale, accumulate, into);
            return;
        }

        using var scope = new VectorScope();
        var g = accumulate ? into.Empty() : into;
        UseLane(x, lane =>
        {
            lane.Gradient(x, DescribeBatch(scale), g);
            return true;
        });
        if (accumulate)
            into.Add(g);
    }

    /// <inheritdoc/>
    public void Descend(Vector y, in Step step)
    {
        if (_lane is not null && FitsInLane)
            _lane.Descend(y, DescribeBatch(1f / module.Samples.Count), step);
        else
            this.DescendByGradient(y, step, module.Samples.Count);
    }

    /// <inheritdoc/>
    public void Evaluate(Vector x, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start)
    {
        if (x.Storage is not WorkerStorage)
        {
            module.Evaluate(x, data, rows, into, start);
            return;
        }

        var piece = rows.ToArray();
        var scores = UseLane(x, lane => lane.Evaluate(x, data, piece, inputs => DrawSeed(inputs, key: 0)));
        Loss.Evaluate(task.Loss, scores, graph.Outputs, data, rows, into, start);
    }

    /// <inheritdoc/>
    public void Gradient(Vector x, float scale, bool accumulate, LayerTerm term, Vector into) =>
        module.Gradient(x, scale, accumulate, term, into);

    /// <inheritdoc/>
    public ReadOnlySpan<float> Read(Vector x, Layer layer) => module.Read(x, layer);

    /// <inheritdoc/>
    public void UpdateStatistics(Vector x, bool isFirst) => module.UpdateStatistics(x, isFirst);

    /// <inheritdoc/>
    public ReadOnlySpan<float> Perturb(Vector x, Perturbation how, RandomStream? random) => module.Perturb(x, how, random);

    /// <inheritdoc/>
    public void EvaluateGradient(Vector x, Dataset data, ReadOnlySpan<int> rows, float[] into) =>
        module.EvaluateGradient(x, data, rows, into);

    /// <inheritdoc/>
    public void MultiplyHessian(Vector x, float[] direction, Dataset data, ReadOnlySpan<int> rows, float[] into) =>
        module.MultiplyHessian(x, direction, data, rows, into);

    private T UseLane<T>(Vector like, Func<GraphLane, T> work) =>
        _lane is not null ? work(_lane) : pool.Use((WorkerStorage)like.Storage, lane => RunInLane(lane, work));

    // The losses are checked when the lane is returned, because a check in each step would wait for the GPU.
    private T RunInLane<T>(GraphLane lane, Func<GraphLane, T> work)
    {
        _lane = lane;
        try
        {
            var result = RunOrExplain(lane, work);
            CheckLosses(lane);
            return result;
        }
        finally
        {
            _lane = null;
        }
    }

    // A failure, such as a message that is not finite, may only be the consequence of a loss that is not.
    private T RunOrExplain<T>(GraphLane lane, Func<GraphLane, T> work)
    {
        try
        {
            return work(lane);
        }
        catch (Exception e) when (e is not OperationCanceledException && !lane.IsLost)
        {
            CheckLosses(lane);
            throw;
        }
    }

    private void CheckLosses(GraphLane lane)
    {
        if (!lane.HasGradients)
            return;
        var report = lane.ReadReport();
        LaneGuard.Record(report.HasReplays ? LaneUse.Replays : LaneUse.Gradients);
        if (report.FailedStep is not { } step)
            return;
        _call?.Steps = step;
        throw new NotFiniteNumberException("The loss is not finite.");
    }

    private LaneBatch DescribeBatch(float scale)
    {
        // As on the CPU, the gradients of one step share their masks in a task, and not in a module.
        var step = _call?.Steps ?? 0;
        var draw = task.Input.Task is null ? _gradients++ : step;
        var key = _isRandom && _call is not null ? PythonComponent.DrawSeed(_call.Key, Purpose.Python) ^ draw : 0;
        var areFrozen = _areBuffersFrozen || task.Context.Buffers != BufferMode.Moving;
        return new(module.Samples, scale, areFrozen, step, DrawSeed(module.Samples.Inputs, key));
    }

    // PyTorch takes seeds below 2⁶³.
    private long DrawSeed(ReadOnlySpan<float> inputs, long key) =>
        _isRandom ? (long)(XxHash3.HashToUInt64(MemoryMarshal.AsBytes(inputs), key) >> 1) : 0;
}
