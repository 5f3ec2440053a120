namespace Starling.Python;

/// <summary>A pool of workers from which experiments open their catalogues.</summary>
internal sealed class PlugInWorkers(string path, PlugInOrigin origin, PlugInCode? code = null)
    : WorkerPool(path, origin, code), IPlugInWorkers
{
    public bool HasFailedGpuAllocation => Limited.HasFailedGpuAllocation;

    /// <summary>Creates the pool for experiments without a Python plug-in. No process is started yet.</summary>
    public static PlugInWorkers CreateForGraphs()
    {
        var path = System.IO.Path.Combine(AppContext.BaseDirectory, "python", "starling", "_graph", "graph_module.py");

        // Like submitted code, these workers must not import anything from the working directory.
        return new(path, PlugInOrigin.Submission) { KeepsCpuWorkers = false };
    }

    public Catalogue OpenCatalogue(CancellationToken cancellation)
    {
        var plugIn = new PythonPlugIn(this, cancellation);
        return plugIn.AddTo(Catalogue.BuiltIn) with { Program = plugIn.Source };
    }

    public IPlugInWorkers CreateSeparate() => new PlugInWorkers(Path, Origin, Code) { Loaders = Loaders, Place = Place };

    public IPlugInWorkers CreateOnGpu(GpuPlace place) => new PlugInWorkers(Path, Origin, Code)
    {
        Parent = this,
        Place = place,
        Loaders = Loaders ?? LoaderCount.Choose(place.Runs, isOnGpu: true),
        Imported = Imported,
        Opened = Opened,
    };
}
