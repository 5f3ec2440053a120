using System.Numerics;

namespace Starling.Training.Networks.Pooled;

/// <summary>Appends up to 16 terms to a list at once, with AVX-512.</summary>
internal readonly unsafe struct WideTerms : ITermLanes<WideTerms, Vector512<int>>
{
    public const int Lanes = 16;

    public static int Count => Lanes;
    public static Vector512<int> Indices => Vector512<int>.Indices;

    public static WideTerms CreateAppender() => default;
    public static Vector512<int> Spread(int x) => Vector512.Create(x);
    public static Vector512<int> Load(int* from) => Vector512.Load(from);
    public static Vector512<int> Add(Vector512<int> x, Vector512<int> y) => x + y;
    public static Vector512<int> Subtract(Vector512<int> x, Vector512<int> y) => x - y;
    public static Vector512<int> Multiply(Vector512<int> x, Vector512<int> y) => x * y;
    public static Vector512<int> Min(Vector512<int> x, Vector512<int> y) => Vector512.Min(x, y);
    public static Vector512<int> Max(Vector512<int> x, Vector512<int> y) => Vector512.Max(x, y);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector512<int> SelectInRange(Vector512<int> x, Vector512<int> length) =>
        Vector512.LessThan(x.AsUInt32(), length.AsUInt32()).AsInt32();

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector512<int> SelectEqual(Vector512<int> x, Vector512<int> y, int count) =>
        Vector512.Equals(x, y) & Vector512.LessThan(Vector512<int>.Indices, Vector512.Create(count));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public SparseTerm* Append(SparseTerm* end, Vector512<int> isSelected, Vector512<int> offsets, float* factors)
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
