namespace Starling.Experiments;

/// <summary>A corrected rule that changes the results of some experiments. Runs that started without it keep the earlier rule.</summary>
/// <param name="Name">Its name in the <c>corrections</c> key of a resolved experiment file. It must never change.</param>
/// <param name="SubmissionVersion">The first version of submissions whose servers know it.</param>
internal sealed record Correction(string Name, int SubmissionVersion);

/// <summary>All corrections. <see cref="CorrectionScope"/> says what each corrects, and which experiments it affects.</summary>
internal static class Corrections
{
    public static Correction DownlinkFeedback { get; } = new("downlink-feedback", SubmissionVersion: 10);
    public static Correction UplinkFeedback { get; } = new("uplink-feedback", SubmissionVersion: 10);
    public static Correction StaleStates { get; } = new("stale-states", SubmissionVersion: 10);
    public static Correction TrackerShares { get; } = new("tracker-shares", SubmissionVersion: 10);
    public static Correction HonestNodes { get; } = new("honest-nodes", SubmissionVersion: 10);
    public static Correction ShuffledWidths { get; } = new("shuffled-widths", SubmissionVersion: 10);
    public static Correction ShuffledGroups { get; } = new("shuffled-groups", SubmissionVersion: 10);
    public static Correction EdgeProbability { get; } = new("edge-probability", SubmissionVersion: 10);
    public static Correction GraphHeader { get; } = new("graph-header", SubmissionVersion: 10);
    public static Correction TaskEvaluation { get; } = new("task-evaluation", SubmissionVersion: 10);
    public static Correction PythonOptions { get; } = new("python-options", SubmissionVersion: 10);
    public static Correction CountedGradients { get; } = new("counted-gradients", SubmissionVersion: 10);
    public static Correction CudnnConvolutions { get; } = new("cudnn-convolutions", SubmissionVersion: 10);
    public static Correction HeldOutFiles { get; } = new("held-out-files", SubmissionVersion: 17);
    public static Correction TaskDropout { get; } = new("task-dropout", SubmissionVersion: 17);
    public static Correction AdapterStart { get; } = new("adapter-start", SubmissionVersion: 17);
    public static Correction ModuleConstruction { get; } = new("module-construction", SubmissionVersion: 17);
    public static Correction LentModule { get; } = new("lent-module", SubmissionVersion: 17);
    public static Correction AbsentNodes { get; } = new("absent-nodes", SubmissionVersion: 17);
    public static Correction ProbabilityOutputs { get; } = new("probability-outputs", SubmissionVersion: 18);

    /// <summary>Whether an experiment follows the corrected rule. A new one always does.</summary>
    public static bool Uses(this Experiment experiment, Correction correction)
    {
        var isNew = !experiment.LaterRules.IsStored && !experiment.SkipsCorrections;
        return isNew || experiment.Lists(correction);
    }

    /// <summary>Whether a loaded experiment both follows the corrected rule and is affected by it.</summary>
    public static bool Lists(this Experiment experiment, Correction correction) =>
        experiment.Corrections?.Contains(correction.Name) == true;
}
