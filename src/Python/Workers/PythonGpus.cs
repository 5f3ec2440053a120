namespace Starling.Python.Workers;

/// <summary>The GPUs as the workers' PyTorch sees them. The engine's own libtorch need not support CUDA.</summary>
/// <param name="workers">Lends the process of each GPU.</param>
/// <param name="place">The GPU that stands for cuda:0 in a study with <c>--gpus</c>, or null.</param>
/// <param name="cancellation">The token of the experiment.</param>
internal sealed class PythonGpus(ModelWorkers workers, GpuPlace? place, CancellationToken cancellation)
{
    /// <summary>Returns the model of some GPUs and the version of CUDA, on which results depend.</summary>
    /// <param name="gpus">At least one index, as in cuda:N.</param>
    /// <exception cref="InputException">One cannot be used, or they are of different models.</exception>
    public string Describe(IReadOnlyList<int> gpus) => gpus.Select(gpu => With(gpu, Open).Name).Distinct().ToArray() switch
    {
        [var name] => name,
        var names => throw new InputException(
            $"device: results would depend on which GPU trains a client ({string.Join("; ", names)}); use GPUs of one model."),
    };

    /// <summary>Returns the memory of a GPU in bytes.</summary>
    public long ReadBytes(int gpu) => With(gpu, Open).Bytes;

    /// <summary>Returns why a model on GPUs cannot train in lanes even as a layer graph, or null if it can.</summary>
    public string? FindLaneObstacle(ModelTask task)
    {
        if (!task.KeepsVectorsOnGpu)
            return ModuleContext.HostVectorsReason;
        return With(task.Target.Gpus[0], Open).HasLanes ? null : "lanes need PyTorch 2.10 or later";
    }

    /// <summary>Copies numbers to a new vector on the GPU of a model.</summary>
    public Vector Place(PythonModel model, float[] values) => With(model.Gpus[0], process =>
    {
        Open(process);
        return process.GpuVectors!;
    }).Place(values, new(model.KeepsVectorsOnGpu, cancellation));

    /// <summary>Makes a process use its GPU, unless it does already, and returns the GPU's description.</summary>
    /// <exception cref="InputException">The GPU cannot be used.</exception>
    public GpuDescription Open(PythonProcess process)
    {
        if (process.GpuVectors is { } known)
            return known.Gpu;
        var answer = process.Ask(WorkerCall.OpenGpu());
        if (answer.TryGetProperty("fault", out var fault))
        {
            process.Retire();
            var gpu = place?.Gpu ?? process.Gpu;
            throw new InputException($"device: 'cuda:{gpu}' is not available: {fault.GetString()}, or use cpu.");
        }

        var name = answer.GetProperty("name").GetString()!;
        var description = new GpuDescription(name, answer.GetProperty("bytes").GetInt64(), answer.GetProperty("has_lanes").GetBoolean());
        process.GpuVectors = new(process, workers, description);
        return description;
    }

    private T With<T>(int gpu, Func<PythonProcess, T> work)
    {
        using var lease = new WorkerLease(workers.Take(gpu, cancellation), workers.Return, cancellation);
        var process = lease.Process;
        try
        {
            return work(process);
        }
        catch (StarlingException e) when (e is not InputException)
        {
            process.Retire();
            cancellation.ThrowIfCancellationRequested();
            throw new InputException(e.Message);
        }
    }
}
