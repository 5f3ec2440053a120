namespace Starling.Algorithms.Privacy;

/// <summary>What a differentially private algorithm is asked beside its clipping.</summary>
internal static class PrivacyOptions
{
    /// <summary>The options.</summary>
    public static IReadOnlyList<Option> All { get; } =
    [
        Option.NonNegative(
            "noise_multiplier", null, "Noise multiplier σ: the standard deviation of the noise divided by the clipping norm.") with
        {
            Required = false, DefinesProblem = true, DefaultText = "this or `target_epsilon`", Example = "0.1",
        },
        Option.Positive(
            "target_epsilon", null, "Privacy budget ε for the whole run. Starling finds the smallest noise multiplier that meets it.") with
        {
            Required = false, DefinesProblem = true, DefaultText = "this or `noise_multiplier`",
        },
        Option.Positive(
            "delta", null,
            "δ of the (ε, δ) guarantee. It should be less than 1 divided by the number of protected clients or samples.") with
        {
            Required = false, Max = 1, MaxExclusive = true, DefaultText = "required with accounting: rdp", Example = "0.001",
        },
        Option.Choice(
            "accounting", "rdp", "The privacy accountant: Rényi DP (rdp), or none to skip computing the guarantee.", "rdp", "none"),
    ];

    /// <summary>The groups of which exactly one must be given.</summary>
    public static IReadOnlyList<string[]> ExactlyOne { get; } = [["noise_multiplier"], ["target_epsilon"]];
}
