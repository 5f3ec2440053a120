namespace Starling.Runs.Reuse;

/// <summary>Starts a longer run from the checkpoint of a finished one. That run stays as it is, because a table may list it.</summary>
internal static class RunExtension
{
    /// <summary>Returns a key whose effect depends on the total number of rounds, or null if a shorter run has the same rounds.</summary>
    public static string? FindObstacle(RunSetup setup)
    {
        if (setup.TargetEpsilon is not null)
            return "target_epsilon";
        return CountsAllUpdates(setup) ? "algorithm.weighting" : ExperimentFacts.Collect(setup.Experiment).KeyDependingOnRounds;
    }

    /// <summary>Whether the clients' weights follow from the number of their updates in all rounds.</summary>
    public static bool CountsAllUpdates(RunSetup setup) =>
        setup is { NeedsProbabilities: true, Time.IsInRounds: false }
        && new DrySchedule(setup, DryRun.Measure(setup)).RegularShares is null;

    /// <summary>Copies what resuming needs. The new directory must not have a manifest yet, so that a partial copy is never used.</summary>
    public static void CopyProgress(RunFolder from, RunFolder to)
    {
        var checkpoint = Directory.GetFiles(Path.GetDirectoryName(from.Checkpoint)!);
        foreach (var path in checkpoint.Append(from.Metrics))
            CopyMissing(path, from, to);
    }

    /// <summary>Copies the recorded modules that only the earlier rounds have imported.</summary>
    public static void CopyModules(RunFolder from, RunFolder to)
    {
        if (!Directory.Exists(from.Inputs))
            return;
        PrivateFiles.CreateFolder(to.Inputs);
        foreach (var path in Directory.GetFiles(from.Inputs, "*.py", SearchOption.AllDirectories))
            CopyMissing(path, from, to);
    }

    private static void CopyMissing(string path, RunFolder from, RunFolder to)
    {
        var target = to.In(Path.GetRelativePath(from.Path, path));
        Directory.CreateDirectory(Path.GetDirectoryName(target)!);
        if (!File.Exists(target))
            File.Copy(path, target);
    }
}
