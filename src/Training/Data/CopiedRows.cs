using System.IO.Hashing;

namespace Starling.Training.Data;

/// <summary>Finds held-out samples that are copies of training samples, and holds out all copies of a row together.</summary>
internal static class CopiedRows
{
    // With fewer different rows, a split by rows would leave whole categories untrained.
    private const int MinDistinctRows = 30;

    private const double LargeShare = 0.1;
    private const double AmbiguousShare = 1.0 / 3;

    /// <summary>Returns the number of test samples that are also training samples, or 0 if they do not flatter a model.</summary>
    public static int CountLeaked(Dataset train, IEnumerable<int> trainRows, Dataset test, IEnumerable<int> testRows)
    {
        var tests = HashRows(test, testRows).ToArray();
        var unseen = tests.CountBy(row => row).ToDictionary();
        var mostCommon = 0;
        foreach (var row in HashRows(train, trainRows))
        {
            if (unseen.Remove(row, out var count))
                mostCommon = Math.Max(mostCommon, count);
        }

        // One common sample, such as a row of zeros, will be as common in new data.
        var repeated = tests.Length - unseen.Values.Sum();
        if (repeated - mostCommon + 1 < Math.Max(5, LargeShare * tests.Length))
            return 0;

        // Independent rows with few categories repeat by nature. Unlike copies, they then also occur with other labels.
        var labelCounts = HashRows(train, trainRows).Distinct().CountBy(row => row.Features).ToDictionary();
        var ambiguous = tests.Count(row => !unseen.ContainsKey(row) && labelCounts[row.Features] > 1);
        return ambiguous >= AmbiguousShare * repeated ? 0 : repeated;
    }

    /// <summary>Returns about as many rows to hold out, of which no copy is trained on. Null if the given ones can stay.</summary>
    /// <param name="owners">The client of each sample, which keeps at least one; or null.</param>
    public static int[]? Separate(Dataset samples, int[] training, int[] heldOut, int[]? owners, RandomStream random)
    {
        if (CountLeaked(samples, training, samples, heldOut) == 0)
            return null;
        int[] rows = [.. training.Concat(heldOut).Order()];
        var copies = HashRows(samples, rows).Zip(rows).GroupBy(row => row.First, row => row.Second);
        int[][] groups = [.. copies.Select(same => same.ToArray())];
        if (groups.Length < MinDistinctRows)
            return null;
        var remaining = rows.CountBy(FindOwner).ToDictionary();
        List<int> chosen = [];
        foreach (var group in random.NextPermutation(groups.Length).Select(position => groups[position]))
        {
            var losses = group.CountBy(FindOwner).ToArray();
            if (group.Length > heldOut.Length || losses.Any(loss => loss.Value == remaining[loss.Key]))
                continue;
            foreach (var (owner, count) in losses)
                remaining[owner] -= count;
            chosen.AddRange(group);
            if (chosen.Count >= heldOut.Length)
                break;
        }

        return chosen.Count == 0 ? null : [.. chosen.Order()];

        int FindOwner(int row) => owners?[row] ?? 0;
    }

    private static IEnumerable<(ulong Features, float Label)> HashRows(Dataset samples, IEnumerable<int> rows)
    {
        var singles = new float[samples.Features];
        var doubles = new double[samples.IsDouble ? samples.Features : 0];
        foreach (var row in rows)
        {
            if (samples.IsDouble)
                samples.GatherDouble([row], doubles);
            else
                samples.Gather([row], singles);
            var bytes = samples.IsDouble ? MemoryMarshal.AsBytes<double>(doubles) : MemoryMarshal.AsBytes<float>(singles);
            yield return (XxHash3.HashToUInt64(bytes), samples.AnswerOf(row).Target);
        }
    }
}
