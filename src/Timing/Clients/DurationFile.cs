namespace Starling.Timing.Clients;

/// <summary>Times of whole dispatches, from the experiment file or an NPZ file.</summary>
internal static class DurationFile
{
    /// <returns>Nanoseconds, shape (1, N), or (versions, N) where each version of the model has its own.</returns>
    /// <exception cref="InputException">They do not fit the clients or the rounds.</exception>
    public static long[][] Read(OptionValues options, Population clients)
    {
        if (options.List<double>("seconds") is { } seconds)
        {
            return seconds.Count == clients.Clients
                ? [[.. seconds.Select(OfSeconds)]]
                : throw new InputException($"devices.seconds: {seconds.Count} numbers for {clients.Clients} clients; give one per client.");
        }

        var path = options.Text("path");
        using var npz = NpzReader.OpenOnly(path, FileFormat.Durations);
        var (shape, values) = npz.Contains("nanoseconds") ? Whole(npz) : Seconds(npz);
        if (shape is not ([_] or [_, _]) || shape[^1] != clients.Clients)
        {
            throw new InputException(
                $"{path}: the durations must have the shape (clients) or (rounds, clients) with {clients.Clients} clients; "
                + $"it is ({string.Join(", ", shape)}).");
        }

        if (Array.FindIndex(values, value => value < 0) is >= 0 and var wrong)
            throw new InputException($"{path}: element {wrong} of the durations is negative; use 0 or more.");
        return shape.Length == 1 || shape[0] >= clients.Rounds
            ? [.. values.Chunk(clients.Clients)]
            : throw new InputException(
                $"{path}: there are durations for {shape[0]} rounds, but the experiment has {clients.Rounds}; "
                + "extend the file or lower rounds.");
    }

    private static (long[] Shape, long[] Values) Whole(NpzReader npz)
    {
        var (shape, values) = npz.ReadAsInt64("nanoseconds");
        return (shape, values);
    }

    private static (long[] Shape, long[] Values) Seconds(NpzReader npz)
    {
        var (shape, values) = npz.ReadAsDouble("seconds");
        return (shape, Array.ConvertAll(values, OfSeconds));
    }

    private static long OfSeconds(double seconds) => Nanoseconds.Round(seconds * Nanoseconds.PerSecond);
}
