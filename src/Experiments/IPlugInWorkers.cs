namespace Starling.Experiments;

/// <summary>The processes of a Python plug-in, which the experiments of a server share. Disposing it ends all of them.</summary>
internal interface IPlugInWorkers : IDisposable
{
    /// <summary>Raised just before a GPU worker is killed because it did not return from a cancelled call.</summary>
    event EventHandler? KillingGpuWorker;

    /// <summary>Raised with the token of an experiment that finds its vectors lost, because another one has ended their worker.</summary>
    event EventHandler<CancellationToken>? VectorsLost;

    /// <summary>
    /// Whether a worker's GPU has been too full for an allocation. PyTorch keeps the convolution algorithms that it chose then, so no new
    /// run may start on that worker.
    /// </summary>
    bool HasFailedGpuAllocation => false;

    /// <summary>Returns a catalogue with the plug-in's classes for one experiment. It shares no cached dataset with any other.</summary>
    /// <param name="cancellation">Cancels every wait for a worker, and every call to one, that is made through this catalogue.</param>
    /// <exception cref="InputException">The plug-in cannot be imported.</exception>
    Catalogue OpenCatalogue(CancellationToken cancellation);

    /// <summary>Returns workers for the same code that share no process with these. The caller disposes of them.</summary>
    IPlugInWorkers CreateSeparate();

    /// <summary>Returns workers that use the GPU of a place, and share the files that these record. The caller disposes of them.</summary>
    IPlugInWorkers CreateOnGpu(GpuPlace place);

    /// <summary>Ends all workers, each as soon as it is idle. Later calls start new ones.</summary>
    void RetireWorkers();

    /// <summary>Ends the idle workers on GPUs, and returns whether none is left.</summary>
    bool TryReleaseGpus();
}
