namespace Starling.Experiments.Setup.Device;

/// <summary>
/// Chooses how a model that is not written in Python reaches a GPU. The engine's libtorch comes first. Without its CUDA build, Python
/// workers compute the layer graph of a built-in model. They always compute that of a translated module, as when it was translated.
/// </summary>
internal static class GpuRoutes
{
    /// <summary>Returns the target of an experiment in this process. A GPU that it names is never replaced by the CPU.</summary>
    /// <exception cref="InputException">Neither backend can use the device.</exception>
    public static ComputeTarget ChooseLocal(Experiment experiment)
    {
        var device = experiment.Device;
        if (ComputeTarget.GpusOf(device).Length == 0 || !HasWorkers(experiment))
            return ComputeTarget.Of(device);
        if (experiment.GpuBackend == GpuBackend.Python)
            return OpenWorkers(experiment, "the run started on PyTorch in Python, and must continue there.");
        if (experiment.GpuBackend is null && KindOf(experiment).IsTranslated)
            return OpenWorkers(experiment, context: null);
        if (ComputeTarget.FindGpuFault(device) is not { } fault)
            return ComputeTarget.Of(device);

        var obstacle = experiment.GpuBackend == GpuBackend.Libtorch
            ? "the run started on libtorch, and must continue there"
            : FindObstacle(experiment);
        return obstacle is null
            ? OpenWorkers(experiment, AdviseOnLibtorch(fault))
            : throw RejectGpu($"device: '{device}' is not available: {fault}.", obstacle + ".");
    }

    /// <summary>Returns the target of an experiment on a server's device.</summary>
    public static ComputeTarget ChooseOnServer(Experiment experiment, ComputeTarget target)
    {
        if (target.WorkerDevices is not { } devices || ComputeTarget.GpusOf(devices).Length == 0 || !HasWorkers(experiment))
            return target;
        var usesWorkers = experiment.GpuBackend is { } recorded
            ? recorded == GpuBackend.Python
            : (!target.UsesTensors || KindOf(experiment).IsTranslated) && experiment.Device != "cpu" && FindObstacle(experiment) is null;
        return usesWorkers ? ComputeTarget.OfWorkers(devices) : target;
    }

    /// <summary>Returns why Python workers cannot compute the experiment's model, or null if they can.</summary>
    public static string? FindObstacle(Experiment experiment)
    {
        const string Subject = "without a CUDA build of libtorch, Starling uses your PyTorch, which cannot compute";
        if (KindOf(experiment).IsTranslated)
            return null;
        if (!KindOf(experiment).IsBuiltInGraph)
        {
            var graphs = experiment.Catalogue.Models.Where(kind => kind.IsBuiltInGraph).Select(kind => kind.Name);
            return $"{Subject} {experiment.Model.Kind}, but only {string.Join(", ", graphs)} and Python models";
        }

        if (experiment.Model.Options["targets"] is "l1" or "l2")
            return "model.targets runs only on the CPU";
        return AlgorithmFacts.EntryOf(experiment).TrainsSubModels ? $"{Subject} the sub-models of {experiment.Algorithm.Name}" : null;
    }

    /// <summary>Whether the model is a built-in network with convolutions.</summary>
    public static bool IsBuiltInCnn(Experiment experiment) =>
        experiment.Catalogue.Models.Named(experiment.Model.Kind) is { IsBuiltInGraph: true, NeedsImages: true };

    /// <summary>Returns what creates the experiment's model in Python workers, or null if the target has none.</summary>
    public static GraphModelFactory? FindFactory(Experiment experiment, ComputeTarget target) =>
        target.UsesWorkers && KindOf(experiment) is { IsBuiltInGraph: true } or { IsTranslated: true } && HasWorkers(experiment)
            ? OpenProgram(experiment.Catalogue, PlugInUse.FindProgram(experiment)).CreateGraphModel
            : null;

