namespace Starling.Client.Display;

/// <summary>How data are dealt out: a summary, and a table of the first clients.</summary>
internal static class PartitionRows
{
    // What fits a terminal of 80 columns.
    private const int MostClasses = 10, MostClients = 20;

    /// <param name="external">Number of external clients, whose data nobody sees.</param>
    public static void Write(Terminal terminal, PartitionReport report, int external)
    {
        Tables.WriteNames(terminal, Summary(report, external));
        var labels = Enumerable.Range(0, Math.Min(report.Classes, MostClasses)).Select(label => label == 0 ? "class 0" : $"{label}");
        var clients = Enumerable.Range(0, Math.Min(report.Clients, MostClients)).Select(report.Client);
        Tables.Write(
            terminal,
            ["client", "samples", .. report.Classes == 0 ? [] : (string[])["distance"], .. labels],
            clients.Select(Row), numeric: true);
        if (report.Clients > MostClients || report.Classes > MostClasses)
            terminal.Out.WriteLine($"… and {Rest(report)}; --json lists all");
    }

    private static IEnumerable<(string Name, string Text)> Summary(PartitionReport report, int external)
    {
        yield return ("samples", $"{report.TrainSamples} for training, {report.TestSamples} for testing");
        yield return ("clients", $"{report.Clients}, each with {Text(report.SamplesPerClient, " samples")}");
        if (external > 0)
            yield return ("external", $"{external} more clients with their own data (not shown)");
        yield return ("classes", report.ClassesPerClient is { } held
            ? $"{report.Classes} in total; a client has {Text(held)}"
            : "none (the labels are continuous)");
        if (report.Distance is { } distance)
            yield return ("distance", $"{Text(distance)}: total variation from the global label distribution");
        foreach (var note in report.Notes)
            yield return ("note", note);
    }

    private static IEnumerable<string> Row(ClientShare client) =>
    [
        $"{client.Client}",
        $"{client.Samples}",
        .. client.Distance is { } distance ? [Number(distance)] : Array.Empty<string>(),
        .. client.ClassCounts?.Take(MostClasses).Select(count => $"{count}") ?? [],
    ];

    private static string Rest(PartitionReport report)
    {
        var (clients, classes) = (report.Clients - MostClients, report.Classes - MostClasses);
        return string.Join(" and ", [
            .. clients > 0 ? [$"{clients} more clients"] : Array.Empty<string>(),
            .. classes > 0 ? [$"{classes} more classes"] : Array.Empty<string>(),
        ]);
    }

    private static string Text(Spread spread, string unit = "") => spread.Min == spread.Max
        ? Number(spread.Min) + unit
        : $"{Number(spread.Min)} to {Number(spread.Max)}{unit} (median {Number(spread.Median)})";

    // Counts are 1 and more, distances less. None looks like 0 without being it.
    private static string Number(double value) => value switch
    {
        >= 1 => $"{value}",
        > 0 and < 0.005 => NumberFormat.Number(value, 1),
        _ => NumberFormat.Fixed(value, 2),
    };
}
