namespace Starling.Client.Reference;

/// <summary>The section of a core algorithm's page that summarises its studies and gives the settings for ReLU networks.</summary>
internal static class CoreStudies
{
    private static readonly Dictionary<string, (string Anchor, string Findings, string Settings)> _studies = new()
    {
        ["fedavg"] = (
            "fedavg",
            "Local steps save communication. On MNIST with IID data, FedAvg needs less than an eighth of the rounds of FedSGD, which "
                + "takes one step per round. The saving is smaller when each client has only about two classes.",
            "ReLU networks need no special settings. Tune `local.learning_rate` first."),
        ["fedau"] = (
            "fedau",
            "The studies have not decided whether FedAU is more accurate than averaging over the participants.",
            "With a ReLU network, set `local.drop_last: true`, which matches the authors' code. Otherwise, an epoch can end with a batch "
                + "of one sample. This affects very small clients, and can make a run diverge. With `local.steps`, a "
                + "client that has less than one batch uses all its samples in each step."),
        ["fedspeed"] = (
            "fedspeed",
            "It helps in long runs. With LeNet-5 and the authors' 1,000 rounds, FedSpeed is more accurate than FedAvg, and it computes "
                + "twice as many gradients. Do not expect a large gain in a short run: after 120 rounds, it is not two points ahead.",
            "With a ReLU network, set `local.clip_norm: 10`, as the authors do. LeNet-5 then trains with their learning rate and `rho` "
                + "of 0.1. Those values leave ResNet-18 at chance level in a short run, so use 0.01 for both there."),
        ["dfedsam"] = (
            "dfedsam",
            "With LeNet-5 and heterogeneous data, more communication makes the nodes' models more accurate: a denser graph helps, and so "
                + "do four gossip steps per round on a ring. SAM itself changes the accuracy on that ring by less than one point, for "
                + "twice the gradients.",
            "ReLU networks need no special settings. LeNet-5 trains with the learning rate 0.1 and `rho: 0.01`, without clipping."),
        ["onebit_adam"] = (
            "1-bit-adam",
            "It helps when bandwidth is the limit. With LeNet-5 and `epsilon: 0.001`, it stays within one point of Adam's accuracy, and "
                + "sends less than a fifth of the bytes.",
            "With a ReLU network, set `epsilon: 0.001`. With the default, the study's LeNet-5 diverges soon after the warm-up."),
        ["econtrol"] = (
            "econtrol",
            "On heterogeneous least squares, EControl reaches an error that classic error feedback misses at the same learning rate. "
                + "With LeNet-5, it loses no accuracy by sending the top 10 % of its values. It is ahead of EF21 there and on MNIST, where "
                + "EF21-SGDM has a slightly lower loss. With `eta: 1`, it can diverge even on a quadratic.",
            "With a ReLU network, keep `eta` at or below the fraction of values that the compressor keeps, and tune "
                + "`local.learning_rate`. LeNet-5 trains with `eta: 0.1` and the top 10 % of each tensor."),
    };

    /// <summary>Returns the section in Markdown, or an empty string if the algorithm has no study.</summary>
    public static string RenderSection(string algorithm)
    {
        if (!_studies.TryGetValue(algorithm, out var study))
            return "";
        return $"\n## Study and recommended settings\n\n{study.Findings} "
            + $"[Reproductions](../../concepts/reproductions.md#{study.Anchor}) has the settings and the results.\n\n{study.Settings}\n";
    }
}
