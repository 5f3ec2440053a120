using System.Text.RegularExpressions;

namespace Starling.Reports.Studies;

/// <summary>
/// Checks the numbers and verdicts in the stored tables of a study against its runs. Headings, notes, captions and figures are not
/// compared, so that a study still verifies after their wording or layout has changed.
/// </summary>
internal static partial class StoredResults
{
    // The name, the result and the difference from the baseline. A table may omit later columns.
    private const int RequiredCells = 3;

    /// <summary>Returns one sentence for each missing file and each mismatch.</summary>
    /// <param name="folder">The study directory.</param>
    /// <param name="table">The table computed from the recorded rounds.</param>
    public static IEnumerable<string> FaultsIn(string folder, StudyTable table) =>
        StudyPackage.Results.SelectMany(name => FaultsOf(name, Path.Combine(folder, name), table));

    private static IEnumerable<string> FaultsOf(string name, string path, StudyTable table)
    {
        if (!File.Exists(path))
            return [$"{name}: the file is missing."];
        return name switch
        {
            "table.csv" => CsvFaults(name, File.ReadAllText(path), table.Csv()),
            "runs.csv" => CsvFaults(name, File.ReadAllText(path), table.RunsCsv()),
            "table.txt" => RowFaults(name, File.ReadAllText(path), table, arm => arm),
            "table.md" => RowFaults(name, File.ReadAllText(path), table, StudyTable.Escaped),
            "table.tex" => RowFaults(name, File.ReadAllText(path), table, StudyTable.Tex),
            _ => [],
        };
    }

    private static IEnumerable<string> CsvFaults(string name, string stored, string expected)
    {
        if (stored.ReplaceLineEndings("\n") != expected.ReplaceLineEndings("\n"))
            yield return $"{name}: its values do not match the runs.";
    }

    private static IEnumerable<string> RowFaults(string name, string stored, StudyTable table, Func<string, string> escape)
    {
        foreach (var row in table.Comparison.Rows)
        {
            // An arm's row starts with its name, followed by a column separator: two spaces, | or &.
            var line = Regex.Match(stored, $@"^\|? ?{Regex.Escape(escape(row.Name))}(?:  | *[|&])(.*)$", RegexOptions.Multiline);
            if (!line.Success)
                yield return $"{name}: the row of {row.Name} is missing.";
            else if (!HasNumbers(line.Groups[1].Value, [.. table.Cells(row)]))
                yield return $"{name}: the numbers of {row.Name} do not match the runs.";
            else if (!HasVerdict(line.Groups[1].Value, row.Verdict))
                yield return $"{name}: the verdict on {row.Name} does not match the runs.";
        }
    }

    private static bool HasNumbers(string line, string[] cells)
    {
        var stored = NumbersIn(line);
        return stored.Length >= cells.Take(RequiredCells).Skip(1).SelectMany(NumbersIn).Count()
            && stored.SequenceEqual(cells.Skip(1).SelectMany(NumbersIn).Take(stored.Length));
    }

    // Earlier versions printed the stored value, open. table.tex has no verdicts.
    private static bool HasVerdict(string line, string verdict) =>
        VerdictWord().Matches(line).All(word => word.Value == verdict || word.Value == StudyTable.Wording(verdict));

    private static string[] NumbersIn(string text) =>
        [.. Number().Matches(text.Replace("$-$", "-", StringComparison.Ordinal).Replace('−', '-')).Select(number => number.Value)];

    [GeneratedRegex(@"-?[0-9]+(?:\.[0-9]+)?")]
    private static partial Regex Number();

    [GeneratedRegex(@"\b(?:baseline|same|better|worse|open|(?:not )?significant)\b")]
    private static partial Regex VerdictWord();
}
