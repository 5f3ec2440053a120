namespace Starling.Server.Placement;

/// <summary>A GPU has one Python worker, which runs one plug-in. Different plug-ins take turns in the order of submission.</summary>
internal static class GpuTurns
{
    public const string Message = "Queued: an experiment with another plug-in is using the GPU, or is ahead of this one.";

    /// <summary>Returns the ids of the queued experiments that must wait for the GPU.</summary>
    /// <param name="active">The running experiments, and then the queued ones in order of submission.</param>
    public static HashSet<string> FindWaiting(IEnumerable<(string Id, ExperimentPhase Phase, Submission Submission)> active)
    {
        var line = active.Where(entry => entry.Submission.HasGpuWorkers).ToArray();
        var behindHolder = line.SkipWhile(entry => entry.Submission.Program == line[0].Submission.Program);
        return [.. behindHolder.Where(entry => entry.Phase == ExperimentPhase.Queued).Select(entry => entry.Id)];
    }
}
