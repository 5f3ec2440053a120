namespace Starling.Client.Errors;

/// <summary>A server is unavailable or rejects a request, or its experiment did not complete.</summary>
/// <param name="message">Which server, why, and the remedy.</param>
internal sealed class ServerException(string message, int code = ExitCode.Unreachable) : StarlingException(message)
{
    public int Code { get; } = code;

    /// <summary>Whether the server may answer later, if it did before.</summary>
    public bool IsAway { get; init; }

    /// <summary>Whether nothing is known but that nothing was heard.</summary>
    public bool IsSilence { get; init; }
}
