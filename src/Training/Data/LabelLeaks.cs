namespace Starling.Training.Data;

/// <summary>Finds the columns that predict the label alone, by the most frequent class of each of their values.</summary>
internal static class LabelLeaks
{
    private const int MaxRows = 5000, MaxValues = 1 << 21, MaxDistinct = 200, RowsPerValue = 10;

    // The errors that remain, as a share of those of a constant prediction.
    private const double MaxErrorRatio = 0.1;

    // With fewer samples outside the largest class, a column can separate them by chance.
    private const int MinErrors = 10;

    /// <summary>Returns the first feature of each such column.</summary>
    /// <param name="samples">Samples with class labels.</param>
    /// <param name="encoding">Says which features belong to one category. With null, each feature is a column.</param>
    public static List<int> FindFeatures(Dataset samples, TableEncoding? encoding)
    {
        var rows = Strata.SampleRows(samples.Count, Math.Min(MaxRows, MaxValues / samples.Features));
        var constantErrors = rows.Length - samples.CountLabels(rows).Max();
        if (constantErrors < MinErrors)
            return [];
        var labels = Array.ConvertAll(rows, row => samples.Labels[row]);
        var features = new float[rows.Length * samples.Features];
        samples.Gather(rows, features);

        List<int> leaks = [];
        var first = 0;
        var values = new float[rows.Length];
        foreach (var width in encoding?.Columns.Select(column => column.CountFeatures()) ?? Enumerable.Repeat(1, samples.Features))
        {
            for (var row = 0; row < rows.Length; row++)
            {
                var cell = features.AsSpan((row * samples.Features) + first, width);
                values[row] = width == 1 ? cell[0] : cell.IndexOf(1);
            }

            if (CountErrors(values, labels, samples.Classes) < MaxErrorRatio * constantErrors)
                leaks.Add(first);
            first += width;
        }

        return leaks;
    }

    // Null if the column has so many values that it could memorise any labels.
    private static int? CountErrors(float[] values, int[] labels, int classes)
    {
        var maxDistinct = Math.Min(MaxDistinct, values.Length / RowsPerValue);
        var counts = new Dictionary<int, int[]>();
        for (var row = 0; row < values.Length; row++)
        {
            var value = BitConverter.SingleToInt32Bits(values[row]);
            if (!counts.TryGetValue(value, out var ofValue))
            {
                if (counts.Count == maxDistinct)
                    return null;
                ofValue = new int[classes];
                counts.Add(value, ofValue);
            }

            ofValue[labels[row]]++;
        }

        return values.Length - counts.Values.Sum(ofValue => ofValue.Max());
    }
}
