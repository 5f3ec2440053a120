using System.Runtime.InteropServices;
using Starling.Training.Graphs;

namespace Starling.Python.NativeBackend;

/// <summary>Has a worker read the samples of a translated task.</summary>
/// <param name="program">Lends the processes.</param>
/// <param name="model">The task.</param>
/// <param name="graph">Its module.</param>
internal sealed class TaskSampleReader(PythonProgram program, PythonModel model, LayerGraph graph)
{
    private float[] _inputs = [];

    /// <summary>Returns the <see cref="SampleReferences"/> of some samples.</summary>
    public static float[] GatherReferences(Dataset data, ReadOnlySpan<int> rows)
    {
        var references = new float[rows.Length * SampleReferences.Width];
        data.Gather(rows, references);
        return references;
    }

    /// <summary>Returns the samples, which are valid until the next call, or null if one does not fit the graph.</summary>
    /// <exception cref="StarlingException">The user's code failed.</exception>
    public Dataset? Read(float[] references)
    {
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
}
