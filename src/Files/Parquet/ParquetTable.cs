using System.Numerics;

namespace Starling.Files.Parquet;

/// <summary>The rows of a Parquet file, or of several one after another. Only one is open at a time.</summary>
internal sealed class ParquetTable
{
    private readonly ParquetPart[] _parts;

    /// <param name="path">What the user named, for messages.</param>
    /// <param name="parts">The files; at least one.</param>
    /// <exception cref="InputException">One is missing, damaged, or no Parquet file.</exception>
    public ParquetTable(string path, ParquetPart[] parts)
    {
        (Path, _parts, Columns) = (path, parts, []);
        var rows = 0L;
        foreach (var part in parts)
        {
            using var file = part.Open();
            rows += file.Rows;
            Columns = Columns.Count == 0 ? file.Columns : Columns;
        }

        Rows = rows <= Array.MaxLength ? (int)rows : throw new InputException(
            $"{path}: the table has {rows} rows, which is too many; use fewer files.");
    }

    /// <summary>What the user named, for messages.</summary>
    public string Path { get; }

    /// <summary>All columns, in the order of the first file.</summary>
    public IReadOnlyList<ParquetColumn> Columns { get; }

    /// <summary>Number of rows.</summary>
    public int Rows { get; }

    /// <summary>The column of a name.</summary>
    /// <param name="name">Name.</param>
    /// <param name="key">Key of the experiment file that gives it, for messages.</param>
    /// <exception cref="InputException">There is none.</exception>
    public ParquetColumn Find(string name, string key)
    {
        string[] names = [.. Columns.Select(column => column.Name)];
        return Columns.ElementAtOrDefault(Names.Find(names, name))
            ?? throw new InputException($"{Path}: there is no column '{name}'; set {key} to one of {Names.ListColumns(names)}.");
    }

    /// <summary>Returns the columns that none of the given names selects, by the rules of <see cref="Names.Find"/>.</summary>
    public IEnumerable<ParquetColumn> ListExcept(IEnumerable<string?> others)
    {
        string[] names = [.. Columns.Select(column => column.Name)];
        var excluded = others.OfType<string>().Select(name => Names.Find(names, name)).ToHashSet();
        return Columns.Where((_, position) => !excluded.Contains(position));
    }

    /// <summary>Columns of numbers and lists side by side, row by row, finite in float32.</summary>
    /// <exception cref="InputException">There is a null, a number is not finite, or the lists of a column have several lengths.</exception>
    public (T[] Values, int Width) ReadFeatures<T>(IReadOnlyList<ParquetColumn> columns)
        where T : unmanaged, INumber<T>
    {
        var (all, widths, row) = (Array.Empty<T>(), new int[columns.Count], 0);
        foreach (var (file, same, rows) in Groups([.. columns]))
        {
            var parts = same.Select((column, i) => file.ReadNumbers<T>(column, rows, ref widths[i])).ToArray();
            var (width, at) = (widths.Sum(), 0);
            all = all.Length == 0 ? DenseFeatures.Allocate<T>(Path, Rows, width) : all;
            for (var i = 0; i < parts.Length; at += widths[i++])
            {
                for (var r = 0; r < rows.Count; r++)
                    parts[i].AsSpan(r * widths[i], widths[i]).CopyTo(all.AsSpan(((row + r) * width) + at));
            }

            row += rows.Count;
        }

        return (all, widths.Sum());
    }

    /// <summary>A column of texts or of whole numbers, as texts.</summary>
    /// <exception cref="InputException">There is a null, or the column has other values.</exception>
    public string[] ReadTexts(ParquetColumn column) =>
        [.. Groups(column).SelectMany(group => group.File.ReadTexts(group.Columns[0], group.Rows))];

    /// <summary>Returns for each row group its number of rows, and for each column a function from a row to its cell.</summary>
    public IEnumerable<(int Rows, Func<int, string>[] Cells)> ReadCells(ParquetColumn[] columns) =>
        from part in Groups(columns)
        select (part.Rows.Count, Array.ConvertAll(part.Columns, column => part.File.ReadCells(column, part.Rows)));

    /// <summary>A column of pictures.</summary>
    /// <param name="column">The column.</param>
    /// <param name="pictures">Receives them, and is returned.</param>
    /// <exception cref="InputException">There is a null, or a picture cannot be used.</exception>
    public Pictures ReadPictures(ParquetColumn column, Pictures pictures)
    {
        foreach (var (file, same, rows) in Groups(column))
            file.ReadPictures(same[0], rows, pictures);
        return pictures;
    }

    /// <summary>Whether a binary column holds images, and not other bytes such as UUIDs.</summary>
    public bool HoldsImages(ParquetColumn column)
    {
        try
        {
            return Groups(column).Take(1).Any(group => group.File.StartsWithImage(group.Columns[0], group.Rows));
        }
        catch (InputException)
        {
            // A column that is not used may have nulls.
            return false;
        }
    }

    private IEnumerable<(ParquetFile File, ParquetColumn[] Columns, ParquetRows Rows)> Groups(params ParquetColumn[] columns)
    {
        foreach (var part in _parts)
        {
            using var file = part.Open();
            var same = Array.ConvertAll(columns, column => Same(part, file, column));
            foreach (var rows in file.Groups)
                yield return (file, same, rows);
        }
    }

    private ParquetColumn Same(ParquetPart part, ParquetFile file, ParquetColumn column)
    {
        var same = file.Columns.FirstOrDefault(other => other.Name == column.Name);
        return same?.Holds == column.Holds ? same : throw new InputException(
            $"{part.Path}: {(same is null ? $"there is no column '{column.Name}'" : $"column '{column.Name}' contains {same.Holds}")}, but "
            + $"in {_parts[0].Path} that column contains {column.Holds}; all files of a table must have the same columns.");
    }
}

/// <summary>One of the files of a table.</summary>
/// <param name="Path">Its path, for messages.</param>
/// <param name="Open">Opens it.</param>
internal sealed record ParquetPart(string Path, Func<ParquetFile> Open);
