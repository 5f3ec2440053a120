namespace Starling.Runs.Studies.Tables;

/// <summary>A line of a sweep's table.</summary>
/// <param name="Name">Its first cell.</param>
/// <param name="Cells">A cell for each setting.</param>
/// <param name="IsDetail">Whether it belongs to the arm above it.</param>
internal sealed record SweepRow(string Name, IReadOnlyList<string> Cells, bool IsDetail = false)
{
    /// <summary>Whether equal neighbouring cells are one heading.</summary>
    internal bool IsSpanning { get; init; }

    /// <summary>The indices of the cells that are bold in LaTeX.</summary>
    internal IReadOnlyList<int> Bold { get; init; } = [];

    /// <summary>Returns each text with its first column and its number of columns.</summary>
    public IEnumerable<(string Text, int Start, int Count)> ListSpans()
    {
        for (var start = 0; start < Cells.Count;)
        {
            var text = Cells[start];
            var count = IsSpanning ? Cells.Skip(start).TakeWhile(cell => cell == text).Count() : 1;
            yield return (text, start, count);
            start += count;
        }
    }

    /// <summary>Returns the characters that each column needs.</summary>
    public int[] MeasureCells() =>
        [.. ListSpans().SelectMany(span => Enumerable.Repeat((span.Text.Length + span.Count - 1) / span.Count, span.Count))];
}

/// <summary>The part of a sweep's table that has one value of the second key.</summary>
/// <param name="Title">The second key and its value; empty if there is none.</param>
/// <param name="Head">The values of the first key, then the recorded values.</param>
/// <param name="Rows">The arms and their details.</param>
internal sealed record SweepBlock(string Title, IReadOnlyList<SweepRow> Head, IReadOnlyList<SweepRow> Rows)
{
    /// <summary>A row of kinds and a row of their options, as narrow headings for a sweep over a section, or null.</summary>
    internal SweepRow[]? KindRows { get; init; }

    /// <summary>Returns the block with its narrower headings, if it has any.</summary>
    public SweepBlock GroupByKind() => KindRows is null ? this : new(Title, [.. KindRows, .. Head.Skip(1)], Rows);

    /// <summary>Returns the block with only some consecutive columns.</summary>
    public SweepBlock SliceColumns(int start, int count)
    {
        return new(Title, [.. Head.Select(SliceRow)], [.. Rows.Select(SliceRow)]);

        SweepRow SliceRow(SweepRow row) =>
            row with { Cells = [.. row.Cells.Skip(start).Take(count)], Bold = [.. row.Bold.Select(index => index - start)] };
    }
}
