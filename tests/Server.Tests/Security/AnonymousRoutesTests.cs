using System.Net;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Starling.Server.Tests.Security;

/// <summary>Calls every route and gRPC method of a running server without a token.</summary>
[Integration]
public sealed partial class AnonymousRoutesTests : IDisposable
{
    // The sign-in form needs these. They are parts of the program, and the same on every server.
    private static readonly string[] _pageFiles = ["/", "/examples.json", "/page.css", "/page.js", "/uPlot.LICENSE.txt"];

    private static readonly string[] _otherOpenRoutes =
    [
        // Docker and load balancers have no token. These say only whether the server works.
        "/alive", "/health", "/grpc.health.v1.Health/Check", "/grpc.health.v1.Health/List", "/grpc.health.v1.Health/Watch",

        // It describes the API, as the manual does.
        "/openapi.json",
    ];

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task AServer_AnswersOnlyTheListedRoutes()
    {
        await using var server = await StarlingServer.StartAsync(
            RunningServer.Options(_folder.Path) with { HasReflection = true, HasDashboard = true });

        var open = await ListOpenRoutes(server.Services, server.HttpUrl, server.GrpcUrl);

        // gRPC answers a method that a service lacks with "unimplemented".
        Assert.Empty(open.Except([.. _pageFiles, .. _otherOpenRoutes, "/grpc.health.v1.Health/x"]));
        Assert.Contains("/grpc.health.v1.Health/Check", open);
    }

    [Fact]
    public async Task ADashboard_AnswersOnlyWithItsOwnFiles()
    {
        await using var page = await PageServer.StartAsync(_folder.Path, 0);

        Assert.Equal(_pageFiles, await ListOpenRoutes(page.Services, page.Url, page.Url));
    }

    private static async Task<string[]> ListOpenRoutes(IServiceProvider services, Uri httpUrl, Uri grpcUrl)
    {
        var endpoints = services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>().ToArray();
        Assert.Contains(endpoints, endpoint => endpoint.RoutePattern.RawText == "/v1/experiments/newest");
        using var http = new HttpClient();
        List<string> open = [];
        foreach (var endpoint in endpoints)
        {
            var path = $"/{Parameter().Replace(endpoint.RoutePattern.RawText!, "x").TrimStart('/')}";
            var isGrpc = endpoint.DisplayName!.StartsWith("gRPC", StringComparison.Ordinal);
            foreach (var method in endpoint.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods ?? [isGrpc ? "POST" : "GET"])
            {
                using var request = CreateRequest(method, new(isGrpc ? grpcUrl : httpUrl, path), isGrpc);
                using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
                var isRefused = isGrpc
                    ? response.Headers.TryGetValues("grpc-status", out var status) && status.Single() == "16"
                    : response.StatusCode == HttpStatusCode.Unauthorized;
                if (!isRefused)
                    open.Add(path);
            }
        }

        return [.. open.Order(StringComparer.Ordinal)];
    }

    private static HttpRequestMessage CreateRequest(string method, Uri address, bool isGrpc) => new(new(method), address)
    {
        Version = isGrpc ? HttpVersion.Version20 : HttpVersion.Version11,
        VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        Content = new ByteArrayContent(new byte[isGrpc ? 5 : 0]) { Headers = { ContentType = new(isGrpc ? "application/grpc" : "application/json") } },
    };

    [GeneratedRegex(@"\{[^}]*\}")]
    private static partial Regex Parameter();
}
