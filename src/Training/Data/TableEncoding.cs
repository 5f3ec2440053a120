namespace Starling.Training.Data;

/// <summary>How a column of a table becomes features.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Categories">Its values, which get one feature each, followed by one for gaps. Null for a numeric column.</param>
/// <param name="Fill">The number that replaces a gap in a numeric column, or null.</param>
internal sealed record EncodedColumn(string Name, IReadOnlyList<string>? Categories = null, double? Fill = null)
{
    public int CountFeatures() => Categories is null ? 1 : Categories.Count + 1;
}

/// <summary>The keys <c>data.categories</c> and <c>data.missing</c> with all their values known.</summary>
/// <param name="Columns">The columns, in the order of their features.</param>
internal sealed record TableEncoding(IReadOnlyList<EncodedColumn> Columns)
{
    /// <summary>The moments of each column's training values. Empty if it was not fitted.</summary>
    public IReadOnlyList<ColumnStatistics> Statistics { get; private init; } = [];

    /// <summary>The number of features.</summary>
    public int Width => Columns.Sum(column => column.CountFeatures());

    /// <summary>The value of <c>data.categories</c> that gives this encoding, or null if there are no categories.</summary>
    public OptionValues? CategoriesKey => ToMapping(column => column.Categories is { } values ? new ValueList<string>(values) : null);

    /// <summary>The value of <c>data.missing</c> that gives this encoding, or null if nothing is imputed.</summary>
    public OptionValues? MissingKey => ToMapping(column => column.Fill);

    /// <summary>Takes only what the keys declare.</summary>
    /// <exception cref="InputException">A categorical column has a value for gaps.</exception>
    public static TableEncoding Declare(IEnumerable<FeatureColumn> columns)
    {
        if (columns.FirstOrDefault(column => column is { IsCategorical: true, DeclaredFill: not null }) is { } wrong)
            throw new InputException($"data.missing: column '{wrong.Name}' is a category, which encodes missing values; remove its entry.");
        return new([.. columns.Select(column => new EncodedColumn(column.Name, column.DeclaredValues, column.DeclaredFill))]);
    }

    /// <summary>Completes what the keys declare from the training samples.</summary>
    /// <param name="reader">The reader of the samples.</param>
    /// <param name="parsed">The samples as it has parsed them.</param>
    /// <param name="rows">Those that clients train on.</param>
    /// <exception cref="InputException">A column has no values or too many.</exception>
    public static TableEncoding Fit(TableReader reader, Dataset parsed, int[] rows)
    {
        var columns = Declare(reader.Columns).Columns.ToArray();
        var statistics = ColumnStatistics.Compute(parsed, rows);
        var counts = CountCodes(reader, parsed, rows);
        var unusable = new List<string>();
        foreach (var (i, column) in reader.Columns.Index())
        {
            var isFitted = column.IsCategorical ? column.DeclaredValues is null : reader.Rules.Missing is TableRules.Mean;
            if (!isFitted)
                continue;
            var seen = column.Values.Zip(counts[i], KeyValuePair.Create).Where(value => value.Value > 0).ToDictionary();
            var spellings = Spellings.Choose(seen, listed: [], reader.Rules.Text.Run);
            RejectLetterPair(reader, column, spellings);
            var values = Numbering.OfNames(seen.Keys.Select(spellings.Respell), asStored: true).Names;
            RejectAlike(reader, column, values);
            if (statistics[i].Count == 0)
                unusable.Add($"column '{column.Name}' has no values in the training samples");
            else if (values.Count > FeatureColumn.MaxCategories)
                unusable.Add(column.DescribeExcess());
            columns[i] = column.IsCategorical ? new(column.Name, values) : new(column.Name, Fill: statistics[i].Mean);
        }

        if (unusable.Count > 0)
            throw new InputException([.. unusable.Select(fault => $"{reader.FirstPath}: {fault}; add it to data.ignore_columns.")]);
        return new(columns) { Statistics = statistics };
    }

    /// <summary>Returns the column of each feature.</summary>
    public EncodedColumn[] ListFeatures() => [.. Columns.SelectMany(column => Enumerable.Repeat(column, column.CountFeatures()))];

    /// <summary>Spreads values of the numeric columns over all features. Those of categories get a constant.</summary>
    public T[] Spread<T>(IEnumerable<T> ofNumericColumns, T ofCategories)
    {
        var values = new Queue<T>(ofNumericColumns);
        return Array.ConvertAll(ListFeatures(), column => column.Categories is null ? values.Dequeue() : ofCategories);
    }

