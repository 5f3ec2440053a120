namespace Starling.Experiments;

/// <summary>A corrected rule that changes the results of some experiments. Runs that started without it keep the earlier rule.</summary>
/// <param name="Name">Its name in the <c>corrections</c> key of a resolved experiment file. It must never change.</param>
/// <param name="SubmissionVersion">The first version of submissions whose servers know it.</param>
internal sealed record Correction(string Name, int SubmissionVersion = 10);

/// <summary>All corrections. <see cref="CorrectionScope"/> says what each corrects, and which experiments it affects.</summary>
internal static class Corrections
{
    public static Correction DownlinkFeedback { get; } = new("downlink-feedback");
    public static Correction UplinkFeedback { get; } = new("uplink-feedback");
    public static Correction StaleStates { get; } = new("stale-states");
    public static Correction TrackerShares { get; } = new("tracker-shares");
    public static Correction HonestNodes { get; } = new("honest-nodes");
    public static Correction ShuffledWidths { get; } = new("shuffled-widths");
    public static Correction ShuffledGroups { get; } = new("shuffled-groups");
    public static Correction EdgeProbability { get; } = new("edge-probability");
    public static Correction GraphHeader { get; } = new("graph-header");
    public static Correction TaskEvaluation { get; } = new("task-evaluation");
    public static Correction PythonOptions { get; } = new("python-options");
    public static Correction CountedGradients { get; } = new("counted-gradients");
    public static Correction CudnnConvolutions { get; } = new("cudnn-convolutions");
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
