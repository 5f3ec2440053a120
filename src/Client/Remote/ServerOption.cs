namespace Starling.Client.Remote;

/// <summary>The options --server and --token-file.</summary>
/// <param name="isAsked">Whether there is a server to talk to without --server too.</param>
internal sealed class ServerOption(bool isAsked = true)
{
    private const string Usual = "http://127.0.0.1:5080";
    private const string TokenVariable = "STARLING_TOKEN";

    private readonly Option<string?> _server = new("--server")
    {
        Description = isAsked
            ? $"The server address, or several addresses of one cluster separated by commas. Default: STARLING_SERVER, or {Usual}."
            : "Run on this server instead of in this process. For a cluster, list its silos, separated by commas.",
        HelpName = "URL",
    };
    private readonly Option<string?> _token = new("--token-file")
    {
        Description = "File that contains the authentication token. Default: the token in STARLING_TOKEN.",
        HelpName = "FILE",
    };

    public Option[] All => [_server, _token];

    public bool IsGiven(ParseResult parsed) => parsed.GetValue(_server) is not null;

    /// <exception cref="InputException">Address or token file cannot be used.</exception>
    public ServerConnection Connect(ParseResult parsed)
    {
        var addresses = Addresses(parsed);
        var file = parsed.GetValue(_token);
        var token = file is null ? "" : $" {_token.Name} {(file.Contains(' ') ? $"'{file}'" : file)}";
        return new(addresses, Token(parsed)) { Options = $"{_server.Name} {string.Join<Uri>(',', addresses)}{token}" };
    }

    /// <summary>Connects a program, with the rules and the default token of the options.</summary>
    /// <exception cref="InputException">The address is not that of a server.</exception>
    public static ServerConnection Connect(Uri server, string? token) =>
        new(Parse(server.OriginalString), token ?? ExternalValues.Variable(TokenVariable));

    /// <summary>Whether the server and the token come from defaults or variables, so that the next command needs no options.</summary>
    public bool IsImplied(ParseResult parsed) => parsed.GetValue(_server) is null && parsed.GetValue(_token) is null;

    /// <summary>The addresses in a comma-separated list; at least one.</summary>
    public Uri[] Addresses(ParseResult parsed) => [.. Text(parsed).Split(',', StringSplitOptions.TrimEntries).Select(Parse)];

    /// <summary>The token, or null.</summary>
    /// <exception cref="InputException">The token file cannot be read.</exception>
    public string? Token(ParseResult parsed) =>
        parsed.GetValue(_token) is { } file ? ExternalValues.TextOf(file, "--token-file") : ExternalValues.Variable(TokenVariable);

    private string Text(ParseResult parsed) => parsed.GetValue(_server) ?? ExternalValues.Variable("STARLING_SERVER") ?? Usual;

    private static Uri Parse(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var address) && address.Scheme is "http" or "https" && address.PathAndQuery == "/"
            ? address
            : throw new InputException($"--server: '{text}' is not a server address; expected a URL such as {Usual}.");
}
