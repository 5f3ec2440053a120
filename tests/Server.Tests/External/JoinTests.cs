using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Xunit;

namespace Starling.Server.Tests.External;

[Integration]
public sealed class JoinTests(SharedHost shared) : IClassFixture<SharedHost>, IDisposable
{
    private readonly TempFolder _folder = new();

    // Problems with two levels, algorithms with several models, and those with their own collectives are for simulated clients.
    public static TheoryData<string> Algorithms =>
    [
        .. AlgorithmCatalogue.All.Where(entry => entry is { NeedsSingleUploads: false, IsAsynchronous: false, NeedsLevels: false })
            .Where(entry => !entry.RulesOut(Trait.CommonModel) && entry.ExchangeOf is null)
            .Where(entry => !entry.HidesClients) // Its noise is secret; see SecretNoiseTests.
            .Select(entry => entry.Name),
    ];

    public void Dispose() => _folder.Dispose();

    [Long]
    [Theory(Timeout = 120_000)]
    [ClassData(typeof(CoreAlgorithms))]
    public Task ACoreAlgorithm_GivesTheHashesOfTheSimulator(string algorithm) => AllClientsExternal_GiveTheHashesOfTheSimulator(algorithm);

    [Slow]
    [Theory(Timeout = 120_000)]
    [MemberData(nameof(Algorithms))]
    public Task AllClientsExternal_GiveTheHashesOfTheSimulator(string algorithm) => GiveTheHashesOfTheSimulator(Digits.Of(algorithm));

    [Fact(Timeout = 120_000)]
    public Task InputsThatExternalClientsMove_GiveTheHashesOfTheSimulator() => GiveTheHashesOfTheSimulator(Digits.Of("fedavg").Replace(
        "learning_rate: 0.05", "learning_rate: 0.05, adversarial: { radius: 0.1, steps: 2, random_start: true }", StringComparison.Ordinal));

    [Slow]
    [Theory(Timeout = 120_000)]
    [InlineData("{ kind: uniform, count: 4 }", "{ kind: walk, repulsion: 3 }\ntopology: { kind: ring }")]
    [InlineData("learning_rate: 0.05", "learning_rate: 0.05, optimizer: { kind: sgd, extragradient: { rate: 0.1 } }")]
    [InlineData("{ name: fedavg }", "{ name: fedlesam, variant: scaffold, direction: last_round }")]
    public Task MethodsThatAreSettings_GiveTheHashesOfTheSimulator(string plain, string setting)
    {
        Assert.Contains(plain, Digits.Of("fedavg"), StringComparison.Ordinal);
        return GiveTheHashesOfTheSimulator(Digits.Of("fedavg").Replace(plain, setting, StringComparison.Ordinal));
    }

    [Slow]
    [Theory(Timeout = 120_000)]
    [InlineData("topology: { kind: star, placement: leaves }")]
    [InlineData("topology: { kind: isolated }")]
    public Task ExternalNodesOnAPlacedOrEmptyGraph_GiveTheHashesOfTheSimulator(string topology)
    {
        var yaml = Digits.Of("dfedsam", rounds: 3, "evaluation: { per_node: true }");
        Assert.Contains("topology: { kind: ring }", yaml, StringComparison.Ordinal);
        return GiveTheHashesOfTheSimulator(yaml.Replace("topology: { kind: ring }", topology, StringComparison.Ordinal));
    }

    private async Task GiveTheHashesOfTheSimulator(string yaml)
    {
        var expected = Digits.InProcess(yaml);
        var host = shared.Host;
        var id = await host.Begin(ExternalDigits.Of(yaml));

        var ends = await Task.WhenAll(Join(host, yaml));

        Assert.Equal(ExperimentPhase.Complete, host.Store.Status(id).Phase);
        Assert.Equal(expected.FinalHash, host.Store.Status(id).FinalHash);
        Assert.All(ends, end => Assert.Equal(new(JoinEndReason.Complete, expected.FinalHash), end));
        Compare(host, id, expected.StateHashes, [.. expected.Records.Select(r => (r.BytesUp, r.BytesDown))]);
    }

