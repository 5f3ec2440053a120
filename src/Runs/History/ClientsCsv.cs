namespace Starling.Runs.History;

/// <summary>
/// clients.csv: samples, class counts, participation and bytes of each client; beyond 100,000 of participants only. What only an
/// external client knows is an empty cell.
/// </summary>
internal static class ClientsCsv
{
    private const int MaxListed = 100_000;
    private const decimal NanosecondsPerSecond = 1_000_000_000;
    private const string Timed = ",compute_seconds,down_seconds,up_seconds,idle_seconds,late,lost,probability";

    public static void Write(string path, RunSoFar run, IReadOnlyList<ClientColumn> added, IReadOnlyList<ManifestSite> sites)
    {
        var siteSamples = sites.ToDictionary(site => site.Client, site => (int?)site.Data[^1].Samples);
        var (setup, totals, rounds, schedule) = (run.Setup, run.Totals, run.Records.Count, run.Schedule);
        var assigned = setup.ListClientProperties(run.Models.Model).Select(column => new ClientColumn(column.Name, column.ValueOf));
        if (setup.IsGossip && run.RealTimes is { } real)
            assigned = assigned.Append(new("compute_seconds", client => real.SumCompute(client) / NanosecondsPerSecond));
        List<ClientColumn> more = [.. assigned, .. AddNames(setup, added)];
        if (NodeTimes.Collect(run) is var (compute, clock))
        {
            more.Add(new("compute_seconds", node => compute[node] / NanosecondsPerSecond));
            more.Add(new("idle_seconds", node => (clock[node] - compute[node]) / NanosecondsPerSecond));
        }

        if (setup is { Experiment.Evaluation.PerNode: true, Mixing: { } mixing })
            more.Add(new("degree", node => mixing.AverageDegree(node)));
        if (run.Models.NodeAccuracies?.Values is { } accuracies)
            more.Add(new("node_accuracy", node => accuracies[node]));
        using var file = new AtomicFile(path);
        using (var writer = new StreamWriter(file.Stream, leaveOpen: true) { NewLine = "\n" })
        {
            var classes = Enumerable.Range(0, setup.Data.Train.Classes).Select(label => $",class_{label}");
            writer.WriteLine(
                $"client,samples{string.Concat(classes)},declared_participation,measured_participation,"
                + $"bytes_up,bytes_down,simulated_seconds{(schedule is null ? "" : Timed)}{string.Concat(more.Select(c => "," + c.Name))}");
            foreach (var client in setup.Clients <= MaxListed ? Enumerable.Range(0, setup.Clients) : totals.Participants)
            {
                var times = schedule is null ? "," : FormatTimes(client, run, schedule);
                var properties = more.Select(column => "," + FormatCell(column.ValueOf(client)));
                var samples = setup.Samples(client) ?? siteSamples.GetValueOrDefault(client);
                writer.WriteLine(Row(client, samples, setup, totals, rounds) + times + string.Concat(properties));
            }
        }

        file.Commit();
    }

    /// <summary>Appends the names, which may contain commas. The server knows those of external clients.</summary>
    public static IEnumerable<ClientColumn> AddNames(RunSetup setup, IReadOnlyList<ClientColumn> added)
    {
        var nodes = setup.NodeNames;
        if ((setup.Data.ClientNames ?? nodes) is not { } names)
            return added;
        var sites = added.FirstOrDefault(column => column.Name == "name");
        List<ClientColumn> columns = [.. added.Where(column => column != sites)];
        columns.Add(new("name", client => sites?.ValueOf(client) ?? names.ElementAtOrDefault(client)));
        if (nodes is not null && nodes != names)
            columns.Add(new("node", nodes.ElementAtOrDefault));
        return columns;
    }

    private static string FormatCell(object? value) =>
        value is string text ? TableCells.Quote(text) : Convert.ToString(value, CultureInfo.InvariantCulture) ?? "";

    private static IEnumerable<string> ClassCounts(int client, RunSetup setup) => client >= setup.ClientsWithData
        ? Enumerable.Repeat("", setup.Data.Train.Classes)
        : setup.Data.ClassCounts(client).Select(count => $"{count}");

    private static string Row(int client, int? samples, RunSetup setup, ClientTotals totals, int rounds)
    {
        var (taken, up, down) = totals.Of(client);
        return string.Join(',', (IEnumerable<string>)
        [
            $"{client}",
            $"{samples}",
            .. ClassCounts(client, setup),
            setup.DeclaredShare(client)?.ToString("R", CultureInfo.InvariantCulture) ?? "",
            rounds == 0 ? "" : ((double)taken / rounds).ToString("R", CultureInfo.InvariantCulture),
            $"{up}",
            $"{down}",
        ]);
    }

    private static string FormatTimes(int client, RunSoFar run, ClientSchedule schedule)
    {
        var share = schedule.Shares?.Invoke(client) ?? (double)run.Totals.Of(client).Rounds / run.Records.Count;
        var probability = double.IsNaN(share) ? "" : share.ToString("R", CultureInfo.InvariantCulture);
        if (schedule is not { End: { } end, Times: { } times })
            return $",,,,,,,,{probability}";
        var (down, work, up, late, lost) = times[client];
        if (run.RealTimes is { } real)
        {
            // The simulated clients of a synchronous run are not timed.
            var measured = real.SumBusy(client) ?? (run.Setup.IsExternal(client) ? 0 : (long?)null);
            return $",{Seconds(measured)},{Seconds(real.SumCompute(client))},,,{Seconds(end - measured)},{late},{lost},{probability}";
        }

        var busy = down + work + up;
        return $",{Seconds(busy)},{Seconds(work)},{Seconds(down)},{Seconds(up)},{Seconds(end - busy)},{late},{lost},{probability}";
    }

    private static string Seconds(long? nanoseconds) => FormatCell(nanoseconds / NanosecondsPerSecond);
}

/// <summary>A column of clients.csv.</summary>
/// <param name="Name">Its header, which must need no quotes.</param>
/// <param name="ValueOf">Returns a client's number or text, or null for an empty cell.</param>
internal sealed record ClientColumn(string Name, Func<int, object?> ValueOf);
