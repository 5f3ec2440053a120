using System.Runtime.InteropServices;
using Starling.Training.Graphs;

namespace Starling.Python.NativeBackend;

/// <summary>Has a worker read the samples of a translated task.</summary>
/// <param name="program">Lends the processes.</param>
/// <param name="model">The task.</param>
/// <param name="graph">Its module.</param>
internal sealed class TaskSampleReader(PythonProgram program, PythonModel model, LayerGraph graph)
{
    // A call costs more than a batch of small samples, so the expected batches are read together, up to this many input values.
    private const int MaxValuesAhead = 1 << 18;

    private float[] _inputs = [];
    private Queue<float[]> _expected = [];
    private Dataset? _readAhead;
    private int _taken;

    /// <summary>Returns the <see cref="SampleReferences"/> of some samples.</summary>
    public static float[] GatherReferences(Dataset data, ReadOnlySpan<int> rows)
    {
        var references = new float[rows.Length * SampleReferences.Width];
        data.Gather(rows, references);
        return references;
    }

    /// <inheritdoc cref="INetwork.Expect"/>
    public void Expect(IReadOnlyList<SampleReferences> batches)
    {
        _expected = new(batches.Select(batch => batch.GatherAll()));
        _readAhead = null;
    }

    /// <summary>Like <see cref="Read"/>, but the result may also have other batches. This one begins at <paramref name="start"/>.</summary>
    public Dataset? ReadBatch(float[] references, out int start)
    {
        start = 0;
        if (!_expected.TryPeek(out var next) || !references.SequenceEqual(next))
            return Read(references);
        if (_readAhead is null || _taken == _readAhead.Count)
        {
            _readAhead = Read(JoinExpected());
            _taken = 0;
        }

        if (_readAhead is null)
        {
            _expected.Clear();
            return Read(references);
        }

        start = _taken;
        _taken += _expected.Dequeue().Length / SampleReferences.Width;
        return _readAhead;
    }

    /// <summary>Returns the samples, which are valid until the next call, or null if one does not fit the graph.</summary>
    /// <exception cref="StarlingException">The user's code failed.</exception>
    public Dataset? Read(float[] references)
    {
        _readAhead = null;
        var count = references.Length / SampleReferences.Width;
        var length = checked(count * graph.Features);
        if (_inputs.Length != length)
            _inputs = new float[length];
        var labels = new int[count];
        var doFit = program.With(model, process =>
        {
            process.Prepare(model, graph.ParameterDim, vectors: 2, others: (long)references.Length + length + count);
            process.Write<float>(process.Samples, references);
            if (!process.Ask(WorkerCall.ReadSamples(count, graph.Input, graph.Outputs)).GetBoolean())
                return false;
            var inputsAt = process.Samples + references.Length;
            process.Read(inputsAt, _inputs);
            process.Read(inputsAt + length, MemoryMarshal.Cast<int, float>(labels.AsSpan()));
            return true;
        });
        return doFit ? Dataset.OfFloats(_inputs, graph.Features, labels, graph.Outputs) : null;
    }

    private float[] JoinExpected()
    {
        var batchSize = Math.Max(1, _expected.Peek().Length / SampleReferences.Width);
        var batches = Math.Max(1, MaxValuesAhead / graph.Features / batchSize);
        return [.. _expected.Take(batches).SelectMany(batch => batch)];
    }
}
