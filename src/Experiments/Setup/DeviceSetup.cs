namespace Starling.Experiments.Setup;

/// <summary>Chooses where an experiment is computed. Python models ask their workers for GPUs, and all others ask libtorch.</summary>
internal static class DeviceSetup
{
    /// <summary>Returns the caller's target if there is one, otherwise the experiment's.</summary>
    /// <exception cref="InputException">There is no such device.</exception>
    public static ComputeTarget TargetOf(Experiment experiment, ComputeTarget? target) =>
        experiment.Catalogue.Models.Named(experiment.Model.Kind) switch
        {
            { IsInPython: true, HasOwnTraining: false } kind => OfWorkers(WorkerDevices(experiment.Device, kind, target)),
            { IsTranslated: true } when experiment.Device is "auto" or "cpu" => ComputeTarget.Host,
            { StaysOnHost: true } => ComputeTarget.Host,
            _ => target ?? ComputeTarget.Of(experiment.Device),
        };

    /// <summary>Returns the number of threads for <c>parallelism: auto</c>.</summary>
    public static int ThreadsOf(Experiment experiment, ComputeTarget target) =>
        target is { UsesTensors: false, Gpus.Count: > 0 } ? target.Gpus.Count

        // Each worker of a task holds a copy of its frozen tensors.
        : TaskSetup.IsTask(experiment) ? 1
        : Environment.ProcessorCount;

    /// <summary>Returns the targets of a server. If only its Python workers can use the GPUs, all other models run on the CPU.</summary>
    /// <param name="devices">The value of <c>serve --device</c>.</param>
    /// <param name="catalogue">The server's catalogue.</param>
    /// <exception cref="InputException">Neither libtorch nor the workers can use one of the devices.</exception>
    public static ComputeTarget[] OfServer(string devices, Catalogue catalogue)
    {
        var (names, gpus) = (devices.Split(',', StringSplitOptions.TrimEntries), ComputeTarget.GpusOf(devices));
        var forWorkers = gpus.Length > 0 ? OfWorkers(devices).Device : names.Contains("auto") ? "auto" : "cpu";
        var mayRunPython = catalogue.Program?.RequireGpus is not null || catalogue.CodeLoader is not null;
        try
        {
            return Array.ConvertAll(names, name => ComputeTarget.Of(name) with { WorkerDevices = forWorkers });
        }
        catch (InputException) when (mayRunPython && gpus.Length == names.Length)
        {
            // Submitted code is checked against the GPUs when it arrives.
            catalogue.Program?.RequireGpus?.Invoke(gpus);
            return [ComputeTarget.Host with { WorkerDevices = forWorkers }];
        }
    }

    // Code that was written for the CPU may fail on a GPU, so somebody has to ask for one: the experiment, or for a task the server.
    private static string WorkerDevices(string asked, ModelKind kind, ComputeTarget? target) =>
        (asked, target is null ? asked : target.WorkerDevices ?? target.Device) switch
        {
            ("cpu", _) or ("auto", "auto") => "cpu",
            ("auto", var given) => kind.IsTask && target?.WorkerDevices is not null ? given : "cpu",
            (_, "auto") => "cuda",
            (_, var given) => given,
        };

    private static ComputeTarget OfWorkers(string devices) => ComputeTarget.GpusOf(devices) is [_, ..] gpus
        ? new(string.Join(',', gpus.Select(gpu => $"cuda:{gpu}")), UsesTensors: false)
        : ComputeTarget.Host;
}
