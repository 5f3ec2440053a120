using Starling.Training.Graphs;

namespace Starling.Python.NativeBackend;

/// <summary>Compares a translation with the object that Python would train, on a few training samples and without dropout.</summary>
/// <param name="program">Lends the processes.</param>
/// <param name="model">The module or task.</param>
/// <param name="task">What the experiment asks of it.</param>
internal sealed class RealSampleCheck(PythonProgram program, PythonModel model, ModelTask task)
{
    private const int MaxSamples = 4;

    // Relative errors, by norm. Rounding can move a value across a kink, which changes the gradient much more than the outputs.
    private const double OutputTolerance = 1e-4;
    private const double GradientTolerance = 0.05;

    // The statistics of so few samples amplify rounding errors.
    private const double BatchNormOutputTolerance = 1e-2;
    private const double BatchNormGradientTolerance = 0.3;

    // The gradient of samples that are classified with certainty is rounding noise.
    private const double AbsoluteTolerance = 1e-5;

    /// <summary>Returns why the module stays in Python, or null if both agree or this machine has no samples.</summary>
    /// <exception cref="StarlingException">The user's code failed.</exception>
    public string? FindDifference(Translation translation)
    {
        if (task.Context.Samples is not { Count: > 0 } data)
            return null;
        var samples = data.Subset([.. Enumerable.Range(0, MaxSamples).Select(i => (int)((long)i * data.Count / MaxSamples))]);
        if (data.ClassWeights is { } weights)
            samples = samples.WithClassWeights(weights);
        var graph = translation.WithoutDropout!.GetAwaiter().GetResult();
        return translation.RealDifferences.GetOrAdd(samples.Sha256, _ => Compare(graph, samples));
    }

    private string? Compare(LayerGraph graph, Dataset samples)
    {
        int[] rows = [.. Enumerable.Range(0, samples.Count)];
        var read = model.IsTask
            ? new TaskSampleReader(program, model, graph).Read(TaskSampleReader.GatherReferences(samples, rows))
            : samples;
        if (read is null)
            return "its samples differ in their shapes or in the kinds of their labels";
        var expected = ComputeInPython(graph, samples, rows);
        var network = GraphModel.Create(graph, task, []).CreateNetwork();
        network.Load(read, rows);

        using var scope = new VectorScope();
        var x = Vector.Of(expected.Model);
        var tolerance = graph.Evaluation.MixesSamples ? BatchNormOutputTolerance : OutputTolerance;
        if (!Translation.Agree(network.Read(x, Layer.Outputs), expected.Outputs, tolerance, AbsoluteTolerance))
            return "the native kernels gave other outputs than PyTorch for its training samples";

        var gradient = Vector.Of(new float[x.Length]);
        network.Gradient(x, 1f / rows.Length, accumulate: false, gradient);
        tolerance = graph.Training.MixesSamples ? BatchNormGradientTolerance : GradientTolerance;
        if (!Translation.Agree(gradient.Values[..graph.ParameterDim], expected.Gradient, tolerance, AbsoluteTolerance))
            return "the native kernels gave another gradient than PyTorch for its training samples";
        return null;
    }

    private Reference ComputeInPython(LayerGraph graph, Dataset data, int[] rows) => program.With(model, process =>
    {
        var dim = graph.ParameterDim;
        var samples = new LoadedSamples(model.Features);
        samples.Load(data, rows);
        var result = new Reference(new float[graph.Layout.Dim], new float[rows.Length * graph.Outputs], new float[dim]);
        var end = new PythonNetwork(program, model, dim).Send(process, x: null, samples, result.Outputs.Length);
        process.Ask(WorkerCall.ComputeReference(rows.Length, task.Context.Buffers != BufferMode.Moving));
        process.Read(0, result.Model.AsSpan(0, dim));
        process.Read(process.Buffers, result.Model.AsSpan(dim));
        process.Read<float>(dim, result.Gradient);
        process.Read<float>(end, result.Outputs);
        return result;
    });

    private sealed record Reference(float[] Model, float[] Outputs, float[] Gradient);
}
