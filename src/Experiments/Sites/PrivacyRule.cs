namespace Starling.Experiments.Sites;

/// <summary>The rule <c>privacy</c> of <c>join --allow</c>: a site's budget for all experiments together.</summary>
/// <param name="Samples">The public number that replaces the site's number of rows.</param>
/// <param name="Ledger">The full path of the ledger, without links.</param>
internal sealed record PrivacyRule(double Epsilon, double Delta, int Samples, string Ledger)
{
    public const string Key = "privacy";
    public const string LedgerKey = "ledger";
    public const string DefaultLedger = "privacy-ledger";

    private const double MinEpsilon = 0.1;
    private const double MaxEpsilon = 1000;
    private const double MinDelta = 1e-12;

    /// <summary>Returns the rule, or null after adding an error.</summary>
    /// <param name="values">The entries of its mapping, with NaN for a value that is not a number.</param>
    /// <param name="folder">The directory of the file of rules.</param>
    public static PrivacyRule? Parse(Dictionary<string, double> values, string folder, Place place, ErrorList errors)
    {
        if (FindProblem(values) is not { } problem)
            return new(values["epsilon"], values["delta"], (int)values["samples"], RealPath.Resolve(Path.Combine(folder, DefaultLedger)));
        errors.Add(place, Key, $"{problem}, as in {{ epsilon: 8, delta: 0.00001, samples: 200 }}");
        return null;
    }

    private static string? FindProblem(Dictionary<string, double> values)
    {
        if (!values.Keys.Except([LedgerKey]).ToHashSet().SetEquals(["epsilon", "delta", "samples"]))
            return $"apart from {LedgerKey}, give exactly these three keys";
        if (values["epsilon"] is not (>= MinEpsilon and <= MaxEpsilon))
            return $"epsilon must be a number from {MinEpsilon} to {MaxEpsilon}";
        if (values["samples"] is not (>= 1 and <= int.MaxValue) || !double.IsInteger(values["samples"]))
            return "samples must be a positive integer";
        var isSmall = values["delta"] >= MinDelta && values["delta"] < 1 / values["samples"];
        return isSmall ? null : "delta must be at least 1e-12, and less than 1/samples";
    }
}
