using Xunit;

namespace Starling.Server.Tests.Rounds;

/// <summary>A run keeps little of its rounds in memory, and reads the rest from storage.</summary>
public sealed class CommitLogTests
{
    private const string Id = "run-20270101-000000-abcdef";
    private const int Participants = 60_000;

    [Fact]
    public void DetailsAndLongListsOfUpdates_AreReadFromStorage()
    {
        var store = new ExperimentStore(new MemoryRecords());
        var log = new CommitLog(store, Id, hasExternalClients: false);
        Commit[] commits = [.. Enumerable.Range(1, 3).Select(CreateCommit)];
        store.Add(Id, [commits[0]], server: null);
        store.Add(Id, [commits[1]], server: null);
        store.SetProgress(Id, commits[2]);

        Array.ForEach(commits, log.Add);

        Assert.Equal([(Participants, null), (0, null), (0, (double[]?)null)], log.Select(commit => (commit.Participants.Length, commit.Details)));
        Assert.Equal(commits.Select(commit => commit.Participants[0]), log.ReadUpdates().Select(commit => commit.Participants[0]));
        Assert.Equal([1.0, 2, 3], log.ReadDetails().Select(row => row[0]));
        Assert.Equal(2 * Participants, log.CopyUpTo(2).Updates);
    }

    [Fact]
    public void TheLastCommitOfAFileStore_FollowsCommitsAndRollbacks()
    {
        using var folder = new TempFolder();
        var (reader, writer) = (new FileRecordStore(folder.Path), new FileRecordStore(folder.Path));
        List<int> found = [reader.FindLastCommit(Id)];

        foreach (var round in Enumerable.Range(1, 3))
            writer.Add(new(Id, Table.Commit, 0, round), [1]);
        found.Add(reader.FindLastCommit(Id));
        writer.Delete(new(Id, Table.Commit, 0, 3));
        found.Add(reader.FindLastCommit(Id));

        Assert.Equal([0, 3, 2], found);
    }

    private static Commit CreateCommit(int round)
    {
        var record = new RoundRecord { Round = round, Participants = Participants, BytesUp = 0, BytesDown = 0, StateHash = "" };
        return new(record, [.. Enumerable.Range(round, Participants)], new long[Participants], new long[Participants], [], false, [round]);
    }
}
