namespace Starling.Python.Networks;

/// <summary>Writes what a model computes on to the memory that its worker shares.</summary>
internal static class ModelInputs
{
    /// <summary>Prepares the worker and writes the samples. Returns the place behind them, where there is room for the outputs.</summary>
    /// <param name="dim">Number of parameters d.</param>
    public static long WriteSamples(this PythonProcess process, PythonModel model, int dim, LoadedSamples samples, int outputs)
    {
        process.Prepare(model, dim, vectors: 2, (samples.Count * (model.Features + 1L)) + outputs);
        process.Write(process.Samples, samples.Inputs);
        process.Write(process.Samples + samples.Inputs.Length, samples.Batch.Targets);
        return process.Samples + samples.Inputs.Length + samples.Count;
    }

    /// <summary>Writes the parameters and the buffers of x, shape (d + b), unless it is on the worker's GPU.</summary>
    public static void WriteModel(this PythonProcess process, Vector x, int dim)
    {
        if (x.Storage is not FlatStorage)
            return;
        process.Write(0, x.Values[..dim]);
        process.Write(process.Buffers, x.Values[dim..]);
    }
}
