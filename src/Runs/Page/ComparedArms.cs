using Starling.Runs.Studies;

namespace Starling.Runs.Page;

/// <summary>Which of several experiments is better: the table of <c>starling compare</c>, with its numbers for a drawing.</summary>
/// <param name="Headings">Names of its columns.</param>
/// <param name="Arms">Its rows, the baseline first; none where no run is over.</param>
/// <param name="Notes">What else to know, a sentence each.</param>
/// <param name="Caption">What the numbers are.</param>
internal sealed record ComparedArms(
    IReadOnlyList<string> Headings, IReadOnlyList<ComparedArm> Arms, IReadOnlyList<string> Notes, string Caption)
{
    /// <summary>Compares runs, those that differ by their seed alone as one arm.</summary>
    /// <param name="runs">The runs, those of the baseline first.</param>
    /// <exception cref="InputException">Nothing that all have says how good they are.</exception>
    public static ComparedArms From(IReadOnlyList<StudyRun> runs)
    {
        var arms = Arm.GroupRuns(runs, out var notes);
        return arms.Count == 0 ? new([], [], notes, "") : FromTable(new(new(arms, new()), notes));
    }

    public static ComparedArms FromTable(StudyTable table) => new(
        [.. table.Headings],
        [.. table.Comparison.Rows.Zip(table.Comparison.Arms, (row, arm) => new ComparedArm(Arm.GroupOf(arm.Runs[0]),
            [.. table.Cells(row)], row.Verdict, row.Difference?.Mean, row.ShownInterval?.Low, row.ShownInterval?.High))],
        table.Notes, table.Caption + Shortened(table.Comparison));

    // The list above has results of whole runs, which look like a contradiction.
    private static string Shortened(ArmComparison comparison)
    {
        var longer = comparison.Arms.Where(arm => comparison.Spent(arm, Budget.Rounds) > comparison.Most).Select(arm => arm.Name).ToArray();
        return comparison.Options.At == Budget.Rounds && longer.Length > 0
            ? $" Later rounds of {string.Join(", ", longer)} are not included."
            : "";
    }
}

/// <summary>A row of the comparison.</summary>
/// <param name="Group">What its runs have as their group.</param>
/// <param name="Cells">Its texts, one for each column.</param>
/// <param name="Verdict">baseline, incomparable, same, better, worse or open; empty where nothing can be said.</param>
/// <param name="Difference">How much more it reached than the baseline, or null.</param>
/// <param name="Low">Lower end of the interval of the difference, or null.</param>
/// <param name="High">Its upper end.</param>
internal sealed record ComparedArm(
    string Group, IReadOnlyList<string> Cells, string Verdict, double? Difference, double? Low, double? High);
