namespace Starling.Experiments.Compatibility.Corrections;

/// <summary>Writes the <c>corrections</c> key, which records the corrections that a run started with.</summary>
internal static class CorrectionRecord
{
    /// <summary>Lists the corrections that affect a run in its resolved file. The files of all other runs keep their hashes.</summary>
    /// <param name="setup">The loaded experiment.</param>
    /// <param name="resolved">The experiment from which its resolved file was written.</param>
    /// <exception cref="InputException">The experiment lists a correction that this version does not have.</exception>
    public static RunSetup Record(RunSetup setup, Experiment resolved)
    {
        if (resolved.Corrections?.Except(RunOrigins.CorrectionNames.Values).FirstOrDefault() is { } unknown)
            throw new InputException($"corrections: '{unknown}' is unknown to this version; update Starling, or remove it from a new run.");
        if (!resolved.Rules.Has(Rule.RecordsKeys))
            return setup;

        var used = FindAffecting(setup).Where(resolved.Rules.Has).Select(rule => RunOrigins.CorrectionNames[rule]).ToArray();
        var names = used.Length == 0 ? null : new ValueList<string>(used);
        if (Equals(names, resolved.Corrections))
            return setup;
        return setup with
        {
            Experiment = setup.Experiment with { Corrections = names },
            File = new ResolvedFile(resolved with { Corrections = names }, setup.Architecture.Graph),
        };
    }

    /// <summary>Returns one note for each correction that a run would need, but started without.</summary>
    public static IEnumerable<string> DescribeMissing(RunSetup setup) => FindMissing(setup)
        .Select(scope => $"{scope.Fault}. This run keeps the rule that it started with; start a new run to correct it.");

    /// <summary>Whether a run goes without a correction that a server would add to its resolved file.</summary>
    public static bool DiffersOnServer(RunSetup setup) =>
        FindMissing(setup).Any(scope => RunOrigins.ForResolvedSubmission(RunRules.Current).Has(scope.Correction));

    public static IEnumerable<CorrectionScope> FindMissing(RunSetup setup) =>
        CorrectionScope.All.Where(scope => !setup.Experiment.Rules.Has(scope.Correction) && scope.Affects(setup));

    private static IEnumerable<Rule> FindAffecting(RunSetup setup) =>
        CorrectionScope.All.Where(scope => scope.Affects(setup)).Select(scope => scope.Correction);
}