    /// <summary>Returns the samples as a model sees them.</summary>
    /// <exception cref="InputException">They would have more values than an array can hold.</exception>
    public Dataset Encode(TableReader reader, Dataset parsed)
    {
        var encoded = parsed.ReplaceFeatures(new EncodedFeatures(parsed.Storage, this, reader), Width);
        if (!parsed.IsDouble)
            return encoded;
        var values = DenseFeatures.Allocate<double>(reader.FirstPath!, encoded.Count, Width);
        encoded.GatherDouble([.. Enumerable.Range(0, encoded.Count)], values);
        var kept = parsed.DoubleColumns.Select(column => Columns[column]).ToHashSet();
        return encoded.ReplaceFeatures(DoubleFeatures.Keeping(values, Array.ConvertAll(ListFeatures(), kept.Contains)), Width);
    }

    /// <summary>For each code of a column, returns the position of its category, or -1 if the encoding lacks it.</summary>
    public int[] LocateCodes(TableReader reader, int column)
    {
        var categories = new Spellings(ListCanonical(Columns[column].Categories), reader.Rules.Text.Run);
        RejectLetterPair(reader, reader.Columns[column], categories);
        return [.. reader.Columns[column].Values.Select(categories.Find)];
    }

    /// <summary>Returns listed values in the form in which cells are compared with them.</summary>
    public static string[] ListCanonical(IReadOnlyList<string>? values) => [.. values?.Select(one => TableCells.Canonicalise(one)) ?? []];

    /// <summary>Returns the notes on the categories that <c>auto</c> has found.</summary>
    public IEnumerable<string> DescribeFitted(TableReader reader)
    {
        var fitted = Columns.Where((column, i) => column.Categories is not null && reader.Columns[i].DeclaredValues is null).ToArray();
        if (fitted.Length == 0)
            yield break;
        var names = Names.List(Array.ConvertAll(fitted, column => column.Name), "columns");
        yield return $"data.categories: with {names} encoded one-hot, a sample has {Width} features.";
    }

    /// <summary>Returns a note for each column in which some samples have a category that the encoding lacks.</summary>
    /// <param name="reader">The reader of the samples.</param>
    /// <param name="parsed">The samples as it has parsed them.</param>
    /// <param name="what">What they are, such as "test samples".</param>
    public IEnumerable<string> DescribeUnknown(TableReader reader, Dataset parsed, string what)
    {
        int[][]? counts = null;
        foreach (var (i, column) in reader.Columns.Index())
        {
            var positions = LocateCodes(reader, i);
            if (!positions.Contains(-1))
                continue;
            counts ??= CountCodes(reader, parsed, [.. Enumerable.Range(0, parsed.Count)]);
            int[] codes = [.. Enumerable.Range(0, positions.Length).Where(code => positions[code] < 0 && counts[i][code] > 0)];
            if (codes.Length == 0)
                continue;
            var values = Names.List(Array.ConvertAll(codes, code => column.Values[code]), "values");
            yield return $"data.categories: in {codes.Sum(code => counts[i][code])} of {parsed.Count} {what}, column '{column.Name}' has "
                + $"a value that is not among the model's categories, and is encoded as zeros: {values}.";
        }
    }

    private static void RejectLetterPair(TableReader reader, FeatureColumn column, Spellings categories)
    {
        if (categories.FindLetterPair(column.Values) is not var (text, value))
            return;
        var otherwise = reader.Rules.Use == TableUse.Simulation ? " If not, list both in data.categories." : "";
        reader.Rules.Text.Run.Reject(
            $"{reader.FirstPath}: in column '{column.Name}', '{text}' and '{value}' differ only in case. If they are one category, write "
            + $"'{value}' for both.{otherwise}");
    }

    private static void RejectAlike(TableReader reader, FeatureColumn column, IEnumerable<string> values)
    {
        if (Names.FindAlike(values.DistinctBy(Spellings.Fold)) is not var (first, second))
            return;
        reader.Rules.Text.Run.Reject(
            $"{reader.FirstPath}: in column '{column.Name}', {Names.List([first, second], "values")} look alike. If they are one category, "
            + "write them alike. If not, list both in data.categories.");
    }

    private static int[][] CountCodes(TableReader reader, Dataset parsed, int[] rows)
    {
        var counts = Array.ConvertAll(reader.Columns, column => new int[column.Values.Count]);
        var codes = new float[parsed.Features];
        foreach (var row in rows)
        {
            parsed.Gather([row], codes);
            for (var i = 0; i < codes.Length; i++)
            {
                if (counts[i].Length > 0 && !float.IsNaN(codes[i]))
                    counts[i][(int)codes[i]]++;
            }
        }

        return counts;
    }

    private OptionValues? ToMapping(Func<EncodedColumn, object?> getValue)
    {
        var entries = Columns.Select(column => (column.Name, Value: getValue(column))).Where(entry => entry.Value is not null).ToArray();
        return entries.Length == 0 ? null : new(entries);
    }
}
