using Xunit;

namespace Starling.Server.Tests.Api;

public sealed class ExperimentIndexTests
{
    [Theory]
    [InlineData(ExperimentPhase.Complete, false)]
    [InlineData(ExperimentPhase.Cancelled, true)]
    internal void AList_ReadsOnlyWhatCanChange_AndForgetsWhatIsDeleted(ExperimentPhase phase, bool isReadAgain)
    {
        using var folder = new TempFolder();
        var rows = new CountedReads(new FileRecordStore(folder.Path));
        var store = new ExperimentStore(rows);
        store.Add("e", new("", "e", 3, DateTimeOffset.UnixEpoch, []));
        store.SetStatus("e", new(phase, "", null));
        var index = new ExperimentIndex(store);
        index.FindListed(Assert.Single(index.ListIds()));
        var reads = rows.Count;

        Assert.Equal(phase, index.FindListed(Assert.Single(index.ListIds()))!.Status.Phase);
        Assert.Equal(isReadAgain, rows.Count > reads);

        DeletedRecords.MarkDeleted(rows, "e");
        Assert.Empty(index.ListIds());
        Assert.Null(index.FindListed("e"));
    }

    private sealed class CountedReads(IRecordStore rows) : ForwardingRows(rows)
    {
        public int Count { get; private set; }

        public override WireBuffer? Read(RecordKey key)
        {
            Count++;
            return base.Read(key);
        }
    }
}
