using System.Net;
using Microsoft.Extensions.Time.Testing;
using Npgsql;
using Starling.Protos.V1;
using Xunit;

namespace Starling.Server.Tests.Security;

public sealed class TokenNameTests : IDisposable
{
    private const string Name = "Zoë <b>O'Neil";
    private readonly TempFolder _folder = new();

    private Tokens Tokens => new(_folder.Path, TimeProvider.System);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(" ", 1)]
    [InlineData("a\nb", 1)]
    [InlineData("a\u202Eb", 1)]
    [InlineData("a", 65)]
    public void AnInvalidName_CreatesNoToken(string part, int count)
    {
        Assert.Throws<InputException>(() => Tokens.Create(Role.Admin, null, null, string.Concat(Enumerable.Repeat(part, count))));
        Assert.Empty(Tokens.All());
    }

    [Fact]
    [Integration]
    public async Task TheName_IsTheSubmitter_AndOnlyAdministratorsDelete()
    {
        var token = Tokens.Create(Role.Admin, null, null, Name);
        await using var server = await RunningServer.Start(_folder.Path);
        using var http = server.Http();
        http.DefaultRequestHeaders.Authorization = new("Bearer", token);

        await http.PostAsJsonAsync("/v1/experiments", new { experiment = Digits.Of("fedavg") });
        using var call = server.Experiments.Submit(RunningServer.Call(token));
        await call.RequestStream.WriteAsync(new() { Header = new() { Experiment = Digits.Of("fedavg") } });
        await call.RequestStream.CompleteAsync();
        var id = (await call).Id;

        var list = await server.Experiments.ListAsync(new ListRequest(), RunningServer.Call(token));
        Assert.Equal([Name, Name], list.Experiments.Select(experiment => experiment.Submitter));
        http.DefaultRequestHeaders.Authorization = new("Bearer", Tokens.Create(Role.Client, 0, null));
        Assert.Equal(HttpStatusCode.Forbidden, (await http.PostAsJsonAsync($"/v1/experiments/{id}/delete", new { })).StatusCode);
    }

    [BrowserFact]
    public async Task TheDashboard_ShowsTheSubmitterAsText()
    {
        var store = new ExperimentStore(new FileRecordStore(_folder["experiments"]));
        store.Add("named", new(Digits.Of("fedavg"), "named", 4, DateTimeOffset.UnixEpoch, []) { Submitter = Name });
        await using var server = await RunningServer.Start(_folder.Path);
        await using var browser = await Browser.OpenAsync(server.Server.HttpUrl);

        await browser.WaitAsync($"document.querySelector('#runs small')?.textContent.includes(\"by {Name}\")");
    }

    [PostgresFact]
    public async Task ConcurrentRequestsToAnIdleSilo_AllSeeANewToken()
    {
        var database = SharedPostgres.NewDatabase();
        DatabaseStart.Prepare(database);
        var time = new FakeTimeProvider();
        var idle = new Tokens(new TokenTable(database, time), time);
        var token = new Tokens(new TokenTable(database, time), time).Create(Role.Admin, null, null, Name);
        time.Advance(TimeSpan.FromHours(1));

        await Task.WhenAny(idle.Refresh(), idle.Refresh());

        Assert.Equal(Name, idle.Check(token).Caller?.Name);
    }

    [PostgresFact]
    public void ATableOfAnEarlierVersion_WorksUnchanged_AndStoresNamesOnceMigrated()
    {
        var database = SharedPostgres.NewDatabase();
        using var source = NpgsqlDataSource.Create(database);
        using var create = source.CreateCommand(PostgresSchema.Scripts.First(script => script.Contains("starling_token", StringComparison.Ordinal)));
        create.ExecuteNonQuery();
        var tokens = new Tokens(new TokenTable(database, TimeProvider.System), TimeProvider.System);
        var unnamed = tokens.Create(Role.Admin, null, null);
        Assert.Throws<InputException>(() => tokens.Create(Role.Admin, null, null, Name));

        PostgresSchema.Migrate(source);

        Assert.Equal(Name, tokens.Check(tokens.Create(Role.Admin, null, null, Name)).Caller!.Name);
        Assert.Null(tokens.Check(unnamed).Caller!.Name);
    }
}
