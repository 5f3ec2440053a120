namespace Starling.Joining;

/// <summary>Which experiment a client joins, as whom and with what.</summary>
/// <param name="Server">URL of the server.</param>
/// <param name="Experiment">Id of the experiment. Empty: the only one of the server that waits for clients.</param>
/// <param name="Client">Number of the client, 0-based; the experiment says which numbers are external.</param>
/// <param name="Samples">Training samples of the client; they are never sent.</param>
/// <param name="StateFolder">Folder for the client's state between rounds; created if missing. A client that loses it cannot go on.</param>
public sealed record JoinRequest(Uri Server, string Experiment, int Client, Dataset Samples, string StateFolder)
{
    /// <summary>Token that the server issued for this client; null if the server asks for none.</summary>
    public string? Token { get; init; }

    /// <summary>What the experiment may name. The default is what comes with Starling.</summary>
    public Catalogue Catalogue { get; init; } = Catalogue.BuiltIn;

    /// <summary>
    /// The file of the experiment's model, where it is in one, such as a module of TorchScript: servers send no files. The default is null:
    /// it is in none.
    /// </summary>
    public string? ModelFile { get; init; }

    /// <summary>
    /// How long to retry while the server is unavailable or, where <see cref="Experiment"/> is empty, has none that waits for clients. The
    /// default is 300 seconds.
    /// </summary>
    public TimeSpan Retry { get; init; } = TimeSpan.FromSeconds(300);

    /// <summary>
    /// Takes part in secure sums of at least so many clients, 3 to 151, and in nothing else. The default is null: it does what the
    /// experiment says, and sends its update in the clear where that has no section <c>secure_aggregation</c>.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">It is not from 3 to 151.</exception>
    public int? Secure
    {
        get;
        init => field = value is null or (>= SumTerms.LeastClients and <= SumTerms.MostHolders)
            ? value
            : throw new ArgumentOutOfRangeException(nameof(Secure), value, "Ask for secure sums of at least 3 to 151 clients.");
    }

    /// <summary>Draws the secrets of secure sums. Tests that search for them put known ones here.</summary>
    internal DrawSecret Draw { get; init; } = SystemSecrets.Draw;

    /// <summary>Receives progress messages, one line each, from any thread. The default ignores them.</summary>
    public Action<string> Report { get; init; } = _ => { };
}

/// <summary>How joining ended.</summary>
/// <param name="Reason">Why.</param>
/// <param name="Message">The final hash of a complete experiment, 64 hexadecimal digits; otherwise an explanation.</param>
public sealed record JoinEnd(JoinEndReason Reason, string Message);

/// <summary>Why joining ended.</summary>
public enum JoinEndReason
{
    /// <summary>The experiment is complete.</summary>
    Complete,

    /// <summary>A loss or parameter of the experiment became infinite or NaN.</summary>
    Diverged,

    /// <summary>
    /// The experiment was cancelled or failed, the server rejected the client, or it was unavailable or without an experiment for
    /// <see cref="JoinRequest.Retry"/>.
    /// </summary>
    Refused,
}
