using System.Net;
using System.Text.RegularExpressions;
using Grpc.AspNetCore.Server;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Starling.Server.Tests.Security;

/// <summary>Calls every HTTP and gRPC endpoint in every role, and compares who is admitted with endpoint-roles.txt.</summary>
[Integration]
public sealed partial class EndpointRolesTests
{
    private const string Table = "tests/Server.Tests/Security/endpoint-roles.txt";
    private const string Grpc = "gRPC";

    [Slow]
    [Fact(Timeout = 120_000)]
    public async Task EveryEndpoint_AdmitsExactlyTheRolesInTheTable()
    {
        using var folder = new TempFolder();
        var options = RunningServer.Options(folder.Path) with { HasReflection = true, HasDashboard = true };
        var tokens = options.Tokens(TimeProvider.System);
        List<(string Name, string? Token)> callers = [("anonymous", null)];
        foreach (var role in Enum.GetValues<Role>())
            callers.Add(($"{role}".ToLowerInvariant(), tokens.Create(role, role == Role.Client ? 0 : null, null)));
        await using var server = await RunningServer.Start(options);
        using var http = server.Http();

        List<string> actual = [];
        foreach (var (method, route) in ListEndpoints(server.Server))
        {
            List<string> admitted = [];
            foreach (var (name, token) in callers)
            {
                using var request = CreateRequest(server.Server, method, route, token);
                using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
                if (!IsDenied(response))
                    admitted.Add(name);
            }

            actual.Add($"{method} {route} {string.Join(' ', admitted)}".TrimEnd());
        }

        var expected = ReadTable();
        string[] differences = [.. expected.Except(actual).Select(row => $"- {row}"), .. actual.Except(expected).Select(row => $"+ {row}")];
        Assert.True(differences is [], $"The server (+) differs from {Table} (-):\n{string.Join('\n', differences)}");
    }

    private static string[] ReadTable() =>
    [
        .. from line in File.ReadLines(SourceTree.Path(Table))
           where line is [not '#', ..]
           select string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries)),
    ];

    private static IEnumerable<(string Method, string Route)> ListEndpoints(StarlingServer server) =>
        from RouteEndpoint endpoint in server.Services.GetRequiredService<EndpointDataSource>().Endpoints
        from method in ListMethods(endpoint)
        select (method, endpoint.RoutePattern.RawText!);

    private static IReadOnlyList<string> ListMethods(RouteEndpoint endpoint)
    {
        var isGrpcFallback = endpoint.RoutePattern.GetParameter("unimplementedMethod") is not null;
        if (isGrpcFallback || endpoint.Metadata.GetMetadata<GrpcMethodMetadata>() is not null)
            return [Grpc];
        return endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? ["GET"];
    }

    private static HttpRequestMessage CreateRequest(StarlingServer server, string method, string route, string? token)
    {
        var path = RouteParameter().Replace(route, "unknown");
        var request = method == Grpc ? CreateGrpcRequest(new(server.GrpcUrl, path)) : new(new HttpMethod(method), path);
        if (method == "POST")
            request.Content = new StringContent("{}", null, "application/json");
        if (token is not null)
            request.Headers.Authorization = new("Bearer", token);
        return request;
    }

    // Five zero bytes are the frame of an empty message.
    private static HttpRequestMessage CreateGrpcRequest(Uri url) => new(HttpMethod.Post, url)
    {
        Version = HttpVersion.Version20,
        VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        Content = new ByteArrayContent(new byte[5]) { Headers = { ContentType = new("application/grpc") } },
    };

    // The gRPC codes are PERMISSION_DENIED and UNAUTHENTICATED.
    private static bool IsDenied(HttpResponseMessage response) =>
        response.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden
        || (response.Headers.TryGetValues("grpc-status", out var codes) && codes.Single() is "7" or "16");

    [GeneratedRegex("{[^}]*}")]
    private static partial Regex RouteParameter();
}
