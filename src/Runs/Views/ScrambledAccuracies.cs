namespace Starling.Runs.Views;

/// <summary>
/// A stored run may have other numbers as the clients' accuracies if <c>evaluation.metrics</c> has no metric of the test set. A
/// complete run then has a confusion matrix that nobody computed. The views of an unfinished run disagree with its metrics.csv.
/// </summary>
internal static class ScrambledAccuracies
{
    private const double Tolerance = 1e-6;

    public static RunFinding Finding { get; } = new(
        Severities.Misleading,
        "scrambled_clients",
        "An earlier version of Starling scrambled this run's results per client, so they are not shown. Do not use its evaluation.npz, "
            + "personal.csv or personal_clients.npz until you have repaired them with `starling resume RUN_DIR`.");

    /// <summary>Returns the views without the clients' accuracies if those are scrambled, and otherwise null.</summary>
    /// <param name="experiment">The text of the resolved experiment file.</param>
    /// <param name="readRecords">Reads metrics.csv, which few runs need.</param>
    public static RunViews? TryHide(RunFolder folder, RunViews views, string experiment, Func<IReadOnlyList<RoundRecord>> readRecords)
    {
        if (views.Accuracies.Count == 0 || !HasOnlyUploadMetrics(experiment))
            return null;

        // In a running run, either file can be ahead of the other.
        var records = readRecords();
        var rounds = views.Participation.Taken.Columns;
        var evaluated = records.LastOrDefault(record => record.Round <= rounds && record.TrainLoss is not null);
        if (records.Count < rounds || evaluated is null)
            return null;
        if (!HasMatrix(folder) && views.Accuracies.All(accuracies => AgreesWith(evaluated, accuracies)))
            return null;

        var table = views.ClientTable;
        if (table is not null)
            table = table with { Rows = [.. table.Rows.Select(row => row with { Accuracies = [] })] };
        return views with { Accuracies = [], ClientTable = table };
    }

    private static bool HasOnlyUploadMetrics(string experiment)
    {
        var list = Configuration.Of(experiment).FirstOrDefault(key => key.Name == "evaluation.metrics").Value;
        return list?.Split(['[', ']', ',', ' '], StringSplitOptions.RemoveEmptyEntries).Except(UploadMetrics.Names).Any() == false;
    }

    private static bool HasMatrix(RunFolder folder)
    {
        var path = folder.In("evaluation.npz");
        using var npz = File.Exists(path) ? NpzReader.Open(path) : null;
        return npz?.Contains("confusion") == true;
    }

    private static bool AgreesWith(RoundRecord record, ClientAccuracies accuracies) => accuracies switch
    {
        { Samples: "training" } => HasValue(record, "client_accuracy_worst_decile", accuracies.WorstDecile),
        { Model: "own" } => HasValue(record, "personal_accuracy", accuracies.Mean),
        _ => true,
    };

    private static bool HasValue(RoundRecord record, string column, double value) =>
        record.Extra is { } extra && extra.TryGetValue(column, out var recorded) && Math.Abs(recorded - value) < Tolerance;
}
