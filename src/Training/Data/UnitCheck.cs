namespace Starling.Training.Data;

/// <summary>Finds clients that seem to measure a column in another unit. Simulated clients and sites share this rule.</summary>
internal static class UnitCheck
{
    // The distance of a client's mean from the median of the means, in medians of the clients' standard deviations.
    private const double MaxDistance = 10;

    private const int MinValues = 10, MaxNamedClients = 3;

    // Simulated clients are judged by a sample of their rows.
    private const int MaxRows = 1000, MaxValues = 1 << 20;

    /// <summary>Compares the simulated clients in each numeric column.</summary>
    public static IEnumerable<RunFinding> CompareClients(FederatedData data)
    {
        var clients = data.Partition.Clients;
        var rows = Math.Clamp(MaxValues / data.Train.Features / Math.Max(1, clients), MinValues, MaxRows);
        if (clients < 2 || (long)clients * data.Train.Features > MaxValues)
            return [];
        var names = data.Columns?.Count == data.Train.Features ? data.Columns : null;
        var columns = data.TableEncoding?.ListFeatures()
            ?? [.. Enumerable.Range(0, data.Train.Features).Select(feature => new EncodedColumn(names?[feature] ?? $"{feature + 1}"))];
        ColumnStatistics[][] statistics = [.. Enumerable.Range(0, clients).Select(client => MeasureClient(data, client, columns, rows))];
        return CompareClients(statistics, Array.ConvertAll(columns, column => column.Name), data.ClientNames);
    }

    /// <summary>Returns at most one finding, which names clients and columns, but no values.</summary>
    /// <param name="clients">The statistics of each client and column. A client that sent none has null.</param>
    /// <param name="columns">The names of the columns.</param>
    /// <param name="names">The names of the clients, or null.</param>
    public static IEnumerable<RunFinding> CompareClients(
        ColumnStatistics[]?[] clients, string[] columns, IReadOnlyList<string>? names = null)
    {
        var distant = new SortedDictionary<int, List<string>>();
        for (var column = 0; column < columns.Length; column++)
        {
            foreach (var client in FindDistantClients(clients, column))
            {
                distant.TryAdd(client, []);
                distant[client].Add(columns[column]);
            }
        }

        if (distant.Count == 0)
            return [];
        var named = distant.Take(MaxNamedClients).Select(client => Describe(client.Key, names?[client.Key], client.Value));
        var others = distant.Count > MaxNamedClients ? $"; and {distant.Count - MaxNamedClients} more" : "";
        var text = $"data: the values of {string.Join("; ", named)}{others} are far from those of the other clients. Check that all "
            + "clients use the same units.";
        return [new(Severities.Warning, "other_units", text)];
    }

    private static string Describe(int client, string? name, List<string> columns)
    {
        var suffix = name is null || name == $"{client}" ? "" : $" ({name})";
        var noun = columns.Count == 1 ? "column" : "columns";
        return $"client {client}{suffix} in {noun} {Names.List(columns, "columns")}";
    }

    private static int[] FindDistantClients(ColumnStatistics[]?[] clients, int column)
    {
        int[] measured = [.. Enumerable.Range(0, clients.Length).Where(client => clients[client]?[column].Count >= MinValues)];
        if (measured.Length < 2)
            return [];
        var statistics = Array.ConvertAll(measured, client => clients[client]![column]);
        var centre = ColumnStatistics.ComputeMedian(statistics.Select(one => one.Mean));
        var spread = ColumnStatistics.ComputeMedian(statistics.Select(one => Math.Sqrt(one.SquaredDeviations / one.Count)));
        return Array.FindAll(measured, client => spread > 0 && Math.Abs(clients[client]![column].Mean - centre) > MaxDistance * spread);
    }

    // Filled gaps do not count, as at a site. They have the mean of all clients, which would hide the difference.
    private static ColumnStatistics[] MeasureClient(FederatedData data, int client, EncodedColumn[] columns, int maxRows)
    {
        var own = data.Partition.Samples(client).Span;
        var statistics = new ColumnStatistics[columns.Length];
        var values = new double[columns.Length];
        foreach (var position in Strata.SampleRows(own.Length, maxRows))
        {
            data.Train.GatherDouble(own.Slice(position, 1), values);
            for (var i = 0; i < values.Length; i++)
            {
                if (columns[i].Categories is null && (float)values[i] != (float?)columns[i].Fill)
                    statistics[i] = statistics[i].Merge(new(1, values[i], 0));
            }
        }

        return statistics;
    }
}
