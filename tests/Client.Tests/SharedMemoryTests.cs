using Starling.Python.Protocol;

namespace Starling.Client.Tests;

public sealed class SharedMemoryTests
{
    // A whole number of pages, because a mapping may be rounded up.
    private const int Numbers = 1 << 14;

    [Fact]
    public void OnlyMappedNumbers_CanBeReached()
    {
        using var folder = new TempFolder();
        File.WriteAllBytes(folder["memory"], new byte[4 * Numbers]);
        using var memory = new SharedMemory(folder["memory"]);

        memory.Write<float>(Numbers - 2, [1, 2]);

        Assert.Equal([0f, 1f, 2f], memory.GetSpan<float>(Numbers - 3, 3).ToArray());
        Assert.Throws<ArgumentOutOfRangeException>(() => memory.GetSpan<float>(Numbers - 2, 3).Length);
        Assert.Throws<ArgumentOutOfRangeException>(() => memory.GetSpan<float>(-1, 1).Length);
        memory.Dispose();
        Assert.Throws<ObjectDisposedException>(() => memory.GetSpan<float>(0, 1).Length);
    }
}
