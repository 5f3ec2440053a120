namespace Starling.Server.Assignments;

/// <summary>The local work of some clients.</summary>
/// <param name="Samples">Of all of them; 0 only where there is no client.</param>
/// <param name="Largest">Of the one with most, which no number of threads makes shorter.</param>
internal readonly record struct Work(long Samples, long Largest)
{
    public static Work operator +(Work left, Work right) => new(left.Samples + right.Samples, Math.Max(left.Largest, right.Largest));

    /// <summary>What counts as a client's samples. With a number of steps, all have the same; one without samples has work, too.</summary>
    public static long SamplesOf(RunSetup setup, int client) =>
        setup.Experiment.Local.Epochs is null ? 1 : setup.Data.Partition.Count(client) + 1L;

    /// <summary>That of one client.</summary>
    public static Work From(long samples) => new(samples, samples);

    public static Work From(RunSetup setup, IEnumerable<int> clients) => Sum(clients.Select(client => From(SamplesOf(setup, client))));

    public static Work Sum(IEnumerable<Work> parts) => parts.Aggregate(default(Work), (sum, part) => sum + part);
}
