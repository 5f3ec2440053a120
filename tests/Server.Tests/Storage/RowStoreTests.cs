using System.Security.Cryptography;
using Npgsql;
using Xunit;

namespace Starling.Server.Tests.Storage;

public sealed class RowStoreTests
{
    private static readonly RecordKey _key = new("an-experiment", Table.Client, 7, 3);

    public static TheoryData<string> Kinds => ["files", "postgres", "pieces"];

    [PostgresTheory]
    [MemberData(nameof(Kinds))]
    public void ARow_ReadsBackAsWritten_AndTheLastWriteCounts(string kind)
    {
        using var store = new StoreUnderTest(kind);
        byte[] first = [1, 2, 3], second = [.. Enumerable.Range(0, 100_000).Select(i => (byte)(i * 7))];

        Assert.Null(store.Rows.Read(_key));
        store.Rows.Write(_key, first);
        Assert.Equal(first, store.Rows.Read(_key)!.Bytes.ToArray());
        store.Rows.Write(_key, second);
        Assert.Equal(second, store.Rows.Read(_key)!.Bytes.ToArray());
        store.Rows.Write(_key, []);
        Assert.Equal(0, store.Rows.Read(_key)!.Length);
    }

    [PostgresTheory]
    [MemberData(nameof(Kinds))]
    public async Task OfManyWhoAddARow_OneSucceeds(string kind)
    {
        using var store = new StoreUnderTest(kind);

        var added = await Task.WhenAll(Enumerable.Range(0, 16).Select(i => Task.Run(() => store.Rows.Add(_key, [(byte)i]))));

        var winner = Assert.Single(Enumerable.Range(0, 16), i => added[i]);
        Assert.Equal([(byte)winner], store.Rows.Read(_key)!.Bytes.ToArray());
        Assert.False(store.Rows.Add(_key, [99]));
    }

    [PostgresTheory]
    [MemberData(nameof(Kinds))]
    public void ARowThatGoesWithAnother_IsWrittenOnlyIfThatIsAdded(string kind)
    {
        using var store = new StoreUnderTest(kind);
        var (next, with) = (_key with { Round = 4 }, _key with { Table = Table.Server });

        bool[] added = [store.Rows.Add(_key, [[1]], with, [2]), store.Rows.Add(_key, [[3]], with, [4])];
        var kept = store.Rows.Read(with)!.Bytes.ToArray();
        var replaces = store.Rows.Add(next, [[5]], with, [6]);

        Assert.Equal([true, false], added);
        Assert.Equal([1], store.Rows.Read(_key)!.Bytes.ToArray());
        Assert.Equal([2], kept);
        Assert.True(replaces);
        Assert.Equal([6], store.Rows.Read(with)!.Bytes.ToArray());
    }

    [PostgresTheory]
    [MemberData(nameof(Kinds))]
    public void Rounds_AreThoseOfTheOwner_Ascending(string kind)
    {
        using var store = new StoreUnderTest(kind);
        foreach (var round in (int[])[12, 3, 100])
            store.Rows.Write(_key with { Round = round }, [1]);
        store.Rows.Write(_key with { Owner = 8, Round = 5 }, [1]);
        store.Rows.Write(_key with { Table = Table.Server, Round = 6 }, [1]);
        store.Rows.Delete(_key with { Round = 12 });
        store.Rows.Delete(_key with { Round = 13 });

        Assert.Equal([3, 100], store.Rows.Rounds(_key.Experiment, Table.Client, 7));
        Assert.Empty(store.Rows.Rounds(_key.Experiment, Table.Client, 9));
        Assert.Empty(store.Rows.Rounds("another", Table.Client, 7));
    }

