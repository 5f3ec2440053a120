using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace Starling.Server.Security;

/// <summary>Names of the authorization policies. An endpoint without one is for administrators.</summary>
internal static class Policies
{
    /// <summary>Administrators.</summary>
    public const string Admin = "admin";

    /// <summary>Clients and administrators.</summary>
    public const string Client = "client";

    /// <summary>Every caller with a valid token.</summary>
    public const string AnyToken = "any token";

    internal static void Add(IServiceCollection services)
    {
        // AddAuthentication would also create a cookie key and write it to the home directory.
        services.AddAuthenticationCore(schemes =>
        {
            schemes.DefaultScheme = BearerHandler.Scheme;
            schemes.AddScheme<BearerHandler>(BearerHandler.Scheme, null);
        });
        services.AddSingleton<OwnerToken>();
        services.AddOptions<SocketTransportOptions>().Configure<OwnerToken>((sockets, owner) => owner.Announce(sockets));
        services.AddWebEncoders().AddTransient<BearerHandler>();
        services.AddAuthorizationBuilder()
            .AddPolicy(Admin, policy => policy.RequireRole(Admin))
            .AddPolicy(Client, policy => policy.RequireRole(Admin, Client))
            .AddPolicy(AnyToken, policy => policy.RequireAuthenticatedUser())
            .SetFallbackPolicy(new AuthorizationPolicyBuilder().RequireRole(Admin).Build());
    }
}
