using System.Collections.Concurrent;
using Grpc.Core;
using Starling.Joining.Privacy;
using Starling.Protos.V1;
using Xunit;

namespace Starling.Server.Tests.External.Privacy;

/// <summary>A private site against a server that the test controls. The budget allows nine updates with the usual noise.</summary>
[Slow]
public sealed class PrivateSiteTests : IAsyncLifetime
{
    private const string Rule = "privacy: { epsilon: 8, delta: 0.00001, samples: 200 }";
    private const string Table = "x,label\n1,2\n3,1\n";

    private readonly TempFolder _folder = new();
    private readonly ConcurrentQueue<string> _printed = [];
    private ScriptedServer _server = null!;
    private int _files;

    private string Ledger => _folder[PrivacyRule.DefaultLedger];

    private bool IsCharged => !File.ReadAllText(Ledger).Contains("divergence 1E-300");

    public async Task InitializeAsync() => _server = await ScriptedServer.Start();

    public async Task DisposeAsync()
    {
        await _server.DisposeAsync();
        _folder.Dispose();
    }

    [Fact(Timeout = 120_000)]
    public async Task RepeatedRounds_LessNoise_AndTwoExperimentsAtOnce_ShareOneBudget()
    {
        var first = await Join("first", CreateRequest());
        var second = await Join("second", CreateRequest(), "local.privacy.noise_multiplier=1");
        var reply = (await Order(first, model: 1)).Reply;
        var charged = File.ReadAllText(Ledger);
        Assert.Equal(reply, (await Order(first, model: 1)).Reply);
        Assert.Equal(charged, File.ReadAllText(Ledger));
        Assert.NotNull((await Order(second, model: 1)).Reply);
        await Order(first, model: 2);
        Assert.NotEqual(reply.Message, (await Order(first, model: 1)).Reply.Message);

        var further = await Task.WhenAll(CountUpdates(first), CountUpdates(second));

        // Half the noise costs four times as much: 3 + 4 + 2 = 9.
        Assert.Equal([2, 0], further);
        var third = await Join("third", CreateRequest());
        Assert.Equal("epsilon", third.Answer.Declined.Key);
        await ExpectRefusal(third, "the budget is 8");
    }

