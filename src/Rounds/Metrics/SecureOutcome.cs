namespace Starling.Rounds.Metrics;

/// <summary>What a round with a secure sum did beside what every round does.</summary>
/// <param name="Cut">Share of the elements in the sum that were cut, 0 to 1; null where nothing was added up.</param>
internal sealed record SecureOutcome(double? Cut)
{
    /// <summary>Clients that fell silent after they had given their keys.</summary>
    public int Silent { get; init; }

    /// <summary>Clients that sent bytes and are not in the sum, ascending.</summary>
    public (int Client, long BytesUp)[] Unsummed { get; init; } = [];

    /// <summary>A round with the bytes of all exchanges of its sum. Participants that were not in these keep their bytes.</summary>
    /// <param name="outcome">The round, closed; its receivers, among them all of the course, with the bytes of the model alone.</param>
    /// <param name="course">The sum, at its end.</param>
    public static RoundOutcome After(RoundOutcome outcome, SecureSimulation course) => outcome with
    {
        BytesUp = [.. outcome.Participants.Select((client, i) => PlaceOf(client, course) is { } at ? course.Up(at) : outcome.BytesUp[i])],
        BytesDown = [.. outcome.Receivers.Select((client, i) => outcome.BytesDown[i] + DownOf(client, course))],
        Secure = new(outcome.Secure?.Cut)
        {
            Silent = course.Silent,
            Unsummed = [.. course.Clients.Index().Where(one => !course.IsSummed(one.Index))
                .Select(one => (one.Item, course.Up(one.Index)))],
        },
    };

    /// <summary>Bytes of all orders to a client after the model; 0 where it got none.</summary>
    public static long DownOf(int client, SecureSimulation course) => PlaceOf(client, course) is { } place ? course.Down(place) : 0;

    private static int? PlaceOf(int client, SecureSimulation course) =>
        Array.BinarySearch(course.Clients, client) is >= 0 and var at ? at : null;
}

/// <summary>The external clients that left a secure aggregation after they had sent their keys.</summary>
/// <param name="Count">How many dropped out, including those whose masked update is in the sum.</param>
/// <param name="Unsummed">The traffic of the clients that are not in the sum, in ascending order.</param>
internal sealed record SecureDropouts(int Count, (int Client, long BytesUp, long BytesDown)[] Unsummed)
{
    /// <summary>Adds the dropouts and their traffic to a round.</summary>
    public RoundOutcome AddTo(RoundOutcome outcome)
    {
        var secure = outcome.Secure! with { Silent = Count, Unsummed = Array.ConvertAll(Unsummed, one => (one.Client, one.BytesUp)) };
        return outcome.AddDownloads(Unsummed.Select(one => (one.Client, one.BytesDown))) with { Secure = secure };
    }
}
