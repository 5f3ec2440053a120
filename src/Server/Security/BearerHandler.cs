using System.Security.Claims;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.Extensions.Options;

namespace Starling.Server.Security;

/// <summary>
/// Authenticates callers by the header <c>authorization: Bearer TOKEN</c>. The dashboard also accepts the token as the password of HTTP
/// basic authentication, because browsers cannot send a bearer token.
/// </summary>
/// <param name="tokens">The stored tokens, or null if only the owner has access.</param>
internal sealed class BearerHandler(
    IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory logger, UrlEncoder encoder, Rejections rejections,
    OwnerToken owner, Tokens? tokens = null)
    : AuthenticationHandler<AuthenticationSchemeOptions>(options, logger, encoder)
{
    public new const string Scheme = "Bearer";

    /// <summary>Where the dashboard is.</summary>
    public const string DashboardPath = "/dashboard";

    private const string Basic = "Basic";

    // After this time without a response from the database, the tokens last read are used. Monitoring must respond during an outage.
    private static readonly TimeSpan _refreshTimeout = TimeSpan.FromSeconds(5), _monitoringTimeout = TimeSpan.FromMilliseconds(150);

    private string _why = "Authentication is required: ask the server's administrator for a token (`starling token create`), and pass it "
        + "in STARLING_TOKEN or with --token-file.";

    protected override async Task<AuthenticateResult> HandleAuthenticateAsync()
    {
        var header = Request.Headers.Authorization.ToString();
        var token = TokenOf(header) ?? "";
        if (owner.Matches(token))
            return Accept(new(Role.Admin, null));
        if (tokens is null)
            _why = "Open the address that `starling page` has printed, or enter the token from the file that it names.";
        if (header == "" || tokens is null)
            return AuthenticateResult.NoResult();
        var timeout = Request.Path.Value is "/metrics" or "/health" or "/alive" ? _monitoringTimeout : _refreshTimeout;
        await tokens.Refresh().WaitAsync(timeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        (var caller, _why) = tokens.Check(token);
        return caller is null ? AuthenticateResult.Fail(_why) : Accept(caller);
    }

    protected override Task HandleChallengeAsync(AuthenticationProperties properties)
    {
        Response.Headers.WWWAuthenticate = IsForBrowsers
            ? $"{Basic} realm=\"Starling: enter a token as the password\", charset=\"UTF-8\""
            : Scheme;
        return rejections.Reject(Context, new(ProblemKind.Unauthenticated, _why));
    }

    protected override Task HandleForbiddenAsync(AuthenticationProperties properties) =>
        rejections.Reject(Context, new(ProblemKind.Forbidden, "The token's role does not allow this."));

    private bool IsForBrowsers => Request.Path.StartsWithSegments(DashboardPath, StringComparison.Ordinal);

    private string? TokenOf(string header) => header.Split(' ', 2, StringSplitOptions.TrimEntries) switch
    {
        [var scheme, var token] when scheme.Equals(Scheme, StringComparison.OrdinalIgnoreCase) => token,
        [var scheme, var pair] when IsForBrowsers && scheme.Equals(Basic, StringComparison.OrdinalIgnoreCase) => PasswordOf(pair),
        _ => null,
    };

    // Basic authentication: Base64 of "user:password". The user name is ignored.
    private static string? PasswordOf(string pair)
    {
        var bytes = new byte[pair.Length];
        if (!Convert.TryFromBase64String(pair, bytes, out var length))
            return null;
        return Encoding.UTF8.GetString(bytes, 0, length).Split(':', 2) is [_, var password] ? password : null;
    }

    private AuthenticateResult Accept(Caller caller)
    {
        Context.Features.Set(caller);
        var role = new Claim(ClaimTypes.Role, $"{caller.Role}".ToLowerInvariant());
        return AuthenticateResult.Success(new(new(new ClaimsIdentity([role], Scheme)), Scheme));
    }
}
