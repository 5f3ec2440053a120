using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Xunit;

namespace Starling.Server.Tests.Grains;

/// <summary>Two silos between which a message holds 700 bytes, far less than the models here.</summary>
[Slow]
public sealed class TransferTests : IAsyncLifetime
{
    private const int Piece = 700;
    private readonly TempFolder _folder = new();
    private readonly CallLog _log = new();
    private TestSilo _one = null!;
    private TestSilo _other = null!;

    public async Task InitializeAsync()
    {
        _one = await TestSilo.Start(Path.Combine(_folder.Path, "one"), WithSmallMessages);
        _other = await _one.StartAnother(Path.Combine(_folder.Path, "other"), WithSmallMessages);
        await _one.Meet(_other);
    }

    public async Task DisposeAsync()
    {
        await _other.DisposeAsync();
        await _one.DisposeAsync();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("fedavg", "")]
    [InlineData("econtrol", "")]
    [InlineData("dfedsam", "")]
    [InlineData("fedadam", "compression: { down: { kind: top_k, fraction: 0.1 } }")]
    [InlineData("fedavg", "devices: { kind: constant, per_sample: 1ms }\nschedule: { kind: buffered, size: 2, concurrency: 4 }")]
    public async Task WhatNoMessageHolds_PassesInPieces(string algorithm, string more)
    {
        var yaml = Digits.Of(algorithm, more: more);
        if (more.Contains("schedule", StringComparison.Ordinal))
            yaml = yaml.Replace("participation: { kind: uniform, count: 4 }\n", "", StringComparison.Ordinal);
        var expected = Digits.InProcess(yaml);

        var id = await SubmitToBoth(yaml);
        var status = await _one.End(id);

        Assert.Equal((ExperimentPhase.Complete, expected.FinalHash), (status.Phase, status.FinalHash));
        Assert.Contains(_log.Calls, call => call.Grain is ITransferGrain);
    }

    [Fact]
    public void WhatAMessageHolds_GoesAsItDidBeforeThereWereTransfers()
    {
        byte[] content = [.. Enumerable.Range(0, Piece).Select(value => (byte)value)];

        var (small, large) = (Sent(new(WireBuffer.Of(content))), Sent(new(WireBuffer.Of([.. content, 0]))));

        Assert.Equal(content, small.Buffer.Bytes.ToArray());
        Assert.Null(small.Transfer);
        Assert.Equal((false, Piece + 1), (large.IsHere, large.Length));
        Assert.Throws<InvalidOperationException>(() => large.Buffer);
    }

    [Fact]
    public async Task ContentsThatAreTooLargeTogether_GoEachByItself()
    {
        var (first, second) = (new Payload(WireBuffer.Of(new byte[Piece - 1])), new Payload(WireBuffer.Of([1, 2, 3])));
        Payload.Join([first, null, second]);

        var sent = Sent(second);

        Assert.NotNull(Sent(first).Transfer);
        Assert.NotNull(sent.Transfer);
        await _other.Resources.Transfers.Open(sent);
        Assert.Equal([1, 2, 3], sent.Buffer.Bytes.ToArray());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2 * Piece)]
    [InlineData((2 * Piece) + 3)]
    public async Task ATransfer_ArrivesWhole(int length)
    {
        var content = new byte[length];
        new Random(length).NextBytes(content);
        var payload = new Payload(WireBuffer.Of(content));
        Payload.Join([payload, new(WireBuffer.Of(new byte[Piece]))]);
        var sent = Sent(payload);

        await _other.Resources.Transfers.Open(sent);

        Assert.Equal(content, sent.Buffer.Bytes.ToArray());
        Assert.Equal(content, payload.Buffer.Bytes.ToArray());
        Assert.Equal(["ReadChunk"], _log.Calls.Where(call => call.Grain is ITransferGrain).Select(call => call.Method).Distinct());
    }

    [Fact]
    public async Task ATransferThatWasGivenUp_IsAskedForAgain_AndNoEmptyModel()
    {
        var address = _one.Of<ILocalSiloDetails>().SiloAddress.ToParsableString();

        var failure = await Assert.ThrowsAsync<OrleansException>(() => _other.Grains.GetGrain<ITransferGrain>(address).ReadChunk(-1, 0));

        Assert.Equal(FailureKind.Interrupted, WorkFailure.From(failure).Kind);
    }

    // Through the serializer, as to another silo.
    private Payload Sent(Payload payload)
    {
        var serializer = _one.Of<Serializer>();
        return serializer.Deserialize<Payload>(serializer.SerializeToArray(payload))!;
    }

    // Under a name by which both silos get a part of it.
    private async Task<string> SubmitToBoth(string yaml)
    {
        var experiment = ExperimentFile.Parse(yaml, "test.yaml");
        await _one.Meet(_other);
        var silos = _one.Resources.Cluster.Silos;
        var blocks = Enumerable.Range(0, new Blocks(6).Count).ToArray();
        var id = Enumerable.Range(0, 1000).Select(number => $"{experiment.Name}-{number}")
            .First(id => Array.FindAll(blocks, block => Rendezvous.SiloOf(id, block, silos) == silos[0]).Length == blocks.Length / 2);
        _one.Store.Add(id, TestSubmission.Create(yaml, experiment));
        return id;
    }

    private void WithSmallMessages(ISiloBuilder silo)
    {
        silo.Services.AddSingleton<IIncomingGrainCallFilter>(_log);
        silo.Services.AddSingleton(new ExecutionOptions(UsesClientGrains: false) { UsesNodeGrains = true });
        silo.Services.AddSingleton(provider => ActivatorUtilities.CreateInstance<Transfers>(provider, Piece));
    }
}
