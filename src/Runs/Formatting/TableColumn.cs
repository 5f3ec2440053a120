namespace Starling.Runs.Formatting;

/// <summary>A column of a table of text.</summary>
/// <param name="Heading">Its heading, which may have several lines.</param>
/// <param name="Cells">One cell for each row.</param>
internal sealed record TableColumn(string Heading, IReadOnlyList<string> Cells)
{
    public bool AlignsRight { get; init; }

    /// <summary>What happens to it if the table is too wide for a terminal.</summary>
    public Overflow Overflow { get; init; }

    /// <summary>Returns the width of its widest cell or heading line.</summary>
    public int MeasureWidth() => Cells.Concat(Heading.Split('\n')).Max(TextLayout.MeasureText);
}

internal enum Overflow
{
    /// <summary>The column stays, if necessary in a further table.</summary>
    Keep,

    /// <summary>The column is left out.</summary>
    Drop,

    /// <summary>Each cell is written as prose below its row.</summary>
    Below,

    /// <summary>Each cell is written below its row, but is never wrapped, because it may be a path.</summary>
    BelowUnbroken,
}
