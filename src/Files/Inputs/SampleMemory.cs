using Starling.Algorithms.Vectors;

namespace Starling.Files.Inputs;

/// <summary>
/// Memory for the samples of a data set. Batches take them from anywhere, so that with pages of 4 KiB the processor has to look up the
/// address of nearly every sample; Linux is asked for large pages.
/// </summary>
internal static unsafe class SampleMemory
{
    /// <summary>So many bytes of undefined content, all of which will be written.</summary>
    public static byte[] Allocate(int length)
    {
        var bytes = GC.AllocateUninitializedArray<byte>(length);
        fixed (byte* start = bytes)
            HugePages.Request((nint)start, length);
        return bytes;
    }
}
