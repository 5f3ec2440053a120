namespace Starling.Training.LinearAlgebra;

/// <summary>ScratchArray of the calling thread that are kept.</summary>
internal static unsafe class Scratch
{
    [ThreadStatic]
    private static FloatBlock _operand;

    [ThreadStatic]
    private static FloatBlock _result;

    [ThreadStatic]
    private static FloatBlock _band;

    /// <summary>Room for a copy of a few rows.</summary>
    public static T* Band<T>(nint count)
        where T : unmanaged => (T*)Grow(ref _band, count * sizeof(T));

    /// <summary>Room for a copy of an operand.</summary>
    public static T* Operand<T>(nint count)
        where T : unmanaged => (T*)Grow(ref _operand, count * sizeof(T));

    /// <summary>Room for sums.</summary>
    public static T* Result<T>(nint count)
        where T : unmanaged => (T*)Grow(ref _result, count * sizeof(T));

    private static void* Grow(ref FloatBlock block, nint bytes)
    {
        if (block.Length < bytes / sizeof(float))
            block = FloatBlock.Allocate(checked((int)(bytes / sizeof(float))));
        // The block is pinned.
        return Unsafe.AsPointer(ref MemoryMarshal.GetReference(block.Span));
    }
}
