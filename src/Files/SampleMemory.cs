namespace Starling.Files;

/// <summary>
/// Memory for the samples of a data set. Batches take them from anywhere, so that with pages of 4 KiB the processor has to look up the
/// address of nearly every sample; Linux is asked for large pages.
/// </summary>
internal static unsafe partial class SampleMemory
{
    private const int LargePage = 2 << 20;
    private const int AdviseHugePages = 14;

    /// <summary>So many bytes of undefined content, all of which will be written.</summary>
    public static byte[] Allocate(int length)
    {
        var bytes = GC.AllocateUninitializedArray<byte>(length);
        if (!OperatingSystem.IsLinux() || length < 2 * LargePage)
            return bytes;
        fixed (byte* start = bytes)
        {
            // Whole pages within the array alone, which so takes no more memory. Where the system has none, nothing changes.
            var (first, end) = (((nint)start + LargePage - 1) & -LargePage, ((nint)start + length) & -LargePage);
            _ = Advise(first, end - first, AdviseHugePages);
        }

        return bytes;
    }

    [LibraryImport("libc", EntryPoint = "madvise")]
    private static partial int Advise(nint start, nint length, int advice);
}
