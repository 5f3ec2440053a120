using System.Numerics;

namespace Starling.Training.Networks.Pooled;

/// <summary>Appends up to 16 terms to a list at once, with AVX-512.</summary>
internal static unsafe class WideTerms
{
    public const int Lanes = 16;

    /// <summary>Appends the selected lanes in order, and returns the new end. It always overwrites <see cref="Lanes"/> terms.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static SparseTerm* Append(SparseTerm* end, Vector512<int> isSelected, Vector512<int> offsets, float* factors)
    {
        var low = Vector512.Create(0, 16, 1, 17, 2, 18, 3, 19, 4, 20, 5, 21, 6, 22, 7, 23);
        var high = Vector512.Create(8, 24, 9, 25, 10, 26, 11, 27, 12, 28, 13, 29, 14, 30, 15, 31);
        var factorBits = Vector512.Load((int*)factors);
        var selectedOffsets = Avx512F.Compress(offsets, isSelected, offsets);
        var selectedFactors = Avx512F.Compress(factorBits, isSelected, factorBits);
        Avx512F.PermuteVar16x32x2(selectedOffsets, low, selectedFactors).Store((int*)end);
        Avx512F.PermuteVar16x32x2(selectedOffsets, high, selectedFactors).Store((int*)end + Lanes);
        return end + BitOperations.PopCount(isSelected.ExtractMostSignificantBits());
    }
}
