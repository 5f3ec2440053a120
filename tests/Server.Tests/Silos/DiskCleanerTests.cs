using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Starling.Server.Tests.Silos;

/// <summary>A <see cref="TestSilo"/> does not start its cleaner, so it leaves what a crash before the clean-up would.</summary>
[Integration]
public sealed class DiskCleanerTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task CleanUp_FinishesAfterARestart()
    {
        string id;
        await using (var silo = await TestSilo.Start(_folder.Path))
        {
            id = await silo.Begin(Digits.Of("fedspeed"));
            await silo.End(id);

            Assert.Contains(Table.Client, silo.Store.Records.Tables(id));
        }

        Directory.CreateDirectory(_folder[".starling/publishing/left"]);
        Directory.CreateDirectory(_folder[".starling/inputs/deleted"]);
        await using var server = await RunningServer.Start(_folder.Path);

        await Wait.Until(() => !Directory.Exists(_folder[$"experiments/{id}/client"]), "the client states are removed");
        await Wait.Until(() => Directory.GetDirectories(_folder[".starling/inputs"]).Length == 0, "the copies of inputs are removed");
        Assert.False(Directory.Exists(_folder[".starling/publishing/left"]));
    }

    [Fact]
    public async Task ACancelledDeletion_IsLogged_UnlessTheSiloHasStopped()
    {
        await using var silo = await TestSilo.Start(_folder.Path);
        await silo.End(await silo.Begin(Digits.Of("fedspeed")));
        using var log = new Hostile.RejectionLog();
        using var logs = new LoggerFactory([log]);
        var resources = silo.Resources with { Store = new(new CancelledDeletions(silo.Store.Records)) };
        using var cleaner = new DiskCleaner(resources, _folder[".starling/inputs"], logs.CreateLogger<DiskCleaner>());

        await Wait.Until(() => cleaner.Sweep(CancellationToken.None), "a sweep ends");
        await silo.Resources.WriteGate.Close();
        Assert.True(cleaner.Sweep(CancellationToken.None));

        Assert.Equal("The query was cancelled.", Assert.Single(log.Exceptions).Message);
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public async Task AFailedFlush_StopsTheCleanUp_AndIsLoggedUnlessADeletionCausedIt(bool deletes, int warnings)
    {
        await using var silo = await TestSilo.Start(_folder.Path);
        var id = await silo.Begin(Digits.Of("fedspeed"));
        await silo.End(id);
        using var log = new Hostile.RejectionLog();
        using var logs = new LoggerFactory([log]);
        var resources = silo.Resources with { Store = new(new FailingFlush(silo.Store.Records, deletes)) };
        using var cleaner = new DiskCleaner(resources, _folder[".starling/inputs"], logs.CreateLogger<DiskCleaner>());

        await Wait.Until(() => cleaner.Sweep(CancellationToken.None), "a sweep ends");

        Assert.Equal(warnings, log.Exceptions.Count);
        Assert.Contains(Table.Client, silo.Store.Records.Tables(id));
    }

    [Fact]
    public async Task RemovedStates_AreNotTakenForDamage()
    {
        await using var silo = await TestSilo.Start(_folder.Path);
        var id = await silo.Begin(Digits.Of("fedspeed"));
        var status = await silo.End(id);
        await Wait.Until(() => silo.Of<DiskCleaner>().Sweep(CancellationToken.None), "a sweep succeeds");

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => silo.Load(id, NullLogger.Instance));
        await File.WriteAllTextAsync(_folder[$"experiments/{id}/status/0/000000000.row"], "damaged");
        Assert.True(await silo.Grains.GetGrain<IExperimentGrain>(id).Resume());

        Assert.Equal(status, silo.Store.Status(id));
        Assert.Equal(4, silo.Store.RoundsDone(id));
    }

    [Fact]
    public async Task Sweep_FinishesDeletions_AndRemovesLateRecordsAndTombstones()
    {
        await using var silo = await TestSilo.Start(_folder.Path);
        var records = silo.Store.Records;
        await silo.LoadByHand("deleted", Digits.Of("fedavg"));
        await silo.LoadByHand("intact", Digits.Of("fedavg"));
        DeletedRecords.MarkDeleted(records, "deleted");
        records.Write(new("intact", Table.Deletion), []);
        var time = new FakeTimeProvider();
        using var cleaner = new DiskCleaner(silo.Resources with { Time = time }, _folder[".starling/inputs"], NullLogger<DiskCleaner>.Instance);

        await Wait.Until(() => cleaner.Sweep(CancellationToken.None), "a sweep succeeds");
        Assert.Equal([Table.Deletion], records.Tables("deleted"));
        await silo.Grains.GetGrain<IExperimentGrain>("deleted").Touch();
        await silo.Grains.GetGrain<IExperimentGrain>("deleted").Published("hash", "");
        Assert.Equal([Table.Deletion], records.Tables("deleted"));
        records.Write(new("deleted", Table.Client, 1, 1), [1]);
        time.Advance(DiskCleaner.TombstoneLifetime);
        cleaner.Sweep(CancellationToken.None);

        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path, "deleted*", SearchOption.AllDirectories));
        Assert.Equal([Table.Submission, Table.Status], records.Tables("intact"));
    }

    [Fact]
    public async Task OfAConcurrentDeleteAndResume_ExactlyOneSucceeds()
    {
        await using var silo = await TestSilo.Start(_folder.Path);
        for (var attempt = 0; attempt < 10; attempt++)
        {
            var id = $"race-{attempt}";
            await silo.LoadByHand(id, Digits.Of("fedavg", rounds: 100_000));
            var grain = silo.Grains.GetGrain<IExperimentGrain>(id);

            var early = attempt % 2 == 0 ? grain.Resume() : null;
            var results = await Task.WhenAll(grain.Delete(), early ?? grain.Resume());

            Assert.NotEqual(results[0], results[1]);
            Assert.Equal(results[1], silo.Store.Records.HasSubmission(id));
            Assert.Equal(results[1], await grain.Cancel());
        }
    }

    private sealed class FailingFlush(IRecordStore rows, bool deletes) : ForwardingRows(rows)
    {
        public override void Flush(IEnumerable<RecordKey> keys)
        {
            if (deletes)
                DeletedRecords.MarkDeleted(this, keys.First().Experiment);
            throw new IOException("The folder cannot be flushed.");
        }
    }

    private sealed class CancelledDeletions(IRecordStore records) : ForwardingRows(records)
    {
        public override void DeleteAll(string experiment, Table table) => throw new OperationCanceledException("The query was cancelled.");
    }
}
