namespace Starling.Training.Networks.Pooled;

/// <summary>Decides whether the kernels that need x86's permutations run with the vectors <typeparamref name="F"/>.</summary>
internal static class X86Lanes<F>
    where F : struct, IFloats<F>
{
    /// <summary>16 for AVX-512, 8 for AVX2, or 0 if the processor has no such instructions of this width.</summary>
    public static int Count
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => (F.Count == 16 && Avx512F.IsSupported) || (F.Count == 8 && Avx2.IsSupported) ? F.Count : 0;
    }
}