    [Long]
    [Theory(Timeout = 120_000)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task AKilledSite_SendsTheSameReplyAgain_AndIsChargedOnce(bool hasRule)
    {
        using var processes = new StarlingProcesses();
        var request = CreateRequest();
        string[] rule = hasRule ? ["--allow", request.AllowFile!] : [];
        string[] join = ["join", "--server", $"{_server.Address}", "--client-id", "0", "--data", request.DataFile!, "--state", _folder["state"]];
        List<(Blob Update, string Ledger)> lives = [];

        for (var life = 0; life < 2; life++)
        {
            var process = processes.Start([.. join, .. rule]).Process;
            var site = await Admit("one", new TaskCompletionSource<JoinEnd>().Task, []);
            lives.Add(((await Order(site, model: 1)).Reply.Message, File.ReadAllText(Ledger)));
            process.Kill();
            await process.WaitForExitAsync();
        }

        Assert.Equal(lives[0], lives[1]);
        Assert.Equal(hasRule, IsCharged);
    }

    [Long]
    [Theory(Timeout = 120_000)]
    [InlineData(1, "0.50000")]
    [InlineData(2, "1.00000")]
    public async Task AReplacedOrder_IsFinishedFirst_AndOnlyAnotherModelIsChargedAgain(float model, string divergence)
    {
        var table = Table + string.Concat(Enumerable.Repeat("1,2\n", 498));
        var site = await Join("one", CreateRequest(table), "local.steps=2500", "local.privacy.noise_multiplier=100");
        var first = BitConverter.GetBytes(1f);
        var second = BitConverter.GetBytes(model);
        await site.Stream.Order(number: 1, round: 1, state: 0, ScriptedStream.BlobOf(first));
        await site.Stream.Next();
        await site.Stream.Chunk(ScriptedStream.BlobOf(first), first, 0, first.Length);
        await Wait.Until(() => IsCharged, "the update is charged");

        await site.Stream.Send(new() { Excluded = new() { Order = 1, Reason = "late" } });
        await site.Stream.Order(number: 2, round: 1, state: 0, ScriptedStream.BlobOf(second));
        var answer = await site.Stream.Next();
        if (answer.Reply?.Order == 1)
            answer = await site.Stream.Next();

        // The site does not even download the next model before it has stored the first update.
        Assert.True(File.Exists(_folder["state/one-0/1-0-local.step"]));
        if (answer.Want is not null)
        {
            await site.Stream.Chunk(ScriptedStream.BlobOf(second), second, 0, second.Length);
            answer = await site.Stream.Next();
        }

        Assert.Equal(2u, answer.Reply!.Order);
        Assert.Contains($"divergence {divergence}", File.ReadAllText(Ledger));
        Assert.Contains(_printed, line => line.EndsWith("500 rows, and the privacy rule has samples: 200", StringComparison.Ordinal));
        Assert.Contains(_printed, line => line.Contains("scales each step by 2.5;"));
        await Finish(site);
    }

    [Theory(Timeout = 120_000)]
    [InlineData(null, "it is damaged")]
    [InlineData("../privacy-ledger.tmp", "it cannot be used")]
    [InlineData("one-0/1-0-local.step.tmp", "an update cannot be stored")]
    public async Task ADamagedLedgerOrAFailedWrite_SendsNoUpdate_AndEndsTheParticipation(string? blocked, string expected)
    {
        var site = await Join("one", CreateRequest());
        if (blocked is null)
            await File.WriteAllTextAsync(Ledger, "");
        else
            Directory.CreateDirectory(Path.Combine(_folder.Path, "state", blocked));

        Assert.NotNull((await Order(site, model: 1)).Failure);
        await ExpectRefusal(site, expected);
    }

    [Fact(Timeout = 120_000)]
    public async Task NeighbouringTables_GiveTheSameMessages_ApartFromTheUpdate()
    {
        HashSet<string> transcripts = [];
        foreach (var (index, table) in new[] { Table, $"{Table}3e38,1\n", $"{Table}\"oops,\n", "x,label\nno,1\n" }.Index())
        {
            var site = await Join($"table-{index}", CreateRequest(table), "local.batch_size=150");
            var reply = (await Order(site, model: 10)).Reply;
            reply.Message.Sha256 = Google.Protobuf.ByteString.Empty;
            transcripts.Add($"{site.Answer}{reply}");
            Assert.Equal((200u, 0, 0d), (site.Answer.Ready.Samples, site.Answer.Ready.TrainHash.Length, reply.ComputeSeconds));
            await Finish(site);
        }

        Assert.Contains("; secret noise", Assert.Single(transcripts));
        Assert.Contains(_printed, line => line.Contains("1 of 3 rows"));
    }

    [Fact(Timeout = 120_000)]
    public async Task AReplyFromAJoinWithoutTheRule_IsNotSentAgain()
    {
        var plain = await Join("one", CreateRequest() with { AllowFile = null });
        var unprotected = (await Order(plain, model: 1)).Reply;
        await Finish(plain);

        var site = await Join("one", CreateRequest());

        Assert.NotEqual(unprotected.Message, (await Order(site, model: 1)).Reply.Message);
        await Finish(site);
    }

    [Theory(Timeout = 120_000)]
    [InlineData("epsilon", "rounds=10")]
    [InlineData("local.privacy", "local.privacy=null")]
    [InlineData("local.privacy.noise_multiplier", "local.privacy.noise_multiplier=0")]
    [InlineData("local.privacy.clip", "local.privacy.clip=1e-30")]
    [InlineData("local.privacy.sampling", "local.privacy.sampling=shuffled", "local.privacy.accounting=none")]
    [InlineData("local.steps", "local.steps=null", "local.epochs=2000000000", "local.batch_size=1")]
    [InlineData("local.optimizer", "local.optimizer={kind: adam, keep_state: false}")]
    [InlineData("algorithm.name", "algorithm={name: fedau}", "local.privacy=null")]
    [InlineData("compression.up.kind", "compression.up.kind=sign")]
    [InlineData("statistics", "data.external_clients=2", "data.normalise=true", "local.privacy=null")]
    public async Task WhatIsNotListed_IsDeclined(string key, params string[] settings)
    {
        var site = await Join("one", CreateRequest(), settings);

        Assert.Equal(key, site.Answer.Declined.Key);
        await ExpectRefusal(site, key);
        Assert.False(IsCharged);
    }

    [Fact(Timeout = 120_000)]
    public async Task OptionsThatDefeatTheRule_AreRejectedBeforeConnecting()
    {
        var request = CreateRequest();
        (JoinRequest Request, string Expected)[] cases =
        [
            (request with { SharesErrors = true }, "--share-errors"), (request with { TestDataFile = Write(Table) }, "--test-data"),
            (request with { DataFile = null }, "--data"), (request with { Device = "cuda" }, "GPU"),
            (request with { AllowFile = Write(Rule.Replace("8", "nan")) }, ":1: privacy: epsilon"),
            (request with { AllowFile = Write(Rule.Replace("0.00001", "0.01")) }, "less than 1/samples"),
            (request with { AllowFile = Write("privacy: true") }, "three keys"),
        ];

        foreach (var (wrong, expected) in cases)
            Assert.Contains(expected, (await Assert.ThrowsAsync<InputException>(() => SiteFixture.Join(wrong))).Message);
    }

    [Fact]
    public void APlan_NeedsNoSizesOfSites()
    {
        Assert.Contains("standard deviation 0.25 per parameter", Plan("local.batch_size=8"));
        Assert.Contains(
            "(privacy, epsilon ",
            Plan("local.privacy=null", "algorithm={name: dp_fedavg, clip: 1, noise_multiplier: 1, delta: 0.00001}"));
        var failure = Assert.Throws<InputException>(() => Plan("local.privacy={kind: dp_sgd, clip: 1, target_epsilon: 2, delta: 0.00001}"));
        Assert.Contains("set noise_multiplier", failure.Message);

        static string Plan(params string[] settings)
        {
            var setup = ExperimentSetup.Load(ExperimentFile.Parse(PrivateExperiment.Yaml, "private.yaml", settings));
            return string.Join('\n', Runs.Planning.PlanRows.Create(setup, Runs.Planning.RunPlan.Of(setup)));
        }
    }

    // Always round 1, as after a rollback.
    private static async Task<ClientMessage> Order(Joined site, float model)
    {
        var bytes = BitConverter.GetBytes(model);
        await site.Stream.Order(number: 1, round: 1, state: 0, ScriptedStream.BlobOf(bytes));
        return await Serve(site.Stream, bytes);
    }

    private static async Task<ClientMessage> Serve(ScriptedStream stream, byte[] content)
    {
        var message = await stream.Next();
        if (message.Want is { Offset: 0 })
            await stream.Chunk(ScriptedStream.BlobOf(content), content, 0, content.Length);
        return message.Want is null ? message : await stream.Next();
    }

    private static async Task<int> CountUpdates(Joined site)
    {
        var updates = 0;
        while (updates < 20 && (await Order(site, model: 10 + updates)).Reply is not null)
            updates++;
        await site.Stream.Send(new() { Heartbeat = new() });
        await Assert.ThrowsAsync<PrivacyRefusal>(() => site.End);
        site.Stream.End(StatusCode.OK);
        return updates;
    }

    private static async Task ExpectRefusal(Joined site, string expected)
    {
        site.Stream.End(StatusCode.FailedPrecondition);
        Assert.Contains(expected, (await Assert.ThrowsAsync<PrivacyRefusal>(() => site.End)).Message);
    }

    private static async Task Finish(Joined site)
    {
        await site.Stream.Send(new() { Finished = new() { State = "cancelled" } });
        site.Stream.End(StatusCode.OK);
        await site.End;
    }

    private Task<Joined> Join(string id, JoinRequest request, params string[] settings) => Admit(id, SiteFixture.Join(request), settings);

    private async Task<Joined> Admit(string id, Task<JoinEnd> end, string[] settings)
    {
        var stream = await _server.Next();
        await stream.Next();
        var welcome = new Welcome
        {
            Experiment = id,
            Configuration = PrivateExperiment.Load(settings).Text,
            Initial = ScriptedStream.BlobOf(new byte[4]),
            Columns = { "x" },
            HeartbeatSeconds = 60,
            SupportsDeclining = true,
        };
        await stream.Send(new() { Welcome = welcome });
        return new(stream, await Serve(stream, new byte[4]), end);
    }

    [Fact(Timeout = 120_000)]
    public async Task TheEncodingAndTheScale_AreJudgedBeforeTheSiteConnects()
    {
        var request = CreateRequest("x,other,label\n1,500,2\n3,700,1\n");
        Assert.Equal("data.normalise", (await Join("raw", request)).Answer.Declined.Key);
        Assert.NotNull((await Join("written", request, "data.normalise=false")).Answer.Ready);

        await File.WriteAllBytesAsync(request.DataFile!, System.Text.Encoding.Latin1.GetBytes("x,note,label\n1,é,2\n"));
        Assert.Contains("this is not UTF-8", Assert.Throws<InputException>(() => SiteConsent.ReadPolicy(request)).Message);
    }

    private JoinRequest CreateRequest(string table = Table)
    {
        new PrivacyLedger(new(8, 1e-5, 200, Ledger)).TryCreate();
        return new(_server.Address, "", 0, Dataset.Empty(new(1, 0, null)), _folder["state"])
        {
            DataFile = Write(table),
            AllowFile = Write(Rule),
            Report = _printed.Enqueue,
        };
    }

    private string Write(string text)
    {
        var path = Path.Combine(_folder.Path, $"{_files++}.csv");
        File.WriteAllText(path, text);
        return path;
    }

    private sealed record Joined(ScriptedStream Stream, ClientMessage Answer, Task<JoinEnd> End);
}
