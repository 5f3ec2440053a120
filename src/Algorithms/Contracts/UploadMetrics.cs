namespace Starling.Algorithms.Contracts;

/// <summary>The values of <c>evaluation.metrics</c> that describe uploads. They reach metrics.csv through the clients' logs.</summary>
internal static class UploadMetrics
{
    public const string Key = "evaluation.metrics";

    /// <summary>The L2 norm of the vector that an algorithm passes to <see cref="LocalContext.Pack"/>.</summary>
    public const string Norm = "upload_norm";

    /// <summary>‖u − C(u)‖, where u includes any error feedback.</summary>
    public const string Error = "compression_error";

    public static string[] Names { get; } = [Norm, Error];

    /// <summary>Whether this thread trains a simulated client of a run that wants a metric. A norm makes a GPU wait.</summary>
    public static bool IsRequested(string name) => MetricLog.Current?.Requested.Contains(name) == true;

    /// <summary>Logs the norm of a vector, or 0 for null, if the metric is requested.</summary>
    public static void LogNorm(string name, Vector? vector)
    {
        if (IsRequested(name))
            MetricLog.Current!.Add(new(name, vector?.Norm() ?? 0, Key));
    }
}
