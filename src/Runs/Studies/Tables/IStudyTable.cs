namespace Starling.Runs.Studies.Tables;

/// <summary>The results of a study or a sweep, in every format that is saved.</summary>
internal interface IStudyTable
{
    /// <summary>The rows of table.csv, in order.</summary>
    IReadOnlyList<ArmResult> Results { get; }

    /// <summary>The doubts about the results, the most serious first.</summary>
    IReadOnlyList<string> Notes { get; }

    /// <summary>Explains the numbers.</summary>
    string Caption { get; }

    /// <summary>The table, its notes and its caption, for a terminal.</summary>
    string ToString();

    /// <summary>The table in Markdown.</summary>
    string Markdown();

    /// <summary>The table in LaTeX, which needs only the package booktabs.</summary>
    string Latex();

    /// <summary>The figure, 178 mm wide.</summary>
    Drawing Figure();
}
