namespace Starling.Algorithms.Privacy;

/// <summary>The conditions under which a differential privacy guarantee holds.</summary>
internal static class PrivacyChecks
{
    private const string Section = "local.privacy";

    /// <summary>For client-level privacy, whose options are in the <c>algorithm</c> section.</summary>
    public static void OfClients(Validation v)
    {
        if (v.Algorithm is { HidesClients: true } && CheckShared(v, "algorithm"))
            v.Declare(Trait.PoissonSampling.Needed.At("participation.kind").By("the privacy accountant"));
    }

    /// <summary>For sample-level privacy.</summary>
    public static void OfSamples(Validation v)
    {
        v.Declare(Trait.PrivateGradients.Needed, Trait.LossReports.RuledOut("must keep losses private"));
        v.Forbid($"cannot be combined with {Section}.clip; remove it", "local.clip_norm");
        string[] twoPasses = ["local.optimizer.sam", "local.optimizer.extragradient"];
        v.Forbid($"uses each batch twice, which {Section} does not account for; remove it", twoPasses);
        v.Forbid($"depends on losses that {Section} must keep private; remove it", "local.curriculum");
        if (v.Algorithm is { HidesClients: true, Name: var name } && v.IsSet($"{Section}.target_epsilon"))
            v.RejectIfNew($"{Section}.target_epsilon", $"{name} reports a client-level epsilon only; set noise_multiplier instead");
        if (!CheckShared(v, Section))
            return;
        v.Declare(Trait.SynchronousRounds.Imposed.By("the privacy accountant").Or($"set {Section}.accounting: none"));
        v.Forbid("the privacy accountant does not cover shuffled batches; use poisson, or accounting: none", $"{Section}.sampling");
        const string byLabels = "participation.label_alpha";
        if (v.IsSet(byLabels))
            v.RejectIfNew(byLabels, $"participation would depend on the private data; use probability, or {Section}.accounting: none");
    }

    /// <summary>For DiceSGD, in addition to <see cref="OfSamples"/>.</summary>
    public static void OfDiceSgd(Validation v)
    {
        v.Forbid("the error feedback of dicesgd supports only plain SGD; remove this key", "local.optimizer");
        if (v.Get<string>($"{Section}.accounting") != "none")
            v.Reject($"{Section}.accounting", "no privacy guarantee is known for dicesgd; use none");
    }

    // Returns whether ε is computed.
    private static bool CheckShared(Validation v, string section)
    {
        v.Declare(Trait.PublicPreprocessing.Imposed);
        if (v.HasExternalClients)
            v.Forbid("files are not sent to external clients; remove this key", $"{section}.noise");
        if (v.Get<string>($"{section}.accounting") == "none")
        {
            v.Forbid("needs accounting: rdp; set that, or set noise_multiplier instead", $"{section}.target_epsilon");
            return false;
        }

        const string advice = "choose less than 1/n, where n is the number of protected samples or clients";
        if (v.Get<double?>($"{section}.delta") is null)
            v.Reject($"{section}.delta", $"missing; allowed: a number > 0 and < 1; {advice}");
        // Otherwise a client's speed, and so its number of samples, would decide which updates are aggregated.
        v.Declare(Trait.CompleteRounds.Imposed.By("the privacy accountant").Or($"set {section}.accounting: none"));
        return true;
    }
}
