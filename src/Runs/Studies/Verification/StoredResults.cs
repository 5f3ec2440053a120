using System.Text.RegularExpressions;

namespace Starling.Runs.Studies.Verification;

/// <summary>
/// Checks the numbers and verdicts in the stored tables of a study against its runs. Headings, notes, captions, figures and the number of
/// decimals are not compared, so that a study still verifies after the wording or layout has changed.
/// </summary>
internal static partial class StoredResults
{
    /// <summary>Returns one sentence for each missing file and each mismatch.</summary>
    /// <param name="folder">The study directory.</param>
    /// <param name="comparison">The results computed from the recorded rounds.</param>
    public static IEnumerable<string> ErrorsIn(string folder, ArmComparison comparison) =>
        ErrorsIn(folder, new(comparison.Results), (name, path) => RowErrors(name, File.ReadAllLines(path), comparison));

    /// <summary>The same for a sweep. Its tables must begin with the same numbers and marks, in the same order.</summary>
    public static IEnumerable<string> ErrorsIn(string folder, SweepTable table) => ErrorsIn(folder, new(table.Results), (name, path) =>
    {
        string[] expected = [.. TokensOf(table.BodyOf(Path.GetExtension(name)))];
        return TokensOf(File.ReadAllText(path)).Take(expected.Length).SequenceEqual(expected)
            ? []
            : [$"{name}: its numbers or verdicts do not match the runs."];
    });

    private static IEnumerable<string> ErrorsIn(string folder, StudyCsv csv, Func<string, string, IEnumerable<string>> errorsOfTable) =>
        from name in StudyPackage.Results
        let path = Path.Combine(folder, name)
        from error in !File.Exists(path) ? [$"{name}: the file is missing."] : name switch
        {
            "table.csv" => CsvErrors(name, File.ReadAllText(path), csv.Arms()),
            "runs.csv" => CsvErrors(name, File.ReadAllText(path), csv.Runs(), csv.Runs(withRecorded: false)),
            "table.txt" or "table.md" or "table.tex" => errorsOfTable(name, path),
            _ => [],
        }
        select error;

    private static IEnumerable<string> CsvErrors(string name, string stored, params string[] accepted)
    {
        if (accepted.All(expected => stored.ReplaceLineEndings("\n") != expected.ReplaceLineEndings("\n")))
            yield return $"{name}: its values do not match the runs.";
    }

    private static IEnumerable<string> TokensOf(string text) => SweepToken().Matches(text).Select(token => token.Value);

    private static IEnumerable<string> RowErrors(string name, string[] stored, ArmComparison comparison)
    {
        var lines = stored.SkipWhile(line => !RuleBelowHeadings().IsMatch(line)).Skip(1).ToArray();
        var ratios = comparison.Measure.IsGeometric ? new StudyTable(comparison) : null;
        foreach (var (i, row) in comparison.Rows.Index())
        {
            if (CellsAfterName(lines.ElementAtOrDefault(i) ?? "", row.Name) is not { } cells)
                yield return $"{name}: the row of {row.Name} is missing.";
            else if (ratios is null ? !HasNumbers(cells, row, comparison) : !HasRatios(cells, row, ratios))
                yield return $"{name}: the numbers of {row.Name} do not match the runs.";
            else if (!VerdictWord().Matches(cells).All(word => (word.Value == "not significant" ? "open" : word.Value) == row.Verdict))
                yield return $"{name}: the verdict on {row.Name} does not match the runs.";
        }
    }

    // Versions escape names differently, so anything but ASCII letters and digits matches any text.
    private static string? CellsAfterName(string line, string name)
    {
        var pattern = string.Concat(Names.Composed(name).Select(letter => char.IsAsciiLetterOrDigit(letter) ? $"{letter}" : ".*?"));
        var separator = line.StartsWith('|') ? @" \| " : line.EndsWith('\\') ? " & " : "  ";
        var match = Regex.Match(line, $@"^(?:\| )?{pattern}{separator}(.*)$", RegexOptions.NonBacktracking);
        return match.Success ? match.Groups[1].Value : null;
    }

