namespace Starling.Server.Messaging;

/// <summary>What an experiment waits for, as a message for users. Not thread-safe.</summary>
internal sealed class Waiting
{
    private const int Named = 10;
    private bool _isPause;

    /// <summary>The message; empty while the experiment runs.</summary>
    public string Text { get; private set; } = "";

    /// <summary>Whether it waits for external clients.</summary>
    public bool IsForSites => Text != "" && !_isPause;

    /// <summary>Clears the message.</summary>
    public void Over() => (Text, _isPause) = ("", false);

    /// <summary>A round starts: clears a pause. Clients that the previous attempt waited for may still be missing.</summary>
    public void Begun()
    {
        if (_isPause)
            Over();
    }

    /// <summary>The round is retried when the obstacle is gone.</summary>
    public void Paused(string reason) => (Text, _isPause) = ($"Paused, and will resume automatically: {reason}", true);

    /// <summary>A round had too few replies and is retried until it has enough.</summary>
    /// <returns>Whether this is new: an attempt ends at once where the clients that it needs have been away for long.</returns>
    public bool TooFew(int round, int replies, int needed, string reasons)
    {
        var text = $"Round {round} received {replies} replies and will be retried until it has {needed}. {reasons}";
        var isNew = text != Text;
        (Text, _isPause) = (text, false);
        return isNew;
    }

    /// <summary>A round waits for external clients.</summary>
    /// <param name="round">Round, 1-based.</param>
    /// <param name="clients">Ascending; none: the message is cleared.</param>
    /// <param name="needed">Minimum number of replies.</param>
    /// <param name="phase">The phase of its secure sum; null: the local work.</param>
    public void For(int round, IReadOnlyList<AwaitedClient> clients, int needed, string? phase = null)
    {
        if (clients.Count == 0)
        {
            Over();
            return;
        }

        var groups = clients.GroupBy(client => client.Presence).OrderBy(group => group.Key)
            .Select(group => $"{Names([.. group.Select(client => client.Client)])} {Word(group.Key)}");
        var until = clients.Max(client => client.Until).UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);
        var where = phase is null ? "" : $" in phase {phase} of secure aggregation";
        var replies = needed == 1 ? "1 reply" : $"{needed} replies";
        Text = $"Round {round} is waiting{where} for {string.Join(", ", groups)} until {until} at the latest; it needs {replies}.";
        _isPause = false;
    }

    /// <summary>A test bed waits for its devices before the first round.</summary>
    public void ForDevices(int[] absent, int[] preparing, double deadlineSeconds)
    {
        Text = preparing.Length > 0
            ? $"Sending the samples to {Names(preparing)}."
            : $"Round 1 is waiting for {Names(absent)} {Word(Presence.Away)} for at most {deadlineSeconds} seconds.";
        _isPause = false;
    }

    /// <summary>A finished round waits for an external client's metrics.</summary>
    public void ForEvaluation(int round, AwaitedClient client)
    {
        Text = $"Round {round} is waiting for the evaluation of client {client.Client} {Word(client.Presence)}.";
        _isPause = false;
    }

    /// <summary>Whether a message is about external clients.</summary>
    public static bool IsForClients(string text) => text.StartsWith("Round ", StringComparison.Ordinal);

    /// <summary>Returns a short list such as "clients 0, 2".</summary>
    public static string Names(int[] clients) =>
        $"{(clients.Length == 1 ? "client" : "clients")} {TextLayout.ShortenList([.. clients.Select(client => $"{client}")], Named)}";

    private static string Word(Presence presence) => presence == Presence.Away ? "(not connected)" : "(working)";
}
