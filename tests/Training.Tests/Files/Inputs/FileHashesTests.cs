namespace Starling.Training.Tests.Files.Inputs;

public sealed class FileHashesTests : IDisposable
{
    private const string HashOfAbc = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";

    private static readonly DateTime _past = new(2020, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void AFile_IsHashedOnce_UntilItsTimeChanges()
    {
        var path = WriteAt("file", "abc", _past);
        Assert.Equal(new(HashOfAbc, 3), FileHashes.Compute(path));
        Assert.Equal(HashOfAbc, FileHashes.GetOrCompute(path, () => throw new InvalidOperationException()).Sha256);

        WriteAt("file", "abd", _past.AddSeconds(1));

        Assert.NotEqual(HashOfAbc, FileHashes.Compute(path).Sha256);
    }

    [Fact]
    public void ANewFile_IsHashedAgain_BecauseItsTimeMayNotChange()
    {
        var path = _folder.Write("file", "abd");
        var time = File.GetLastWriteTimeUtc(path).AddSeconds(1.9);
        FileHashes.Compute(WriteAt("file", "abd", time));

        Assert.Equal(HashOfAbc, FileHashes.Compute(WriteAt("file", "abc", time)).Sha256);
    }

    [Fact]
    public void ADirectory_ChangesWithAnyOfItsFiles()
    {
        Directory.CreateDirectory(_folder["images/cat"]);
        WriteAt("images/cat/1.png", "abc", _past);
        var before = FileHashes.Compute(_folder["images"]);

        WriteAt("images/cat/1.png", "abd", _past.AddSeconds(1));

        Assert.NotEqual(before, FileHashes.Compute(_folder["images"]));
    }

    [Theory]
    [InlineData(0.0, true)]
    [InlineData(0.25, false)]
    [InlineData(0.5, true)]
    [InlineData(1.0, true)]
    public void OfAHugeFile_TheStartTheMiddleAndTheEndCount(double position, bool counts)
    {
        // The file is sparse.
        using var file = new FileStream(_folder["huge"], FileMode.Create, FileAccess.Write, FileShare.ReadWrite);
        file.SetLength(FileHashes.MaxWholeBytes + 1);
        var before = FileHashes.ComputeOrSample(file.Name);
        file.Position = (long)(position * FileHashes.MaxWholeBytes);
        file.WriteByte(1);
        file.Flush();

        Assert.Equal(counts, before != FileHashes.ComputeOrSample(file.Name));
    }

    private string WriteAt(string name, string text, DateTime time)
    {
        var path = _folder.Write(name, text);
        File.SetLastWriteTimeUtc(path, time);
        return path;
    }
}