    /// <summary>Returns a stored run's experiment with the backend that the kernel signature in its manifest names.</summary>
    /// <exception cref="InputException">The manifest is damaged.</exception>
    public static Experiment RestoreBackend(Experiment experiment, RunFolder folder)
    {
        if (ComputeTarget.GpusOf(experiment.Device).Length == 0 || RunFolder.Lacks(folder.Manifest))
            return experiment;
        var isInPython = Manifest.Read(folder.Manifest).KernelSignature.Torch?.StartsWith("python ", StringComparison.Ordinal) == true;
        return experiment with { GpuBackend = isInPython ? GpuBackend.Python : GpuBackend.Libtorch };
    }

    /// <summary>Checks that Python workers can use some GPUs, and returns their model.</summary>
    /// <param name="catalogue">Has the workers for experiments without a Python plug-in.</param>
    /// <param name="plugIn">The plug-in that is used, if any.</param>
    /// <param name="devices">The GPUs, such as cuda:0,cuda:1.</param>
    /// <param name="context">A sentence that the error adds to the workers' own reason, or null.</param>
    /// <exception cref="InputException">They cannot.</exception>
    public static string RequireWorkers(Catalogue catalogue, ProgramSource? plugIn, string devices, string? context = null)
    {
        try
        {
            return OpenProgram(catalogue, plugIn).RequireGpus!(ComputeTarget.GpusOf(devices));
        }
        catch (InputException error)
        {
            // An error of a worker's start begins with the name of its script, which the user did not choose.
            var fault = error.Message.StartsWith("device:", StringComparison.Ordinal)
                ? error.Message
                : $"device: '{devices}' is not available: {error.Message.Split(".py: ", 2)[^1]}";
            throw RejectGpu(fault, context);
        }
    }

    /// <summary>Before a local run is loaded, ends the workers of its GPUs if an allocation has failed in one of them.</summary>
    /// <remarks>In one process, a worker serves one run at a time, so no other run has vectors on it.</remarks>
    public static void ReplaceAffectedWorkers(Experiment experiment)
    {
        foreach (var workers in (IPlugInWorkers?[])[experiment.Catalogue.GraphWorkers, experiment.Catalogue.Program?.Workers])
        {
            if (workers is { HasFailedGpuAllocation: true } && DeviceSetup.UsesGpu(experiment))
                workers.TryReleaseGpus();
        }
    }

    /// <summary>Says why libtorch cannot replace the workers. Null without a driver, because no build would help.</summary>
    public static string? AdviseOnLibtorch(string fault) =>
        GpuChoice.HasDriver ? $"the engine's own libtorch cannot use it either: {fault}." : null;

    private static InputException RejectGpu(string fault, string? context)
    {
        List<string> faults = [fault];
        if (!GpuChoice.HasDriver)
            faults.Insert(0, "device: this machine has no NVIDIA driver; install one, and check it with nvidia-smi.");
        if (context is not null)
            faults.Add($"device: {context}");
        return new(faults);
    }

    private static ModelKind KindOf(Experiment experiment) => experiment.Catalogue.Models.Named(experiment.Model.Kind);

    private static bool HasWorkers(Experiment experiment) =>
        experiment.Catalogue.GraphWorkers is not null || PlugInUse.FindProgram(experiment)?.Workers is not null;

    // A GPU has one worker, so a Python plug-in that provides the data or the algorithm also lends its workers to the model.
    private static ProgramSource OpenProgram(Catalogue catalogue, ProgramSource? plugIn) =>
        plugIn is { Workers: not null } ? plugIn : catalogue.GraphWorkers!.OpenCatalogue(catalogue.GraphCancellation).Program!;

    private static ComputeTarget OpenWorkers(Experiment experiment, string? context)
    {
        RequireWorkers(experiment.Catalogue, PlugInUse.FindProgram(experiment), experiment.Device, context);
        return ComputeTarget.OfWorkers(experiment.Device);
    }
}
