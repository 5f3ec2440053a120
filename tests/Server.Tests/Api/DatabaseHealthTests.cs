using System.Net;
using Xunit;

namespace Starling.Server.Tests.Api;

public sealed class DatabaseHealthTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [PostgresFact]
    public async Task Health_TellsWhetherTheDatabaseAnswers()
    {
        using var postgres = new PostgresServer();
        await using var server = await RunningServer.Start(RunningServer.Options(_folder.Path) with { Database = postgres.NewDatabase() });
        using var http = server.Http();

        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync("/health")).StatusCode);
        postgres.Stop();
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await http.GetAsync("/health")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync("/alive")).StatusCode);
        postgres.Start();
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync("/health")).StatusCode);
    }
}
