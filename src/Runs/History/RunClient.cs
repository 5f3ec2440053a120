namespace Starling;

/// <summary>One client, or node, of a run.</summary>
/// <param name="Client">The client id, starting at 0.</param>
/// <param name="Samples">The number of training samples; null for an external client.</param>
/// <param name="ClassCounts">The number of samples per class; empty if the labels are continuous or unknown.</param>
/// <param name="Participation">The fraction of rounds in which it participated, 0 to 1.</param>
/// <param name="BytesUp">Bytes that it sent.</param>
/// <param name="BytesDown">Bytes that it received.</param>
public sealed record RunClient(
    int Client, int? Samples, IReadOnlyList<int> ClassCounts, double Participation, long BytesUp, long BytesDown)
{
    internal static IReadOnlyList<RunClient> Read(string path)
    {
        var rows = File.ReadLines(path).Select(line => line.Split(',')).ToArray();
        var places = rows[0].Index().ToDictionary(column => column.Item, column => column.Index);
        int[] classes =
            [.. places.Where(column => column.Key.StartsWith("class_", StringComparison.Ordinal)).Select(column => column.Value)];
        return [.. rows.Skip(1).Select(row => new RunClient(
            int.Parse(row[places["client"]], CultureInfo.InvariantCulture),
            row[places["samples"]] is { Length: > 0 } samples ? int.Parse(samples, CultureInfo.InvariantCulture) : null,
            [.. classes.Where(place => row[place].Length > 0).Select(place => int.Parse(row[place], CultureInfo.InvariantCulture))],
            double.Parse(row[places["measured_participation"]], CultureInfo.InvariantCulture),
            long.Parse(row[places["bytes_up"]], CultureInfo.InvariantCulture),
            long.Parse(row[places["bytes_down"]], CultureInfo.InvariantCulture)))];
    }
}
