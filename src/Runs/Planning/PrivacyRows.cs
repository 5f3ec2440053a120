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

        var (sum, size) = account.IsOfClients
            ? ("mean update", (setup.Problem.SamplingRate ?? 1) * setup.Clients)
            : ("mean gradient", Math.Min(setup.Local.BatchSize ?? samples, samples));
        var deviation = Number(account.NoiseMultiplier * account.Clip / size);
        yield return (
            "noise",
            $"standard deviation {deviation} per parameter of the {sum}; L2 sensitivity {Number(account.Clip / size)} per {who}");

        PrivacyLoss After(double share) => account.After((int)Math.Ceiling(share * rounds))!;
    }

    /// <summary>What is promised, for people; null where nothing is.</summary>
    /// <param name="privacy">What manifest.json says of it, or null.</param>
    public static string? Guarantee(ManifestPrivacy? privacy) => privacy is not { Epsilon: { } epsilon, Delta: { } delta } ? null
        : $"epsilon {Number(epsilon)} with delta {Number(delta)}, for adding or removing one {privacy.Hides}";

    private static string Number(double value) => double.IsInfinity(value) ? "inf" : NumberFormat.Number(value);
}