    [PostgresTheory]
    [MemberData(nameof(Kinds))]
    public void Experiments_AreThoseWithARowOfTheTable(string kind)
    {
        using var store = new StoreUnderTest(kind);
        store.Rows.Write(new("b", Table.Submission), [1]);
        store.Rows.Write(new("a-1", Table.Submission), [1]);
        store.Rows.Write(new("c", Table.Input), [1]);

        store.Rows.Write(new("b", Table.Active), []);
        store.Rows.Write(new("b", Table.Active), []);
        store.Rows.Write(new("c", Table.Active), []);
        store.Rows.Delete(new("c", Table.Active));

        Assert.Equal(["a-1", "b"], store.Rows.Experiments(Table.Submission));
        Assert.Equal(["b"], store.Rows.Experiments(Table.Active));
        Assert.Equal(0, store.Rows.Read(new("b", Table.Active))!.Bytes.Length);
    }

    [PostgresTheory]
    [MemberData(nameof(Kinds))]
    public void ADamagedRow_IsFound(string kind)
    {
        using var store = new StoreUnderTest(kind);
        store.Rows.Write(_key, [1, 2, 3]);

        store.Damage(_key);

        var damage = Assert.Throws<StorageException>(() => store.Rows.Read(_key));
        Assert.Equal(_key, damage.Key);
    }

    [PostgresFact]
    public void ARowInPieces_IsReplacedAndDeletedWithThem()
    {
        using var source = NpgsqlDataSource.Create(SharedPostgres.NewDatabase());
        PostgresSchema.Migrate(source);
        var (rows, usual) = (new PostgresRecordStore(source, most: 5, piece: 2), new PostgresRecordStore(source));

        rows.Write(_key, [1, 2, 3, 4, 5, 6, 7]);
        rows.Write(_key, [9, 8, 7, 6, 5, 4]);
        Assert.Equal([9, 8, 7, 6, 5, 4], usual.Read(_key)!.Bytes.ToArray());
        Assert.Equal(3, Pieces());
        rows.Delete(_key);

        Assert.Null(rows.Read(_key));
        Assert.Equal(0, Pieces());

        long Pieces()
        {
            using var command = source.CreateCommand("SELECT count(*) FROM starling_piece");
            return (long)command.ExecuteScalar()!;
        }
    }

    // A silo of an earlier version reads them beside this one.
    [PostgresFact]
    public void WhatFitsIntoARow_IsStoredAsEver()
    {
        using var source = NpgsqlDataSource.Create(SharedPostgres.NewDatabase());
        PostgresSchema.Migrate(source);
        new PostgresRecordStore(source, most: 5, piece: 2).Write(_key, [1, 2, 3, 4, 5]);

        using var command = source.CreateCommand("SELECT content FROM starling_row");
        Assert.Equal([.. "starling-row-01\n"u8, 5, 0, 0, 0, 0, 0, 0, 0, .. SHA256.HashData([1, 2, 3, 4, 5]), 1, 2, 3, 4, 5], (byte[])command.ExecuteScalar()!);
    }

    [Fact]
    public void TheBytesOfAFile_DoNotChangeBetweenVersions()
    {
        var folder = new TempFolder();
        new FileRecordStore(folder.Path).Write(_key, [1, 2, 3]);

        var file = Path.Combine(folder.Path, "an-experiment", "client", "7", "000000003.row");
        Assert.Equal([.. "starling-row-01\n"u8, 3, 0, 0, 0, 0, 0, 0, 0, .. SHA256.HashData([1, 2, 3]), 1, 2, 3], File.ReadAllBytes(file));
        folder.Dispose();
    }

    [PostgresTheory]
    [InlineData("files", "..")]
    [InlineData("files", "a/b")]
    [InlineData("files", "")]
    [InlineData("postgres", "A'; DROP TABLE starling_row; --")]
    public void AnIdThatIsNone_IsRefused(string kind, string id)
    {
        using var store = new StoreUnderTest(kind);

        Assert.Throws<InputException>(() => store.Rows.Write(new(id, Table.Input), [1]));
        Assert.Throws<InputException>(() => store.Rows.Read(new(id, Table.Input)));
    }
}
