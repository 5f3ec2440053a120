using Grpc.Core;
using Starling.Protos.V1;
using Starling.Server.Tests.Chaos;
using Starling.Server.Tests.Rounds;
using Xunit;

namespace Starling.Server.Tests.Storage;

[Integration]
public sealed class DurabilityTests
{
    [Fact]
    public async Task AResult_IsFlushedBeforeItsStatus_AndBothBeforeAnythingIsRemoved()
    {
        await using var server = await RecoveryServer.Start("trailing");
        var run = await server.Run(RecoveryServer.Describe("sampled"));
        await Wait.Until(() => !server.Records.Tables(run.Id).Contains(Table.Server), "the states are removed");

        var flushes = server.Records.Flushes;
        var status = new RecordKey(run.Id, Table.Status);
        var final = run.History[^1].Records;
        Assert.All(
            final.Keys.Where(key => key.Table is Table.Submission or Table.Run or Table.RunFile),
            key => Assert.NotEqual(final[status], flushes[key].Records[status]));
        Assert.Equal(final[status], flushes[status].Records[status]);
        Assert.True(flushes[status].Has(Table.Active));
        Assert.True(flushes[new(run.Id, Table.Completion)].Has(Table.Server));
    }

    [Fact]
    public async Task ARoundOfExternalClients_IsFlushedBeforeTheNextStarts()
    {
        await using var server = await RecoveryServer.Start("waiting");
        var run = await server.Run(RecoveryServer.DescribeExternal("scaffold"));

        foreach (var table in (Table[])[Table.Commit, Table.Server, Table.Client])
            Assert.Equal(5, server.Records.Flushes[new(run.Id, table, 0, 5)].ListRounds(Table.Client)[^1]);
    }

    [SmallDiskFact]
    public async Task OnAFullDisk_AnExperimentCanBeCancelledAndDeleted()
    {
        using var disk = new SmallDisk();
        await using var server = await RunningServer.Start(disk.Path);
        var id = (await server.Submit(Digits.Of("scaffold", rounds: 100_000))).Id;
        await server.Reach(id, 2);
        await Wait.Until(
            () =>
            {
                disk.Fill();
                return server.Experiments.Get(new() { Id = id }).Message.Contains("disk is full", StringComparison.Ordinal);
            },
            "the experiment pauses");

        disk.Fill();
        Assert.Equal(State.Cancelled, (await server.Experiments.CancelAsync(new() { Id = id })).State);

        disk.Fill();
        using var fetch = server.Experiments.FetchRun(new() { Id = id, AllowIncomplete = true });
        var refusal = await Assert.ThrowsAsync<RpcException>(() => fetch.ResponseStream.MoveNext(CancellationToken.None));
        Assert.Equal(StatusCode.FailedPrecondition, refusal.StatusCode);
        Assert.Contains("disk is full", refusal.Status.Detail);

        await server.Experiments.DeleteAsync(new() { Id = id });
        Assert.Empty((await server.Experiments.ListAsync(new())).Experiments);
        Assert.Equal(512 << 10, new FileInfo(Path.Combine(disk.Path, ".starling", "disk-reserve")).Length);
    }
}
