namespace Starling.Runs.Studies.Execution;

/// <summary>A run that a study needs.</summary>
/// <param name="Arm">Name of its arm.</param>
/// <param name="Experiment">What to run, with its seed.</param>
internal sealed record PlannedRun(string Arm, Experiment Experiment)
{
    /// <summary>The setting of its arm.</summary>
    public Setting Setting { get; init; } = Setting.None;

    /// <summary>The values that a tuning run tries.</summary>
    public Setting Tried { get; init; } = Setting.None;

    /// <summary>Names the run in messages, such as "fedavg (alpha 0.1), seed 2".</summary>
    public string Label => $"{Setting.Qualify(Arm)}, seed {Experiment.Seed}";
}