    [Long]
    [Theory(Timeout = 120_000)]
    [InlineData("fedau")]
    [InlineData("dfedsam")]
    [InlineData("fedavg", ", parts: { personal: 1 }")]
    [InlineData("dpsgd", "", ", optimizer: { kind: momentum, keep_state: true }")]
    public async Task AServerThatRestarts_IsFoundAgain_ToTheSameHashes(string algorithm, string parts = "", string optimizer = "")
    {
        var yaml = Digits.Of(algorithm, rounds: 8).Replace("[16]", "[16]" + parts, StringComparison.Ordinal)
            .Replace("rate: 0.05", "rate: 0.05" + optimizer, StringComparison.Ordinal);
        var expected = Digits.InProcess(yaml);
        var port = FreePort.Next();
        var host = await FederationHost.Start(Folder("server"), port, hold: new(lastRound: 2));
        var id = host.Submit(ExternalDigits.Of(yaml));
        var joined = Join(host, yaml);
        await Wait.Until(() => host.Store.RoundsDone(id) >= 2, "two rounds are done");
        await host.DisposeAsync();

        await using var second = await FederationHost.Start(Folder("server"), port);
        var ends = await Task.WhenAll(joined);

        Assert.All(ends, end => Assert.Equal(new(JoinEndReason.Complete, expected.FinalHash), end));
        Compare(second, id, expected.StateHashes, [.. expected.Records.Select(r => (r.BytesUp, r.BytesDown))]);
    }

    /// <summary>An ingress without a backend answers 404 for a moment, as if the server did not know the method.</summary>
    [Long]
    [Fact(Timeout = 120_000)]
    public async Task AServerBehindAProxyThatAnswers404Meanwhile_IsFoundAgain()
    {
        var yaml = Digits.Of("fedau", rounds: 8);
        var files = ExternalDigits.Export(yaml, Folder("data"));
        var (port, told, asked) = (FreePort.Next(), 0, 0);
        var host = await FederationHost.Start(Folder("server"), port);
        host.Submit(ExternalDigits.Of(yaml));

        // The experiment waits for the last client, which comes when all is well again.
        List<Task<JoinEnd>> joined = [.. files[..^1].Select((path, client) => Join(host, path, client, _ => Interlocked.Increment(ref told)))];
        await Wait.Until(() => Volatile.Read(ref told) >= joined.Count, "all but one have joined");
        await host.DisposeAsync();
        await using (var ingress = await Ingress(port, () => Interlocked.Increment(ref asked)))
            await Wait.Until(() => Volatile.Read(ref asked) >= 2 * joined.Count, "all clients have asked twice");
        await using var second = await FederationHost.Start(Folder("server"), port);
        joined.Add(Join(second, files[^1], files.Length - 1));

        Assert.All(await Task.WhenAll(joined), end => Assert.Equal(new(JoinEndReason.Complete, Digits.InProcess(yaml).FinalHash), end));
    }

    [Fact(Timeout = 120_000)]
    public async Task AProxyThatAnswers404FromTheStart_IsToldAsWhatItIs()
    {
        var port = FreePort.Next();
        await using var ingress = await Ingress(port, () => 0);
        var data = ExternalDigits.Read(ExternalDigits.Export(Digits.Of("fedavg"), Folder("data"))[0]);

        var end = await new Joiner(new(new($"http://127.0.0.1:{port}"), "", 0, data, Folder("states"))).Run(CancellationToken.None);

        Assert.Equal(JoinEndReason.Refused, end.Reason);
        Assert.Contains("the response was 404 Not Found, which a Starling server never sends; it comes from a proxy or from another program", end.Message);
    }

    [Fact(Timeout = 120_000)]
    public async Task WhoComesBeforeTheExperiment_WaitsForIt()
    {
        var yaml = Digits.Of("fedavg");
        await using var host = await FederationHost.Start(Folder("server"));
        var data = ExternalDigits.Export(yaml, Folder("data")).Select(ExternalDigits.Read).ToArray();
        var told = new System.Collections.Concurrent.ConcurrentQueue<string>();
        JoinRequest Request(int client) => new(host.Address, "", client, data[client], Folder("states")) { Report = told.Enqueue };
        var joined = data.Select((_, client) => new Joiner(Request(client)).Run(CancellationToken.None)).ToArray();
        await Wait.Until(() => told.Count == data.Length, "all clients wait");

        host.Submit(ExternalDigits.Of(yaml));

        Assert.All(await Task.WhenAll(joined), end => Assert.Equal(JoinEndReason.Complete, end.Reason));
        Assert.All(told.Take(data.Length), line => Assert.EndsWith(": No experiment is waiting for clients; retrying", line, StringComparison.Ordinal));
        var none = await new Joiner(Request(0) with { Retry = TimeSpan.Zero }).Run(CancellationToken.None);
        Assert.Equal((JoinEndReason.Refused, true), (none.Reason, none.Message.Contains("No experiment is waiting for clients", StringComparison.Ordinal)));
    }

