using System.Net;
using System.Text;
using Xunit;

namespace Starling.Server.Tests.Startup;

[Slow]
public sealed class DashboardTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task TheDashboard_IsForAdministratorsAlone()
    {
        var tokens = new Tokens(_folder.Path, TimeProvider.System);
        var (admin, client) = (tokens.Create(Role.Admin, null, null), tokens.Create(Role.Client, 0, null));
        await using var server = await RunningServer.Start(RunningServer.Options(_folder.Path) with { HasDashboard = true });
        using var http = server.Http();

        foreach (var path in (string[])["/dashboard", "/dashboard/", "/dashboard/index.min.js", "/dashboard/DashboardCounters", "/dashboard/Trace"])
        {
            var refused = await Get(http, path, null);
            Assert.Equal(HttpStatusCode.Unauthorized, refused.StatusCode);
            Assert.Equal("Basic", refused.Headers.WwwAuthenticate.Single().Scheme);
            Assert.Equal(HttpStatusCode.Forbidden, (await Get(http, path, $"Bearer {client}")).StatusCode);
        }

        Assert.Contains("<html", await (await Get(http, "/dashboard/", $"Bearer {admin}")).Content.ReadAsStringAsync());
        Assert.Equal(HttpStatusCode.OK, (await Get(http, "/dashboard/", Basic(admin))).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await Get(http, "/dashboard/", Basic("wrong"))).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await Get(http, "/dashboard/", "Basic %")).StatusCode);
        Assert.Contains("href=\"dashboard/\"", await http.GetStringAsync("/"));
        Assert.Equal(HttpStatusCode.Forbidden, (await Get(http, "/dashboard/Trace", Basic(admin))).StatusCode);
        var counters = await (await Get(http, "/dashboard/DashboardCounters", $"Bearer {admin}")).Content.ReadAsStringAsync();
        Assert.Contains("\"totalActiveHostCount\":", counters);
    }

    [Fact]
    public async Task OtherPaths_TakeNoPasswordOfABrowser()
    {
        var admin = new Tokens(_folder.Path, TimeProvider.System).Create(Role.Admin, null, null);
        await using var server = await RunningServer.Start(RunningServer.Options(_folder.Path) with { HasDashboard = true });
        using var http = server.Http();

        Assert.Equal(HttpStatusCode.Unauthorized, (await Get(http, "/v1/experiments", Basic(admin))).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await Get(http, "/dashboards", Basic(admin))).StatusCode);
    }

    [Fact]
    public async Task WithoutTheOption_ThereIsNoDashboard()
    {
        await using var server = await RunningServer.Start(_folder.Path);
        using var http = server.Http();

        Assert.DoesNotContain("href=\"dashboard/\"", await http.GetStringAsync("/"));
        Assert.Equal(HttpStatusCode.NotFound, (await Get(http, "/dashboard/", null)).StatusCode);
    }

    private static string Basic(string password) => $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"admin:{password}"))}";

    private static Task<HttpResponseMessage> Get(HttpClient http, string path, string? authorization)
    {
        var request = new HttpRequestMessage(HttpMethod.Get, path);
        if (authorization is not null)
            request.Headers.TryAddWithoutValidation("Authorization", authorization);
        return http.SendAsync(request);
    }
}
