using System.Text;
using Xunit;

namespace Starling.Server.Tests.Storage;

public sealed class RecordRemovalTests
{
    private static readonly ExperimentStatus _complete = new(ExperimentPhase.Complete, "a remark", "hash");
    private static readonly Table[] _tables = [.. Enum.GetValues<Table>().Except([Table.Completion, Table.Deletion])];

    public static TheoryData<string> Kinds => RowStoreTests.Kinds;

    [Fact]
    public void EveryTable_HasItsOwnNumber() => Assert.Distinct(Enum.GetValues<Table>());

    [PostgresTheory]
    [MemberData(nameof(Kinds))]
    public void Clean_AfterACrash_RemovesStatesAndKeepsResults(string kind)
    {
        using var store = new StoreUnderTest(kind);
        var records = Fill(store.Rows);
        records.Write(new("a", Table.Input), """{"format":7}"""u8);

        Assert.Throws<IOException>(() => CompletedRecords.Clean(new CrashingRecords(records, Table.Client), "a", _complete));
        Assert.Throws<OperationCanceledException>(() => CompletedRecords.ThrowIfCleaned(records, "a"));
        Assert.True(CompletedRecords.Clean(records, "a", _complete));

        Assert.Empty(records.Tables("a").Intersect([Table.Input, Table.Server, Table.Client, Table.Output, Table.Progress, Table.Details, Table.Broadcast]));
        Assert.All([Table.Submission, Table.Status, Table.Commit, Table.Run, Table.RunFile], table => Assert.NotNull(records.Read(new("a", table))));
        Assert.Equal(_complete, CompletedRecords.ReadFinalStatus(records, "a"));
        Assert.Equal(_tables, records.Tables("a-2"));
    }

    [PostgresTheory]
    [MemberData(nameof(Kinds))]
    public void Purge_AfterACrash_RemovesEveryTableOfOneExperiment(string kind)
    {
        using var store = new StoreUnderTest(kind);
        var records = Fill(store.Rows);
        DeletedRecords.MarkDeleted(records, "a");

        Assert.Throws<IOException>(() => DeletedRecords.Purge(new CrashingRecords(records, Table.Client), "a"));
        Assert.Equal(["a-2"], records.Experiments(Table.Submission));
        Assert.Equal(["a"], records.Experiments(Table.Deletion));
        Assert.False(new ExperimentStore(records).ReadStatusOrDeleted("a").IsActive);
        DeletedRecords.Purge(records, "a");

        Assert.Equal([Table.Deletion], records.Tables("a"));
        Assert.Equal(_tables, records.Tables("a-2"));
    }

    [PostgresTheory]
    [InlineData("files", 99, "")]
    [InlineData("postgres", 99, "")]
    [InlineData("files", (int)Table.Submission, """{"Version":99}""")]
    [InlineData("postgres", (int)Table.Details, """{"Version":2}""")]
    public void Clean_WithARecordOfANewerVersion_RemovesNothing(string kind, int table, string document)
    {
        using var store = new StoreUnderTest(kind);
        var records = Fill(store.Rows);
        records.Write(new("a", (Table)table), Encoding.UTF8.GetBytes(document));

        Assert.False(CompletedRecords.Clean(records, "a", _complete));
        Assert.Empty(_tables.Except(records.Tables("a")));
    }

    [PostgresFact]
    public void DeleteAll_RemovesMoreThanOneBatch_AndAllPieces()
    {
        using var source = Npgsql.NpgsqlDataSource.Create(SharedPostgres.NewDatabase());
        PostgresSchema.Migrate(source);
        var records = new PostgresRecordStore(source, most: 0, piece: 100);
        records.Write(new("a", Table.Client), new byte[1000]);
        using var fill = source.CreateCommand($"INSERT INTO starling_row SELECT 'a', {(int)Table.Client}, generate_series(1, 12000), 1, ''");
        fill.ExecuteNonQuery();

        records.DeleteAll("a", Table.Client);

        using var count = source.CreateCommand("SELECT (SELECT count(*) FROM starling_row) + (SELECT count(*) FROM starling_piece)");
        Assert.Equal(0L, count.ExecuteScalar());
    }

    [Fact]
    public void MarkDeleted_OnAFullDisk_MakesRoomForTheTombstone()
    {
        using var store = new StoreUnderTest("files");

        DeletedRecords.MarkDeleted(new FullDisk(Fill(store.Rows)), "a");

        Assert.Equal(["a"], store.Rows.Experiments(Table.Deletion));
        Assert.Equal(["a-2"], store.Rows.Experiments(Table.Submission));
    }

    private static IRecordStore Fill(IRecordStore records)
    {
        foreach (var table in _tables)
        {
            records.Write(new("a", table), "{}"u8);
            records.Write(new("a-2", table), "{}"u8);
        }

        records.Write(new("a", Table.Run), "[]"u8);
        records.Write(new("a", Table.Client, 7, 3), [1]);
        return records;
    }

    private sealed class FullDisk(IRecordStore records) : ForwardingRows(records)
    {
        public override void Write(RecordKey key, ReadOnlySpan<byte> value) =>
            base.Write(Tables(key.Experiment).Contains(Table.RunFile) ? throw new IOException("No space left on device") : key, value);
    }

    private sealed class CrashingRecords(IRecordStore records, Table crashAt) : ForwardingRows(records)
    {
        public override void DeleteAll(string experiment, Table table) =>
            base.DeleteAll(experiment, table == crashAt ? throw new IOException("crash") : table);
    }
}
