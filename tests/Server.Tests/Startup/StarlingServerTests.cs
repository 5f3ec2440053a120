using Grpc.Core;
using Starling.Protos.V1;
using Xunit;

namespace Starling.Server.Tests.Startup;

[Slow]
public sealed class StarlingServerTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task ASecondServerOnADataDirectory_IsRefused()
    {
        await using (await RunningServer.Start(_folder.Path))
        {
            var refused = await Assert.ThrowsAsync<InputException>(() => RunningServer.Start(_folder.Path));
            Assert.StartsWith($"{_folder.Path}: this data directory is in use by another server", refused.Message);
        }

        await using var after = await RunningServer.Start(_folder.Path);
        Assert.Empty((await after.Experiments.ListAsync(new ListRequest(), RunningServer.Call())).Experiments);
    }

    [Fact]
    public async Task Servers_MayShareAListOfTokens()
    {
        var shared = Path.Combine(_folder.Path, "tokens");
        var token = new Tokens(shared, TimeProvider.System).Create(Role.Admin, null, null);
        foreach (var name in (string[])["first", "second"])
        {
            await using var server = await RunningServer.Start(RunningServer.Options(Path.Combine(_folder.Path, name)) with { TokenFolder = shared });
            Assert.Empty((await server.Experiments.ListAsync(new ListRequest(), RunningServer.Call(token))).Experiments);
            var refused = await Assert.ThrowsAsync<RpcException>(() => server.Experiments.ListAsync(new ListRequest(), RunningServer.Call()).ResponseAsync);
            Assert.Equal(StatusCode.Unauthenticated, refused.StatusCode);
        }
    }

    [PostgresFact]
    public async Task ServersOnADatabase_ShareItsTokens()
    {
        var database = SharedPostgres.NewDatabase();
        ServerOptions[] options =
            [.. ((string[])["first", "second"]).Select(name => RunningServer.Options(Path.Combine(_folder.Path, name)) with { Database = database })];
        var token = options[0].Tokens(TimeProvider.System).Create(Role.Admin, null, null);
        await using var first = await RunningServer.Start(options[0]);
        await using var second = await RunningServer.Start(options[1]);

        Assert.Equal([StatusCode.OK, StatusCode.OK], [await List(first, token), await List(second, token)]);
        Assert.Equal([StatusCode.Unauthenticated, StatusCode.Unauthenticated], [await List(first, null), await List(second, null)]);
        options[0].Tokens(TimeProvider.System).Revoke(token.Split('.')[0]);
        await Wait.Pause(1100);
        Assert.Equal([StatusCode.Unauthenticated, StatusCode.Unauthenticated], [await List(first, token), await List(second, token)]);
    }

    [Fact]
    public async Task APortThatIsTaken_IsNamed()
    {
        await using var first = await RunningServer.Start(Path.Combine(_folder.Path, "first"));
        var options = RunningServer.Options(Path.Combine(_folder.Path, "second")) with { GrpcUrl = first.Server.GrpcUrl };

        var refused = await Assert.ThrowsAsync<StarlingException>(() => RunningServer.Start(options));

        Assert.StartsWith($"--urls: Failed to bind to address {options.GrpcUrl.GetLeftPart(UriPartial.Authority)}: address already in use.", refused.Message);
    }

    // 192.0.2.0/24 is kept for documentation: no machine has it.
    [Fact]
    public async Task AnAddressOfAnotherMachine_IsNamed()
    {
        var options = RunningServer.Options(Path.Combine(_folder.Path, "data")) with { GrpcUrl = new("http://192.0.2.1:5080"), IsInsecure = true };

        var refused = await Assert.ThrowsAsync<StarlingException>(() => RunningServer.Start(options));

        Assert.Matches("^--urls: cannot listen on http://192.0.2.1:5080/ or .*: .*\\. Use an address of this machine", refused.Message);
    }

    [Fact]
    public void AFailureThatNobodyForesaw_IsToldInOneLine()
    {
        var told = StarlingServer.Describe(new AggregateException(new InvalidOperationException("first\nsecond.")), RunningServer.Options("data"));

        Assert.Equal("The server could not start: InvalidOperationException: first second. `--log-level debug` shows where it failed.", told.Message);
    }

    [Fact]
    public async Task AServerThatIsStopped_GoesOnToTheHashOfTheSimulator()
    {
        var yaml = Digits.Of("fedau", rounds: 40);
        string id;
        uint before;
        await using (var server = await RunningServer.Start(_folder.Path, new CommitHold(3)))
        {
            id = (await server.Submit(yaml)).Id;
            before = (await server.Reach(id, 3)).RoundsDone;
        }

        await using var again = await RunningServer.Start(_folder.Path);
        var end = await again.End(id);

        Assert.Equal(3u, before);
        Assert.Equal((State.Complete, Digits.InProcess(yaml).FinalHash), (end.State, end.FinalHash));
    }

    [Fact]
    public async Task WhoeverWatches_IsToldThatTheServerStops()
    {
        var server = await RunningServer.Start(_folder.Path);
        var id = (await server.Submit(Digits.Of("fedavg", rounds: 100_000))).Id;
        using var call = server.Experiments.Watch(new WatchRequest { Id = id }, RunningServer.Call());
        await call.ResponseStream.MoveNext(CancellationToken.None);

        var stop = server.Server.DisposeAsync();
        var end = await Assert.ThrowsAsync<Grpc.Core.RpcException>(async () =>
        {
            while (await call.ResponseStream.MoveNext(CancellationToken.None))
            {
            }
        });
        await stop;

        Assert.Equal(Grpc.Core.StatusCode.Unavailable, end.StatusCode);
        Assert.Contains("the experiment will resume after a restart", end.Status.Detail);
    }

    private static async Task<StatusCode> List(RunningServer server, string? token)
    {
        try
        {
            await server.Experiments.ListAsync(new ListRequest(), RunningServer.Call(token));
            return StatusCode.OK;
        }
        catch (RpcException e)
        {
            return e.StatusCode;
        }
    }
}
