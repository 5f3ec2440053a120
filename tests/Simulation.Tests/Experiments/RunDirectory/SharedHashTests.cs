using System.Security.Cryptography;

namespace Starling.Simulation.Tests.Experiments.RunDirectory;

public sealed class SharedHashTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void TheHashOfALinkedFile_IsKnown_UnlessAnotherFileLooksTheSame()
    {
        var time = new DateTime(2020, 1, 1, 0, 0, 0, DateTimeKind.Utc);
        var (run, copy) = Put("first", [1, 2, 3], time);
        Assert.Equal(Convert.ToHexStringLower(SHA256.HashData([1, 2, 3])), SharedInputs.FindHash(run, copy));

        Put("second", [1, 2, 4], time);

        Assert.Null(SharedInputs.FindHash(run, copy));
    }

    private (RunFolder Run, FileInfo Copy) Put(string id, byte[] content, DateTime time)
    {
        var run = new RunFolder(_folder[$"name/{id}"]);
        var path = Path.Combine(Directory.CreateDirectory(run.Inputs).FullName, "data.bin");
        new SharedInputs(_folder.Path).Put(stream => stream.Write(content), path);
        File.SetLastWriteTimeUtc(path, time);
        return (run, new(path));
    }
}
