namespace Starling.Runs.Views;

/// <summary>The last accuracies of a model on the clients' own samples. See <see cref="ClientAccuracies"/> for the two words.</summary>
internal sealed record MeasuredAccuracies(string Model, string Samples, Dictionary<int, double> ByClient)
{
    /// <summary>Reads all that a run has measured.</summary>
    public static MeasuredAccuracies[] Read(RunFolder folder) =>
    [
        .. ReadFile(folder.In("evaluation.npz"), ("client_accuracy", "common", "training")),
        .. ReadFile(folder.In("personal_clients.npz"), ("personal_accuracy", "own", "test"), ("global_accuracy", "common", "test")),
    ];

    /// <summary>Returns a client's accuracy, or null if it was not evaluated.</summary>
    public double? Find(int client) => ByClient.TryGetValue(client, out var accuracy) ? accuracy : null;

    private static IEnumerable<MeasuredAccuracies> ReadFile(string path, params (string Array, string Model, string Samples)[] wanted)
    {
        if (!File.Exists(path))
            yield break;
        using var npz = NpzReader.Open(path);
        foreach (var (array, model, samples) in wanted.Where(kind => npz.Contains(kind.Array)))
            yield return new(model, samples, npz.Read<int>("client").Data.Zip(npz.ReadLastRow<double>(array)).ToDictionary());
    }
}
