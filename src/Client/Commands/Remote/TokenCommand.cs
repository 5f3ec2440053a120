using Microsoft.Win32.SafeHandles;

namespace Starling.Client.Commands.Remote;

/// <summary><c>starling token</c>: who may use a server.</summary>
internal sealed class TokenCommand(Terminal terminal)
{
    private const int MaxDays = 36_500;

    private readonly StorageOptions _storage = new();

    // A string, so that other commands do not load the server's assembly for it.
    private readonly Option<string> _role = new("--role")
    {
        Description = "admin: full access; client: join as one external client; metrics: read /metrics.",
        Required = true,
    };
    private readonly Option<int?> _client = new("--client")
    {
        Description = "The client id that the token is valid for, starting at 0.",
        HelpName = "NUMBER",
    };
    private readonly Option<double?> _expires = new("--expires")
    {
        Description = "Days until the token expires. Default: never.",
        HelpName = "DAYS",
    };
    private readonly Option<string?> _name = new("--name")
    {
        Description = "Who the token is for. `starling list` and the dashboard show it as the submitter.",
        HelpName = "NAME",
    };
    private readonly Argument<string> _id = new("id") { Description = "The token id: the part before the dot." };

    public Command Create()
    {
        _client.FromZero();
        _role.AcceptOnlyFromAmong("admin", "client", "metrics");
        return new ExampleCommand("token", "Manage authentication tokens.", "starling token create --role admin", "starling token list")
        {
            new ExampleCommand(
                "create",
                "Create a token and print it once; only its hash is stored. A running server accepts it immediately.",
                "starling token create --role admin --name vision-team",
                "starling token create --role client --client 3 --expires 30")
            {
                _role, _name, _client, _expires, _storage.All,
            }.Does(CreateAsync),
            new ExampleCommand("list", "List the tokens of a server.", "starling token list") { _storage.All }.Does(ListAsync),
            new ExampleCommand(
                "revoke", "Revoke a token. A running server rejects it immediately.", "starling token revoke 1a2b3c4d")
            {
                _id, _storage.All,
            }.Does(RevokeAsync),
        };
    }

    private Task CreateAsync(ParseResult parsed, CancellationToken cancellation)
    {
        if (parsed.GetValue(_expires) is not (null or (> 0 and <= MaxDays)))
            throw new InputException($"--expires: expected more than 0 and at most {MaxDays} days; omit it for no expiry.");
        var role = Enum.Parse<Role>(parsed.GetValue(_role)!, ignoreCase: true);
        var token = Tokens(parsed).Create(role, parsed.GetValue(_client), parsed.GetValue(_expires), parsed.GetValue(_name));

        // The ID is no secret, and gives a file its length.
        var secret = token.IndexOf('.', StringComparison.Ordinal);
        terminal.Raw.Write(token[..secret]);
        terminal.Raw.Flush();
        if (terminal.IsOfProcess && !OperatingSystem.IsWindows())
            ProtectOutput();
        return terminal.Raw.WriteLineAsync(token[secret..], CancellationToken.None);
    }

    private Task ListAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var rows = Tokens(parsed).All().Select(token => (string[])
        [
            token.Id, $"{token.Role}".ToLowerInvariant(), $"{token.Client}", Day(token.Created),
            token.Expires is { } end ? Day(end) : "never", token.Name ?? "",
        ]);
        Tables.Write(terminal, ["id", "role", "client", "created", "expires", "name"], rows);
        return Task.CompletedTask;
    }

    private Task RevokeAsync(ParseResult parsed, CancellationToken cancellation)
    {
        Tokens(parsed).Revoke(parsed.GetValue(_id)!);
        return terminal.Out.WriteLineAsync("The token has been revoked.", CancellationToken.None);
    }

    // Only a regular file has a length. The mode of a terminal or of /dev/null must stay.
    private static void ProtectOutput()
    {
        try
        {
            using var output = new SafeFileHandle(1, ownsHandle: false);
            if (RandomAccess.GetLength(output) > 0)
                PrivateFiles.Protect(output);
        }
        catch (Exception e) when (e is NotSupportedException or IOException or UnauthorizedAccessException)
        {
            // A pipe has no mode, and the file of another account is not ours to change.
        }
    }

    private Tokens Tokens(ParseResult parsed) => _storage.Read(parsed).Tokens(TimeProvider.System);

    private static string Day(DateTimeOffset time) => $"{time:yyyy-MM-dd HH:mm'Z'}";
}
