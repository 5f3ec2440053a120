using Starling.Experiments.Inputs;

namespace Starling.Server.Rounds;

/// <summary>Compares the reports of an experiment's silos with its submission and with each other.</summary>
internal static class SiloComparison
{
    private const int MaxNamedFiles = 5;
    private const string OtherModule =
        "The server's module computes other results than the submitted one, so it has other settings or other code. Restart every silo "
        + "with the submitter's program and settings, and run the experiment again.";

    /// <summary>Reads the stored reports of an experiment, and compares them.</summary>
    public static SiloInputs ReadInputs(ExperimentStore store, string id, Submission? submission) =>
        Compare(SiloReport.ReadAll(store.Records, id), submission?.OpenedFiles);

    /// <summary>Returns a finding if silos have loaded an experiment with other C# code than it was submitted with.</summary>
    public static RunFinding[] CompareBuilds(ExperimentStore store, string id, Submission? submission)
    {
        if (submission is null or { Assemblies: null, Trial: null })
            return [];
        var all = SiloReport.ReadAll(store.Records, id);
        var reports = Array.FindAll(all, report => report.DifferingAssemblies is not null);
        if (reports.Length == 0)
            return Array.Exists(all, report => report.HasOtherModule) ? [new(Severities.Misleading, Topics.OtherBuild, OtherModule)] : [];
        var assemblies = RunInput.JoinLabels(reports.SelectMany(report => report.DifferingAssemblies!).Order(StringComparer.Ordinal));

        // The silos are named only in their logs, so that all runs of a study share one note.
        var text = $"The code of {assemblies} on the server differs from that at submission, so the result may be that of other code. "
            + "Restart every silo with the submitted build, and run the experiment again.";
        return [new(Severities.Misleading, Topics.OtherBuild, text)];
    }

    /// <summary>Returns what the workers of all silos have noted, also before the experiment was last loaded.</summary>
    public static IEnumerable<RunFinding> ListWorkerFindings(ExperimentStore store, string id) =>
        SiloReport.ReadAll(store.Records, id).SelectMany(report => (RunFinding[])
        [
            .. RunFinding.CreateAll(Severities.Misleading, Topics.PlugIn, report.WorkerFaults ?? []),
            .. RunFinding.CreateAll(Severities.Warning, Topics.PlugIn, report.WorkerNotes ?? []),
        ]);

    /// <summary>Merges reports, and describes their differences. The order of the reports has no effect.</summary>
    /// <param name="submitted">The hashes of the files that the submitter's import has read, or null.</param>
    public static SiloInputs Compare(IReadOnlyList<SiloReport> reports, IReadOnlyDictionary<string, string>? submitted)
    {
        SiloReport[] sorted = [.. reports.OrderBy(report => report.Silo, StringComparer.Ordinal)];
        var withFiles = Array.FindAll(sorted, report => report.Files is not null);
        var signatures = sorted.Select(report => report.PythonSignature).OfType<string>().Distinct().Order(StringComparer.Ordinal);
        return new(
            withFiles.Length == 0 ? null : MergeFiles(withFiles).CreateRecord(earlier: null),
            [.. signatures],
            [.. DescribeKeys(sorted), .. DescribeFiles(withFiles, submitted ?? new Dictionary<string, string>())])
        {
            CorrectedFromRound = reports.Min(report => report.CorrectedFromRound),
        };
    }

    private static IEnumerable<string> DescribeKeys(SiloReport[] reports) =>
        from report in reports
        from key in report.DifferingKeys
        group report.Silo by key into silos
        let meaning = silos.Key == "model.base_sha256" ? ", the hash of the frozen tensors," : ""
        select $"The value of {silos.Key}{meaning} on {NameSilos(silos)} differs from that at submission, so the result may not be "
            + "reproducible.";

    private static List<string> DescribeFiles(SiloReport[] reports, IReadOnlyDictionary<string, string> submitted)
    {
        var all = MergeFiles(reports).ListOpened();
        var written = all.Where(file => file.Version is null).Select(file => file.Name);
        var names = all.Select(file => file.Name).Union(submitted.Keys).Except(written).Order(StringComparer.Ordinal);
        SiloFiles[] silos =
            [.. reports.GroupBy(report => report.Silo).Select(silo => new SiloFiles(silo.Key, MergeFiles(silo).CreateRecord(null)))];
        var warnings = names.Select(name => DescribeFile(name, silos, submitted.GetValueOrDefault(name))).OfType<string>().ToList();
        if (warnings.Count <= MaxNamedFiles + 1)
            return warnings;
        return [.. warnings.Take(MaxNamedFiles), $"{warnings.Count - MaxNamedFiles} more files that the plug-in reads differ too."];
    }

    private static string? DescribeFile(string name, SiloFiles[] silos, string? submitted)
    {
        var file = OpenedFiles.ShortenName(name);
        var versions = silos.Where(silo => silo.Versions.ContainsKey(name)).ToLookup(silo => silo.Versions[name], silo => silo.Name);
        if (versions.Contains(OpenedFiles.Mixed))
            return $"The plug-in read more than one version of {file} on {NameSilos(versions[OpenedFiles.Mixed])} during the experiment.";
        string[] differing = [.. silos.Where(silo => submitted is not null && !silo.Matches(name, submitted)).Select(silo => silo.Name)];
        if (differing.Length > 0)
            return $"The plug-in did not read the submitter's version of {file} on {NameSilos(differing)}, so a local run may differ.";
        if (versions.Count > 1)
            return $"The plug-in read different versions of {file}: one on {string.Join(", another on ", versions.Select(NameSilos))}.";
        return null;
    }

    private static OpenedFiles MergeFiles(IEnumerable<SiloReport> reports)
    {
        var merged = new OpenedFiles(plugInFolder: "");
        foreach (var file in reports.SelectMany(report => report.Files!))
            file.AddTo(merged);
        return merged;
    }

    private static string NameSilos(IEnumerable<string> silos) => string.Join(" and ", silos.Distinct().Select(silo => $"silo {silo}"));

    private sealed record SiloFiles(string Name, SortedDictionary<string, string> Versions)
    {
        public bool Matches(string file, string submitted)
        {
            if (Versions.TryGetValue(file, out var version))
                return version == submitted;

            // The name of an absolute path depends on the working directory and on the plug-in's directory, so look for the content.
            return submitted == OpenedFiles.Missing || Versions.ContainsValue(submitted);
        }
    }
}
