namespace Starling.Python.Networks;

/// <summary>Asks a worker for derivatives of the loss in evaluation mode (derivative_calls.py).</summary>
/// <param name="dim">Number of parameters d.</param>
internal sealed class WorkerDerivatives(PythonProgram program, PythonModel model, PythonNetwork network, int dim)
{
    /// <summary>Computes the gradient of the samples' mean loss, or the product of its Hessian with a direction if there is one.</summary>
    public void Compute(Vector x, float[]? direction, Dataset data, ReadOnlySpan<int> rows, float[] into)
    {
        var samples = new LoadedSamples(model.Features);
        samples.Load(data, rows);
        program.With(model, process =>
        {
            var end = network.Send(process, x, samples, outputs: dim);
            if (direction is not null)
                process.Write<float>(end, direction.AsSpan(0, dim));
            if (model.ReadsStep)
                process.Defer(WorkerCall.SetStep([]));
            process.Ask(WorkerCall.Differentiate(samples.Count, hasDirection: direction is not null));
            process.Read(end, into.AsSpan(0, dim));
            return true;
        });
    }
}
