using System.Runtime.InteropServices;

namespace Starling.Python.Networks;

/// <summary>
/// A copy of a layer graph on a GPU (graph_lane.py). A gradient is only queued: its batch goes to pinned memory, from which the GPU fetches
/// it later. Use an instance on one thread at a time.
/// </summary>
internal sealed class GraphLane : IDisposable
{
    private const int Alignment = 64;

    // Stands for the place of a batch that the lane has uploaded last.
    private const long SameBatch = -1;

    private readonly WorkerVectors _vectors;
    private readonly PythonModel _model;
    private readonly CancellationToken _experiment;
    private readonly long _id;
    private readonly int _lane;
    private readonly SharedMemory _memory;
    private readonly int _halfLength;

    // When the GPU has read each half of the memory.
    private readonly GpuSignal[] _read = new GpuSignal[2];
    private int _half;
    private int _used;
    private int _notes;
    private (long Place, int Rows)? _lastBatch;

    /// <param name="experiment">The experiment's token.</param>
    public GraphLane(WorkerVectors vectors, PythonModel model, LaneSizes sizes, CancellationToken experiment)
    {
        _vectors = vectors;
        _model = model;
        _experiment = experiment;
        _halfLength = RoundUp(checked((sizes.MostRows * (model.Features + model.Outputs)) + Alignment));
        _id = Link.CreateId();
        _memory = Link.Map(WorkerCall.CreateLane(_id, model, 2 * _halfLength), experiment);
        _lane = vectors.Lanes.Claim();
    }

    /// <inheritdoc cref="LaneGuard.IsAlone"/>
    public bool IsAlone { get; set; }

    public GpuOrigin Origin => new(IsAlone ? GpuQueue.MainLane : _lane, _experiment);

    /// <summary>Whether the GPU has finished all of its work, and every loss has been checked.</summary>
    public bool IsIdle { get; private set; } = true;

    /// <summary>Whether it has queued a gradient since <see cref="ReadReport"/>.</summary>
    public bool HasGradients { get; private set; }

    /// <summary>Whether the worker has ended, so that nothing more can be asked of it.</summary>
    public bool IsLost => Link.Process.IsDisposed || _vectors.Failures.HasCause;

    private GpuLink Link => _vectors.Link;

    /// <summary>Queues into ← Σ ∇loss(x)·scale. The changing buffers at the end of <paramref name="into"/> get their new values.</summary>
    public void Gradient(Vector x, in LaneBatch batch, Vector into) =>
        Queue("lane_gradient", into, _id, WriteBatch(batch), x.Storage, into.Storage);

    /// <summary>Queues a step with that gradient.</summary>
    public void Descend(Vector y, in LaneBatch batch, in Step step) => Queue(
        "lane_descend", y, _id, WriteBatch(batch), y.Storage,
        step.Rate, step.WeightDecay, step.Mu, step.Anchor?.Storage, step.Drift?.Storage);

    /// <summary>Returns the scores of some samples in evaluation mode, shape (rows, outputs).</summary>
    /// <param name="drawSeed">Returns the seed of the dropout masks, given the inputs.</param>
    public double[] Evaluate(Vector x, Dataset data, ReadOnlySpan<int> rows, Func<ReadOnlySpan<float>, long> drawSeed)
    {
        var scores = new double[rows.Length * _model.Outputs];
        var length = rows.Length * _model.Features;
        var place = Reserve(length + scores.Length);
        var inputs = _memory.GetSpan<float>(place, length);
        data.Gather(rows, inputs);
        Queue("lane_scores", written: null, _id, x.Storage, place, rows.Length, place + length, drawSeed(inputs));
        Finish();
        var results = _memory.GetSpan<float>(place + length, scores.Length);
        for (var i = 0; i < scores.Length; i++)
            scores[i] = results[i];
        return scores;
    }

