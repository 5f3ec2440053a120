namespace Starling.Experiments.Setup.Device;

/// <summary>The notes on a run that would probably be faster on another device. They are advice, so no run records them.</summary>
internal static class DeviceNote
{
    // About 230 samples of LeNet-5. A few cores compute them in the time that Python needs to launch a step's kernels.
    private const double SmallStepWork = 1.5e8;

    /// <summary>Returns the note on a built-in model whose steps are too small for its GPU, or null.</summary>
    /// <param name="experiment">The experiment with its resolved device.</param>
    /// <param name="model">Its model.</param>
    public static string? DescribeSmallModel(Experiment experiment, Architecture model)
    {
        var isBuiltIn = experiment.Catalogue.Models.Named(experiment.Model.Kind).IsBuiltInGraph;
        if (!isBuiltIn || ComputeTarget.GpusOf(experiment.Device).Length == 0 || model.StepWork is not < SmallStepWork)
            return null;
        return FormatSmallModel(experiment.Model.Kind);
    }

    /// <summary>Returns the text of that note for a type of model.</summary>
    public static string FormatSmallModel(string kind) =>
        $"device: cpu is probably faster for this {kind}, because launching a step on a GPU takes longer than its arithmetic; "
        + "`starling doctor --device cuda` compares both devices.";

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
