namespace Starling.Experiments.Schema;

/// <summary>The keys of <c>bilevel</c>, and what the section requires of the rest of the file.</summary>
internal static class BilevelSchema
{
    public static SectionSpec Keys { get; } = new(
    [
        new("upper", OptionKind.Section, "What the upper level optimises.")
        {
            Required = true, Section = ExperimentSchema.Kinds(UpperLevels.Kinds),
        },
        new("direction", OptionKind.Section, "How the hypergradient (the gradient of the upper level) is estimated.")
        {
            Section = ExperimentSchema.Kinds(UpperLevels.Directions) with { DefaultKind = "implicit" },
        },
        Option.Positive("upper_rate", 0.1, "Learning rate of the upper level, as a multiple of that of the lower level."),
        Option.Positive("samples", null, "Fraction of each client's samples that is held out for the upper level.") with
        {
            Required = false, Max = 1, MaxExclusive = true, DefaultText = "0.2, unless the dataset provides upper-level samples",
        },
    ]);

    public static void Validate(Validation v)
    {
        v.Declare(
            Trait.SingleModel.Imposed, Trait.ReplaceableLoss.Imposed, Trait.LossValues.RuledOut("provides only update directions"),
            Trait.Regularisation.RuledOut("has its own regularisation terms"));
        v.Forbid("needs per-sample gradients, which a bilevel step does not compute; remove it", "local.privacy", "local.adversarial");
        v.Forbid("bilevel supports only simulated clients; remove this key", v.ExternalKey);
        // Some optimisers have weight decay by default.
        foreach (var key in ((string[])["local.weight_decay", "local.optimizer.weight_decay"]).Where(key => v.Get<double>(key) > 0))
            v.Reject(key, "bilevel has its own regularisation terms; remove this key");
    }
}
