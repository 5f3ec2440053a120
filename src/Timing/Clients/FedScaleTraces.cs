namespace Starling.Timing.Clients;

/// <summary>
/// The device traces that FedScale publishes: <c>client_device_capacity</c> and <c>client_behave_trace</c> (Lai et al., ICML 2022). Clients
/// get the entries in a random order, which begins anew after the last.
/// </summary>
internal static class FedScaleTraces
{
    // A training step takes about three times a forward pass, which is what the file measures.
    private const double PassesPerStep = 3, Millisecond = 1e6, BitsPerKbit = 1024;

    /// <summary>Columns of <see cref="FileFormat.DeviceSpeeds"/>, a row for each client.</summary>
    public static Dictionary<string, double[]> ReadSpeeds(string path, Population clients)
    {
        var entries = Deal(path, clients, Purpose.Compute);
        var speeds = Array.ConvertAll(entries, entry => Number(path, entry, "communication") * BitsPerKbit);
        return new()
        {
            ["client"] = [.. Enumerable.Range(0, clients.Clients).Select(client => (double)client)],
            ["ns_per_sample"] = Array.ConvertAll(entries, entry => PassesPerStep * Number(path, entry, "computation") * Millisecond),
            ["up_bps"] = speeds,
            ["down_bps"] = speeds,
            ["latency_s"] = new double[clients.Clients],
        };
    }

    /// <summary>When each client is there.</summary>
    public static Dictionary<int, Timetable> ReadTimetables(string path, Population clients) =>
        Deal(path, clients, Purpose.Availability).Index().ToDictionary(entry => entry.Index, entry => TimetableOf(path, entry.Item));

    private static Timetable TimetableOf(string path, Dictionary<object, object?> entry)
    {
        var (active, inactive) = (Numbers(path, entry, "active"), Numbers(path, entry, "inactive"));
        var end = Number(path, entry, "finish_time");

        // Who is there at the end has no last instant of going away.
        if (inactive.Length == active.Length - 1)
            inactive = [.. inactive, end];
        if (inactive.Length != active.Length || end <= 0)
        {
            throw new InputException(
                $"{path}: an entry has {active.Length} times in 'active' but {inactive.Length} in 'inactive'; the file is corrupt.");
        }

        var spans = active
            .Zip(inactive, (from, to) => (From: Nanoseconds.FromSeconds(from), To: Nanoseconds.FromSeconds(Math.Min(to, end))))
            .Where(span => span.From < span.To);
        return new(spans, Nanoseconds.FromSeconds(end));
    }

    private static Dictionary<object, object?>[] Deal(string path, Population clients, Purpose purpose)
    {
        if (PickleReader.Read(path) is not Dictionary<object, object?> { Count: > 0 } all || !all.Keys.All(IsNumber))
            throw new InputException($"{path}: this is not a FedScale trace; expected a dictionary of clients.");
        var entries = all.OrderBy(pair => Convert.ToInt64(pair.Key, CultureInfo.InvariantCulture)).Select(pair => pair.Value).ToArray();
        var order = clients.Key.Stream(purpose).NextPermutation(entries.Length);
        return [.. Enumerable.Range(0, clients.Clients).Select(client =>
            entries[order[client % order.Length]] as Dictionary<object, object?>
            ?? throw new InputException($"{path}: this is not a FedScale trace; expected a dictionary for each client."))];
    }

    private static double Number(string path, Dictionary<object, object?> entry, string name) => Value(path, entry, name) switch
    {
        long whole => whole,
        double number when double.IsFinite(number) => number,
        _ => throw new InputException($"{path}: '{name}' of a client is not a finite number."),
    };

    private static double[] Numbers(string path, Dictionary<object, object?> entry, string name) =>
        PickledArray.ListItems(Value(path, entry, name)) is { } list && list.All(value => value is null || IsNumber(value))
        ? [.. list.Select(value => Convert.ToDouble(value, CultureInfo.InvariantCulture))]
        : throw new InputException($"{path}: '{name}' of a client is not a list.");

    private static bool IsNumber(object value) =>
        value is string text ? long.TryParse(text, CultureInfo.InvariantCulture, out _) : value is IConvertible;

    private static object? Value(string path, Dictionary<object, object?> entry, string name) => entry.TryGetValue(name, out var value)
        ? value
        : throw new InputException($"{path}: a client has no '{name}'; it has {string.Join(", ", entry.Keys)}.");
}
