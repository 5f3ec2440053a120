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
                ? [[.. seconds.Select(Nanoseconds.FromSeconds)]]
                : throw new InputException($"devices.seconds: {seconds.Count} numbers for {clients.Clients} clients; give one per client.");
        }

        var path = options.Text("path");
        using var npz = NpzReader.Open(path, FileFormat.Durations);
        if (npz.Contains("dispatched_ns"))
            return [ReadMedians(npz, path, clients.Clients)];
        npz.RequireOnly(FileFormat.Durations, FileFormat.Durations.Arrays.Contains);
        var (shape, values) = npz.Contains("nanoseconds") ? npz.ReadAsInt64("nanoseconds") : Seconds(npz);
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

    // A mean would include the first dispatch, in which a real device still compiles its code.
    private static long[] ReadMedians(NpzReader events, string path, int clients)
    {
        events.RequireOnly(FileFormat.Events, FileFormat.Events.Arrays.Contains);
        var owners = events.ReadAsInt64("client").Data;
        var dispatched = events.ReadAsInt64("dispatched_ns").Data;
        var arrived = events.ReadAsInt64("arrived_ns").Data;
        if (dispatched.Length != owners.Length || arrived.Length != owners.Length)
            throw new InputException($"{path}: client, dispatched_ns and arrived_ns differ in length; each needs one entry per update.");
        if (Array.FindIndex(owners, client => client < 0 || client >= clients) is >= 0 and var other)
            throw new InputException($"{path}: it has client {owners[other]}, but the experiment has {clients}; change data.clients.");
        var durations = Enumerable.Range(0, owners.Length).Where(row => dispatched[row] >= 0 && arrived[row] > dispatched[row])
            .ToLookup(row => owners[row], row => arrived[row] - dispatched[row]);
        var medians = new long[clients];
        for (var client = 0; client < clients; client++)
        {
            long[] sorted = [.. durations[client].Order()];
            if (sorted.Length == 0)
                throw new InputException($"{path}: client {client} has no timed update; use a run in which all clients took part.");
            var lower = sorted[(sorted.Length - 1) / 2];
            medians[client] = lower + ((sorted[sorted.Length / 2] - lower) / 2);
        }

        return medians;
    }

    private static NpyArray<long> Seconds(NpzReader npz)
    {
        var (shape, values) = npz.ReadAsDouble("seconds");
        return new(shape, Array.ConvertAll(values, Nanoseconds.FromSeconds));
    }
}
