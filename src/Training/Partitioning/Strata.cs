using System.IO.Hashing;

namespace Starling.Training.Partitioning;

/// <summary>Samples ordered data by drawing one position from each of several equal ranges.</summary>
internal static class Strata
{
    /// <summary>Returns up to <paramref name="limit"/> ascending positions below <paramref name="count"/>, the same each time.</summary>
    /// <param name="stream">Different streams, such as clients, get independent positions.</param>
    public static int[] SampleRows(int count, int limit, int stream = 0)
    {
        var rows = new int[Math.Min(count, limit)];
        for (var i = 0; i < rows.Length; i++)
        {
            var start = (long)i * count / rows.Length;
            var end = (i + 1L) * count / rows.Length;

            // A fixed stride could meet only one class of a table whose classes alternate.
            var offset = XxHash3.HashToUInt64([], seed: ((long)stream << 32) + i) % (ulong)(end - start);
            rows[i] = (int)start + (int)offset;
        }

        return rows;
    }
}
