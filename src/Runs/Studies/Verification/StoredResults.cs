namespace Starling.Runs.Studies.Verification;

/// <summary>
/// Checks the stored CSV files of a study against its runs. The other tables and the figures only have to exist, so that a study still
/// verifies after their wording or layout has changed.
/// </summary>
internal static class StoredResults
{
    /// <summary>Returns one sentence for each missing file and each mismatch.</summary>
    /// <param name="folder">The study directory.</param>
    /// <param name="comparison">The results computed from the recorded rounds.</param>
    public static IEnumerable<string> ErrorsIn(string folder, ArmComparison comparison)
    {
        var csv = new StudyCsv(comparison);
        var expected = new Dictionary<string, string> { ["table.csv"] = csv.Arms(), ["runs.csv"] = csv.Runs() };
        foreach (var name in StudyPackage.Results)
        {
            var path = Path.Combine(folder, name);
            if (!File.Exists(path))
                yield return $"{name}: the file is missing.";
            else if (expected.TryGetValue(name, out var text) && File.ReadAllText(path).ReplaceLineEndings() != text.ReplaceLineEndings())
                yield return $"{name}: its values do not match the runs.";
        }
    }
}