    /// <summary>Waits for the gradients, and passes the worker's notes on to the run.</summary>
    public LaneReport ReadReport()
    {
        var place = Reserve(3);
        Queue("lane_report", written: null, _id, place);
        HasGradients = false;
        Finish();
        var numbers = _memory.GetSpan<float>(place, 3);
        var report = new LaneReport(numbers[0] == 0 ? null : (int)numbers[0] - 1, HasReplays: numbers[1] > 0);
        if ((int)numbers[2] > _notes)
        {
            _notes = (int)numbers[2];
            using var lease = Link.Lease(_experiment);
            Link.Process.Run = _model.Run;
            Link.Process.Ask(WorkerCall.ReportLaneNotes(_id));
        }

        return report;
    }

    public void Dispose()
    {
        Link.Queue.Add(Origin, "drop_lane", written: null, _id);
        _vectors.Lanes.Release(_lane);
        _memory.Dispose();
    }

    private static int RoundUp(int numbers) => (numbers + Alignment - 1) / Alignment * Alignment;

    private void Queue(string name, Vector? written, params object?[] arguments)
    {
        _vectors.RequireOwn(arguments);
        Link.Queue.Add(Origin, name, ((WorkerStorage?)written?.Storage)?.Uses, arguments);
        IsIdle = false;
        GC.KeepAlive(arguments);
    }

    private void Finish()
    {
        Link.Await(Link.Queue.AddSignal(Origin), _experiment);
        IsIdle = !HasGradients;
    }

    // Returns the arguments of `GraphLane.compute_gradient` in Python.
    private long[] WriteBatch(in LaneBatch batch)
    {
        var samples = batch.Samples;
        ReadOnlySpan<float> trailer = [.. samples.Batch.Targets, batch.Scale, batch.Step + 1];
        var place = SameBatch;
        if (!IsLastBatch(samples.Inputs, trailer))
        {
            place = Reserve(samples.Inputs.Length + trailer.Length);
            _memory.Write(place, samples.Inputs);
            _memory.Write(place + samples.Inputs.Length, trailer);
            _lastBatch = (place, samples.Count);
        }

        HasGradients = true;
        return [place, samples.Count, batch.AreBuffersFrozen ? 1 : 0, IsAlone ? 0 : 1, batch.Seed];
    }

    // The second gradient of a SAM step has the batch of the first, which is still on the GPU.
    private bool IsLastBatch(ReadOnlySpan<float> inputs, ReadOnlySpan<float> trailer) =>
        _lastBatch is var (place, rows)
        && rows * _model.Features == inputs.Length
        && HasBits(place, inputs)
        && HasBits(place + inputs.Length, trailer);

    private bool HasBits(long place, ReadOnlySpan<float> numbers) =>
        _memory.GetSpan<int>(place, numbers.Length).SequenceEqual(MemoryMarshal.Cast<float, int>(numbers));

    // The engine fills one half of the memory while the GPU reads the other.
    private long Reserve(int numbers)
    {
        _lastBatch = null;
        if (IsIdle)
        {
            Array.Clear(_read);
            _used = 0;
        }
        else if (_used + numbers > _halfLength)
        {
            _read[_half] = Link.Queue.AddSignal(Origin);
            _half = 1 - _half;
            _used = 0;
            Link.Await(_read[_half], _experiment);
        }

        var place = ((long)_half * _halfLength) + _used;
        _used += RoundUp(numbers);
        return place;
    }
}

/// <summary>What a gradient depends on, apart from the model.</summary>
/// <param name="Scale">The factor on the sum of the losses.</param>
/// <param name="Step">The local step, by which a loss that is not finite is reported.</param>
/// <param name="Seed">Decides the dropout masks.</param>
internal readonly record struct LaneBatch(LoadedSamples Samples, float Scale, bool AreBuffersFrozen, int Step, long Seed);

/// <summary>What became of a lane's gradients.</summary>
/// <param name="FailedStep">The first step whose loss was not finite, or null.</param>
/// <param name="HasReplays">Whether any gradient was a replay of a CUDA graph.</param>
internal readonly record struct LaneReport(int? FailedStep, bool HasReplays);
