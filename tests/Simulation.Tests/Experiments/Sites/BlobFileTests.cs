using System.Security.Cryptography;

namespace Starling.Simulation.Tests.Experiments.Sites;

public sealed class BlobFileTests : IDisposable
{
    private static readonly byte[] _content = [.. Enumerable.Range(0, 100).Select(i => (byte)i)];
    private static readonly byte[] _hash = SHA256.HashData(_content);
    private readonly TempFolder _folder = new();

    private string File => Path.Combine(_folder.Path, "parts", "blob");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void ABlobThatIsCutOff_GoesOnWhereItStopped()
    {
        using (var begun = BlobFile.Open(File, _hash, 100))
        {
            Assert.True(begun.TryAppend(0, _content.AsSpan(0, 60)));
            Assert.Equal((60, false), (begun.Received, begun.IsComplete));
        }

        using var resumed = BlobFile.Open(File, _hash, 100);
        Assert.Equal(60, resumed.Received);
        Assert.True(resumed.TryAppend(60, _content.AsSpan(60)));

        var read = new byte[100];
        Assert.True(resumed.TryRead(read));
        Assert.Equal(_content, read);
        Assert.True(BlobFile.TryRead(File, read));
    }

    [Fact]
    public void TheBytesOnDisk_DoNotChangeBetweenVersions()
    {
        using (var begun = BlobFile.Open(File, _hash, 100))
            begun.TryAppend(0, _content.AsSpan(0, 60));

        Assert.Equal([.. "starling-part-1\n"u8, .. _hash, .. BitConverter.GetBytes(100L), .. _content[..60]], System.IO.File.ReadAllBytes(File));
    }

    [Theory]
    [InlineData(0ul, 10)]
    [InlineData(59ul, 10)]
    [InlineData(61ul, 10)]
    [InlineData(60ul, 41)]
    [InlineData(ulong.MaxValue, 1)]
    public void BytesThatDoNotFollow_AreNotTaken(ulong offset, int count)
    {
        using var blob = BlobFile.Open(File, _hash, 100);
        blob.TryAppend(0, _content.AsSpan(0, 60));

        Assert.False(blob.TryAppend(offset, new byte[count]));
        Assert.Equal(60, blob.Received);
    }

    [Theory]
    [InlineData(true, 100)]
    [InlineData(false, 99)]
    public void AFileOfAnotherBlob_IsBegunAnew(bool hasOtherHash, long length)
    {
        using (var other = BlobFile.Open(File, _hash, 100))
            other.TryAppend(0, _content.AsSpan(0, 60));

        using var blob = BlobFile.Open(File, hasOtherHash ? SHA256.HashData([1]) : _hash, length);

        Assert.Equal((0, length), (blob.Received, blob.Length));
    }

    [Fact]
    public void AWrongByte_IsNoticedAtTheEnd()
    {
        using var blob = BlobFile.Open(File, _hash, 100);
        blob.TryAppend(0, [1, .. _content[1..]]);

        Assert.True(blob.IsComplete);
        Assert.False(blob.TryRead(new byte[100]));
        Assert.False(BlobFile.TryRead(File, new byte[100]));
    }

    [Fact]
    public void AFileWithBytesTooMany_IsBegunAnew()
    {
        using (var whole = BlobFile.Open(File, _hash, 100))
            whole.TryAppend(0, _content);
        System.IO.File.AppendAllText(File, "more");

        using var blob = BlobFile.Open(File, _hash, 100);

        Assert.Equal(0, blob.Received);
    }
}
