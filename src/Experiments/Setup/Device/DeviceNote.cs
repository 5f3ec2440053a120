namespace Starling.Experiments.Setup.Device;

/// <summary>The note on a run that leaves a GPU unused. It is advice, so no run records it.</summary>
internal static class DeviceNote
{
    /// <summary>Returns why <c>device: auto</c> takes the CPU despite NVIDIA's driver, or null if no GPU could compute the model.</summary>
    /// <param name="experiment">The experiment as it was written.</param>
    /// <param name="target">Where it runs.</param>
    /// <param name="hasDriver">Whether the machine has the driver.</param>
    public static string? Create(Experiment experiment, ComputeTarget target, bool hasDriver)
    {
        // The operator of a server with --device cpu has made the choice.
        if (!hasDriver || experiment.Device != "auto" || target.Gpus.Count > 0 || target.WorkerDevices is not (null or "auto"))
            return null;
        var kind = experiment.Catalogue.Models.Named(experiment.Model.Kind);
        const string Start = "device: auto uses the CPU although this machine has an NVIDIA driver, because";
        if (kind is { IsInPython: true, HasOwnTraining: false } or { IsTranslated: true })
            return $"{Start} Python code may not be written for a GPU; set device: cuda to use one";
        if (kind.StaysOnHost || GpuChoice.NotesHere.Any() || ComputeTarget.FindGpuFault("cuda") is not { } fault)
            return null;
        if (GpuRoutes.FindObstacle(experiment) is not null)
            return $"{Start} {fault}";
        var remedy = target.WorkerDevices is null ? "set device: cuda" : "start the server with --device cuda";
        return $"{Start} {fault.Split(';')[0]}; {remedy} to train with your PyTorch on the GPU";
    }
}
