namespace Starling.Training.Graphs;

/// <summary>One forward and backward pass of a graph on native kernels, for comparison with PyTorch.</summary>
/// <param name="Outputs">The scores, shape (samples, outputs).</param>
/// <param name="Gradient">The gradient of the parameters, followed by the buffers after the batch, shape (d + b).</param>
/// <param name="InputDeltas">The gradient of the samples, shape (samples, features).</param>
internal sealed record GraphTrial(float[] Outputs, float[] Gradient, float[] InputDeltas)
{
    /// <summary>Differentiates Σ outputDeltas·scores.</summary>
    /// <param name="graph">The graph.</param>
    /// <param name="mode">The mode of the forward pass.</param>
    /// <param name="model">The whole model, shape (d + b).</param>
    /// <param name="inputs">The samples, shape (samples, features).</param>
    /// <param name="outputDeltas">Shape (samples, outputs).</param>
    /// <param name="lanes">The widest vectors to use: 1, 4, 8 or 16 numbers. The default is that of the processor.</param>
    /// <exception cref="ArgumentException">An array does not have its shape.</exception>
    public static GraphTrial Compute(
        LayerGraph graph, GraphMode mode, float[] model, float[] inputs, float[] outputDeltas, int? lanes = null)
    {
        var samples = inputs.Length / graph.Features;
        var hasWholeSamples = samples > 0 && inputs.Length % graph.Features == 0;
        if (!hasWholeSamples || model.Length != graph.Layout.Dim || outputDeltas.Length != (long)samples * graph.Outputs)
            throw new ArgumentException("The model, the samples and the deltas do not have the graph's shapes.");
        var program = new NativeProgram(graph, graph[mode], new(), lanes ?? NativeProgram.ProcessorLanes);
        var gradient = new float[model.Length];
        var inputDeltas = new float[inputs.Length];
        var pass = program.CreatePass(model, inputs) with { Target = gradient, Factor = 1 };
        program.Forward(pass, inputs, keepsValues: true);
        var outputs = program.Scores.Data.ToArray();
        outputDeltas.CopyTo(program.Scores.Storage.TakeDeltas(out _));
        program.Backward(pass, [], inputDeltas);
        return new(outputs, gradient, inputDeltas);
    }
}
