using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Starling.Server.Tests.Storage;

public sealed class WriteGateTests : IDisposable
{
    private static readonly TimeSpan _timeout = TimeSpan.FromMinutes(1);

    private readonly TempFolder _folder = new();
    private readonly FakeTimeProvider _time = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Close_WaitsForAllWritesInProgress()
    {
        var gate = new WriteGate(_time);
        var first = gate.Enter();
        var second = gate.Enter();

        var closing = gate.Close();
        first.Dispose();
        await Wait.Pause(50);
        Assert.False(closing.IsCompleted);
        second.Dispose();

        await closing.WaitAsync(_timeout);
    }

    [Fact]
    public async Task Close_StopsWaitingForAWriteThatHangs()
    {
        var gate = new WriteGate(_time);
        using var hanging = gate.Enter();

        var closing = gate.Close();
        _time.Advance(TimeSpan.FromSeconds(5));

        await closing.WaitAsync(_timeout);
        Assert.True(IsClosed(gate));
    }

    [Fact]
    public async Task AFileStore_OnlyReadsAfterTheGateIsClosed()
    {
        var gate = new WriteGate(_time);
        var records = new FileRecordStore(_folder["experiments"], gate: gate);
        var stored = new RecordKey("run", Table.Commit, Round: 1);
        var next = stored with { Round = 2 };
        var state = new RecordKey("run", Table.Server);
        records.Write(stored, [7]);
        var before = ListEntries();

        await gate.Close();

        Assert.Throws<OperationCanceledException>(() => records.Add(next, [1]));
        Assert.Throws<OperationCanceledException>(() => records.Add(next, [[1]], state, [2]));
        Assert.Throws<OperationCanceledException>(() => records.Add(next, [[1], [2]], state, [3]));
        Assert.Throws<OperationCanceledException>(() => records.Write(stored, [1]));
        Assert.Throws<OperationCanceledException>(() => records.Delete(stored));
        Assert.Throws<OperationCanceledException>(() => records.DeleteAll("run", Table.Commit));
        Assert.Equal(before, ListEntries());
        Assert.Equal([7], records.Read(stored)!.Bytes.ToArray());
    }

    [Fact]
    [Integration]
    public async Task ACleanUpThatOutlivesItsServer_ChangesNoFile()
    {
        using var hold = new TableHold(Table.Client);
        await using (var server = await Start(hold))
        {
            await server.Submit(Digits.Of("fedspeed"));
            await hold.Reached.WaitAsync(_timeout);
        }

        // Each deletion of a table refills this file, so a late one would create it again.
        File.Delete(_folder[".starling/disk-reserve"]);
        var before = ListEntries();
        hold.Release();
        await hold.Passed.WaitAsync(_timeout);

        Assert.Equal(before, ListEntries());
    }

    [Fact]
    [Integration]
    public async Task AServerThatStopsWhilePublishing_LeavesNoFolder_AndTheNextOnePublishesTheRun()
    {
        var yaml = Digits.Of("fedavg");
        using var hold = new TableHold(Table.RunFile);
        var server = await Start(hold);
        var gate = server.Server.Services.GetRequiredService<WriteGate>();
        var id = (await server.Submit(yaml)).Id;
        await hold.Reached.WaitAsync(_timeout);

        var stopping = server.DisposeAsync().AsTask();
        await Wait.Until(() => IsClosed(gate), "the server closes its gate");
        await Task.WhenAny(stopping, Wait.Pause(500));
        Assert.False(stopping.IsCompleted);
        hold.Release();
        await stopping.WaitAsync(_timeout);

        Assert.Empty(Directory.GetFileSystemEntries(_folder[".starling/publishing"]));
        await using var next = await RunningServer.Start(_folder.Path);
        Assert.Equal(Digits.InProcess(yaml).FinalHash, (await next.End(id)).FinalHash);
    }

    private static bool IsClosed(WriteGate gate) => Record.Exception(() => gate.Enter().Dispose()) is OperationCanceledException;

    private string[] ListEntries() =>
        [.. Directory.GetFileSystemEntries(_folder.Path, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)];

    // The gate's clock stands still, so that a slow machine does not reach its timeout.
    private Task<RunningServer> Start(TableHold hold) => RunningServer.Start(RunningServer.Options(_folder.Path) with
    {
        ReplaceServices = services =>
        {
            ForwardingRows.WrapStore(services, records => new HeldRecords(records, hold));
            services.AddSingleton(new WriteGate(_time));
        },
    });

    /// <summary>Blocks a change of one table until the test releases it.</summary>
    private sealed class TableHold(Table held) : IDisposable
    {
        private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _passed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _released = new();

        public Task Reached => _reached.Task;

        public Task Passed => _passed.Task;

        public void Release() => _released.TrySetResult();

        public void Dispose() => Release();

        public void RunChange(Table table, Action change)
        {
            if (table != held)
            {
                change();
                return;
            }

            _reached.TrySetResult();
            _released.Task.Wait();
            try
            {
                change();
            }
            finally
            {
                _passed.TrySetResult();
            }
        }
    }

    private sealed class HeldRecords(IRecordStore records, TableHold hold) : ForwardingRows(records)
    {
        public override void Write(RecordKey key, ReadOnlySpan<byte> value)
        {
            var content = value.ToArray();
            if (key.Table == Table.RunFile)
                hold.RunChange(key.Table, () => base.Write(key, content));
            else
                base.Write(key, content);
        }

        public override void DeleteAll(string experiment, Table table) => hold.RunChange(table, () => base.DeleteAll(experiment, table));
    }
}