    // Costs have units such as kB, so the digits are compared as in a sweep. Only the columns after the ratio may be left out.
    private static bool HasRatios(string cells, ArmRow row, StudyTable table)
    {
        string[] shown = [.. TokensOf(cells)];
        string[] expected = [.. table.Cells(row).Skip(1)];
        var required = expected.Take(2).SelectMany(TokensOf).Count();
        return shown.Length >= required && expected.SelectMany(TokensOf).Take(shown.Length).SequenceEqual(shown);
    }

    // A row may omit what is not required, but each of its numbers must be the next one, to the digits that it shows.
    private static bool HasNumbers(string cells, ArmRow row, ArmComparison comparison)
    {
        var text = cells.Replace("$-$", "-", StringComparison.Ordinal).Replace('−', '-');
        var shown = new Queue<Match>(Number().Matches(text));
        foreach (var (value, isRequired) in NumbersOf(row, comparison))
        {
            if (value is not null && shown.TryPeek(out var number) && Rounds(value.Value, number))
                shown.Dequeue();
            else if (value is not null && isRequired)
                return false;
        }

        return shown.Count == 0;
    }

    private static (double? Value, bool IsRequired)[] NumbersOf(ArmRow row, ArmComparison comparison)
    {
        var (unit, baseline, difference) = (comparison.Measure.IsShare ? 100 : 1, comparison.Rows[0], row.Difference);
        var keys = comparison.Results.First(result => ReferenceEquals(result.Row, row)).Arm.Keys;
        var (isOfSeeds, hasInterval) = (row.Mean is not null && row.Seeds > 1, !row.HasTooFewSeeds(difference));
        return
        [
            (unit * row.Mean, true), (isOfSeeds ? unit * row.Deviation : null, true),
            (row.Unusable?.Count, false), (row.Unusable?.Seeds, false),
            (unit * difference?.Mean, !row.IsSame), (unit * difference?.Low, hasInterval), (unit * difference?.High, hasInterval),
            .. DerivedColumns.ListKeys(comparison.Results).Select(key => (Setting.NumberOf(Configuration.ValueOf(key, keys)), false)),
            (row.RoundsToTarget, false), (row.Reached, false), (row.Seeds, false),
            (row.Bytes / baseline.Bytes, false), (row.Gradients / baseline.Gradients, false),
        ];
    }

    private static bool Rounds(double value, Match number)
    {
        var shown = double.Parse(number.Value, NumberStyles.Float | NumberStyles.AllowThousands, CultureInfo.InvariantCulture);
        var exponent = number.Groups["exponent"] is { Success: true } digits ? double.Parse(digits.Value, CultureInfo.InvariantCulture) : 0;
        var step = PortableMath.Pow(10, exponent - number.Groups["decimals"].Length);
        return double.IsFinite(value) && Math.Abs(shown - value) <= (step / 2) + (1e-12 * Math.Abs(value));
    }

    [GeneratedRegex(@"^(?:─|\|-|\\midrule)")]
    private static partial Regex RuleBelowHeadings();

    [GeneratedRegex(@"-?[0-9]+(?:,[0-9]{3})*(?:\.(?<decimals>[0-9]+))?(?:e(?<exponent>-?[0-9]{1,3}))?")]
    private static partial Regex Number();

    [GeneratedRegex(@"[▲▼]|bigtriangle(?:up|down)|(?:−|\$-\$)?[0-9]+(?:\.[0-9]+)?(?:e-?[0-9]+)?")]
    private static partial Regex SweepToken();

    // Earlier versions printed the stored value, open. table.tex has no verdicts.
    [GeneratedRegex(@"\b(?:baseline|same|better|worse|open|(?:not )?significant)\b")]
    private static partial Regex VerdictWord();
}