    [Fact]
    public void AClient_LearnsNothingOfAnInternalException()
    {
        Assert.StartsWith("Storage or another silo", FederationService.DescribeLoss(new Orleans.Runtime.SiloUnavailableException("S10.0.0.2")));
        Assert.Equal("The connection was lost.", FederationService.DescribeLoss(new InvalidOperationException("secret")));
    }

    // Which update was there first is history; events.npz has it, and the simulator repeats it with the same samples.
    [Long]
    [Theory(Timeout = 120_000)]
    [InlineData("{ kind: asynchronous, staleness: { kind: polynomial } }", "{ kind: polynomial }")]
    [InlineData("{ kind: buffered, size: 2, concurrency: 4 }", "{ kind: constant, factor: 0.5 }")]
    [InlineData("{ kind: periodic, every: 50ms }", "{ kind: none }")]
    public async Task InRealTime_TheEventsAreTheRecord_ThatTheSimulatorRepeats(string schedule, string staleness)
    {
        var yaml = Digits.Of("scaffold", rounds: 12).Replace("participation: { kind: uniform, count: 4 }\n", "", StringComparison.Ordinal);
        await using var host = await FederationHost.Start(Folder("server"));
        var id = host.Submit(ExternalDigits.Of($"{yaml}\nschedule: {schedule}"));

        await Task.WhenAll(Join(host, yaml));

        Assert.Equal(ExperimentPhase.Complete, host.Store.Status(id).Phase);
        var number = host.Store.RunFiles(id)!.Index().Single(file => file.Item.Name == "events.npz").Index;
        var events = Path.Combine(Folder("events"), "events.npz");
        await File.WriteAllBytesAsync(events, [.. host.Resources.Files.Read(id, Table.RunFile, number).SelectMany(piece => piece)]);
        var repeated = Digits.InProcess($"{yaml}\nschedule: {{ kind: trace, path: {events}, staleness: {staleness} }}");
        Assert.Equal(repeated.FinalHash, host.Store.Status(id).FinalHash);
    }

    private static void Compare(FederationHost host, string id, string[] hashes, (long Up, long Down)[] bytes)
    {
        var commits = Enumerable.Range(1, hashes.Length).Select(round => host.Store.Commit(id, round)!).ToArray();
        Assert.Equal(hashes, commits.Select(commit => commit.Record.StateHash));
        Assert.Equal(bytes, commits.Select(commit => (commit.Record.BytesUp, commit.Record.BytesDown)));
        Assert.All(commits, commit => Assert.Empty(commit.Dropped));
        Assert.All(commits, commit => Assert.False(commit.MixedKernels));
    }

    private static async Task<IAsyncDisposable> Ingress(int port, Func<int> asked)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, port, endpoint => endpoint.Protocols = HttpProtocols.Http2));
        var app = builder.Build();
        app.Run(http =>
        {
            asked();
            http.Response.StatusCode = 404;
            return http.Response.WriteAsync("404 page not found\n");
        });
        await app.StartAsync();
        return app;
    }

    private Task<JoinEnd>[] Join(FederationHost host, string yaml) =>
        [.. ExternalDigits.Export(yaml, Folder("data")).Select((path, client) => Join(host, path, client))];

    private Task<JoinEnd> Join(FederationHost host, string path, int client, Action<string>? report = null)
    {
        var request = new JoinRequest(host.Address, "", client, ExternalDigits.Read(path), Folder("states")) { Retry = TimeSpan.FromSeconds(30) };
        return Task.Run(() => new Joiner(report is null ? request : request with { Report = report }).Run(CancellationToken.None));
    }

    private string Folder(string name) => Directory.CreateDirectory(Path.Combine(_folder.Path, name)).FullName;
}
