using Starling.Experiments.Setup.Algorithm;

namespace Starling.Runs.Planning;

/// <summary>A guarantee of differential privacy as rows of name and text.</summary>
internal static class PrivacyRows
{
    /// <param name="setup">The experiment, loaded.</param>
    /// <param name="account">What it promises.</param>
    /// <param name="samples">Training samples of the client with the fewest.</param>
    public static IEnumerable<(string Name, string Text)> Create(RunSetup setup, PrivacyAccount account, int samples)
    {
        var (rounds, who) = (setup.Experiment.Rounds, account.IsOfClients ? "client" : "sample");
        if (account.After(rounds) is { } end)
        {
            yield return ("privacy", Guarantee(account.Manifest(rounds))!);
            yield return ("epsilon", $"{Number(After(0.1).Epsilon)} after 10 % of the rounds, {Number(After(0.5).Epsilon)} after half");
            var sampling = $"sampling rate {Number(end.Rate)} per {who}";
            yield return ("accountant", $"{end.Steps:N0} compositions, {sampling}; Rényi order {end.Order}");
        }

        var (sum, size) = DescribeSum(setup, account, samples);
        var deviation = Number(account.NoiseMultiplier * account.Clip / size);
        yield return (
            "noise",
            $"standard deviation {deviation} per parameter of the {sum}; L2 sensitivity {Number(account.Clip / size)} per {who}");

        PrivacyLoss After(double share) => account.After((int)Math.Ceiling(share * rounds))!;
    }

    /// <summary>Returns the guarantee, or null if there is none.</summary>
    public static string? Guarantee(ManifestPrivacy? privacy) => privacy is { Epsilon: { } epsilon, Delta: { } delta }
        ? $"{NameEpsilon(privacy)} {Number(epsilon)} with delta {Number(delta)}, for adding or removing one {privacy.Hides}"
        : null;

    /// <summary>Noise that follows from the seed can be subtracted, so its ε is only what a deployment would have.</summary>
    public static string NameEpsilon(ManifestPrivacy privacy) => privacy.HasSecretNoise ? "epsilon" : "simulated epsilon";

    // The sizes of external clients are unknown, so there may be no samples.
    private static (string Name, double Divisor) DescribeSum(RunSetup setup, PrivacyAccount account, int samples)
    {
        if (account.IsOfClients)
            return ("mean update", (setup.Problem.SamplingRate ?? 1) * setup.Clients);
        if (samples > 0)
            return ("mean gradient", Math.Min(setup.Local.BatchSize ?? samples, samples));
        return setup.Local.BatchSize is { } size ? ("mean gradient", size) : ("sum of gradients", 1);
    }

    private static string Number(double value) => double.IsInfinity(value) ? "inf" : NumberFormat.Number(value);
}
