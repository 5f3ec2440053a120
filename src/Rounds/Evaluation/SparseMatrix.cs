namespace Starling.Rounds.Evaluation;

/// <summary>
/// Rows of <see cref="EvaluationFile"/> whose matrix of C² numbers is kept as the places and values of those that are not 0, which are no
/// more than there are test samples.
/// </summary>
internal sealed class SparseMatrix
{
    private readonly int _cells;
    private readonly int _most;

    private SparseMatrix(int cells, int most) => (_cells, _most) = (cells, most);

    /// <summary>For an experiment; null where whole matrices are shorter.</summary>
    /// <param name="setup">The experiment.</param>
    /// <param name="classes">Number of classes C of its matrices; 0: it has none.</param>
    public static SparseMatrix? For(RunSetup setup, int classes) =>
        setup.Data.Test is { } test && 2L * test.Count < (long)classes * classes ? new(classes * classes, test.Count) : null;

    /// <summary>Numbers of a short row.</summary>
    /// <param name="width">Numbers of a whole row.</param>
    public int WidthOf(int width) => width - _cells + (2 * _most);

    /// <summary>A whole row as a short one: round, places and values, the rest.</summary>
    public double[] Shorten(double[] row)
    {
        var (shortened, next) = (new double[WidthOf(row.Length)], 1);
        shortened[0] = row[0];
        for (var cell = 0; cell < _cells; cell++)
        {
            if (row[1 + cell] != 0)
                (shortened[next], shortened[next + 1], next) = (cell, row[1 + cell], next + 2);
        }

        row.AsSpan(1 + _cells).CopyTo(shortened.AsSpan(1 + (2 * _most)));
        return shortened;
    }

    /// <summary>The whole row.</summary>
    public double[] Restore(double[] row)
    {
        var rest = row.AsSpan(1 + (2 * _most));
        var whole = new double[1 + _cells + rest.Length];
        whole[0] = row[0];
        for (var at = 1; at <= 2 * _most; at += 2)
            whole[1 + (int)row[at]] += row[at + 1];
        rest.CopyTo(whole.AsSpan(1 + _cells));
        return whole;
    }
}
