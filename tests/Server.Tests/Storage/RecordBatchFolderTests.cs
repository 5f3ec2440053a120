using Xunit;

namespace Starling.Server.Tests.Storage;

public sealed class RecordBatchFolderTests : IDisposable
{
    private const string Id = "an-experiment";
    private readonly TempFolder _folder = new();

    private FileRecordStore Store => new(_folder.Path);

    private string Commits => Path.Combine(_folder.Path, Id, "commit", "0");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void ABatchWithARoundThatExists_ChangesNothing()
    {
        Store.Add(new(Id, Table.Commit, 0, 2), [9]);

        Assert.False(AddThreeRounds());

        Assert.Equal([2], Store.Rounds(Id, Table.Commit));
        Assert.Empty(Store.Rounds(Id, Table.Server));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(3)]
    public void AfterACrashWhileFilesAreMoved_TheWholeBatchExists(int moved)
    {
        Assert.True(AddThreeRounds());
        Directory.CreateDirectory(Commits + ".batch");
        foreach (var path in Directory.GetFiles(Commits).Order().Skip(moved))
            File.Move(path, Path.Combine(Commits + ".batch", Path.GetFileName(path)));

        Assert.Equal([1, 2, 3], Store.Rounds(Id, Table.Commit));
        Assert.Equal([3], Store.Read(new(Id, Table.Commit, 0, 3))!.Bytes.ToArray());
        Assert.False(Directory.Exists(Commits + ".batch"));
    }

    [Fact]
    public void AfterACrashBeforeTheRenaming_NoRoundExists_AndTheBatchCanBeAddedAgain()
    {
        AddThreeRounds();
        Directory.Move(Commits, Commits + ".crashed.tmp");

        Assert.Empty(Store.Rounds(Id, Table.Commit));
        Assert.True(AddThreeRounds());
    }

    private bool AddThreeRounds() => Store.Add(new(Id, Table.Commit, 0, 1), new byte[][] { [1], [2], [3] }, new(Id, Table.Server, 0, 3), [7]);
}
