namespace Starling.Training.LinearAlgebra;

/// <summary>
/// Floats side by side, with operators, for formulas that are written once for all widths. Each lane is rounded as IEEE 754 says.
/// </summary>
/// <remarks>Apart from <see cref="ILanes{V, T}"/>, whose bare vectors the sums of a tile need to stay in registers.</remarks>
internal interface IFloats<F>
    where F : struct, IFloats<F>
{
    /// <summary>Number of lanes, a divisor of 16.</summary>
    static abstract int Count { get; }

    static abstract implicit operator F(float x);
    static abstract F operator +(F x, F y);
    static abstract F operator -(F x, F y);
    static abstract F operator *(F x, F y);
    static abstract F operator /(F x, F y);

    /// <summary>The numbers from this one on; the caller knows that there are enough.</summary>
    static abstract F Load(in float first);

    static abstract void Store(F x, ref float first);

    /// <summary>x·y + sum, rounded once.</summary>
    static abstract F Fma(F x, F y, F sum);

    static abstract F Abs(F x);

    /// <summary>The larger number, or NaN if either is NaN.</summary>
    static abstract F Max(F x, F y);

    /// <summary>x &lt; y ? then : otherwise.</summary>
    static abstract F IfLess(F x, F y, F then, F otherwise);

    /// <summary>x = y ? then : otherwise. NaN equals nothing, not even itself.</summary>
    static abstract F IfEqual(F x, F y, F then, F otherwise);

    /// <summary>The numbers whose exponent and sign are the lowest nine bits of x.</summary>
    static abstract F AsExponent(F x);
}

/// <summary>One float: what all wider ones must equal to the bit, and what computes the ends of their rows.</summary>
internal readonly struct Floats1(float value) : IFloats<Floats1>
{
    private readonly float _v = value;

    public static int Count => 1;
    public static implicit operator Floats1(float x) => new(x);
    public static Floats1 operator +(Floats1 x, Floats1 y) => new(x._v + y._v);
    public static Floats1 operator -(Floats1 x, Floats1 y) => new(x._v - y._v);
    public static Floats1 operator *(Floats1 x, Floats1 y) => new(x._v * y._v);
    public static Floats1 operator /(Floats1 x, Floats1 y) => new(x._v / y._v);
    public static Floats1 Load(in float first) => new(first);
    public static void Store(Floats1 x, ref float first) => first = x._v;
    public static Floats1 Fma(Floats1 x, Floats1 y, Floats1 sum) => new(MathF.FusedMultiplyAdd(x._v, y._v, sum._v));
    public static Floats1 Abs(Floats1 x) => new(MathF.Abs(x._v));
    public static Floats1 Max(Floats1 x, Floats1 y) => new(MathF.Max(x._v, y._v));
    public static Floats1 AsExponent(Floats1 x) => new(BitConverter.Int32BitsToSingle(BitConverter.SingleToInt32Bits(x._v) << 23));
    public static Floats1 IfLess(Floats1 x, Floats1 y, Floats1 then, Floats1 otherwise) => x._v < y._v ? then : otherwise;
    public static Floats1 IfEqual(Floats1 x, Floats1 y, Floats1 then, Floats1 otherwise) => x._v == y._v ? then : otherwise;
}

/// <summary>4 floats: ARM64.</summary>
internal readonly struct Floats4(Vector128<float> value) : IFloats<Floats4>
{
    private readonly Vector128<float> _v = value;

    public static int Count => 4;
    public static implicit operator Floats4(float x) => new(Vector128.Create(x));
    public static Floats4 operator +(Floats4 x, Floats4 y) => new(x._v + y._v);
    public static Floats4 operator -(Floats4 x, Floats4 y) => new(x._v - y._v);
    public static Floats4 operator *(Floats4 x, Floats4 y) => new(x._v * y._v);
    public static Floats4 operator /(Floats4 x, Floats4 y) => new(x._v / y._v);
    public static Floats4 Load(in float first) => new(Vector128.LoadUnsafe(in first));
    public static void Store(Floats4 x, ref float first) => x._v.StoreUnsafe(ref first);
    public static Floats4 Fma(Floats4 x, Floats4 y, Floats4 sum) => new(Vector128.FusedMultiplyAdd(x._v, y._v, sum._v));
    public static Floats4 Abs(Floats4 x) => new(Vector128.Abs(x._v));
    public static Floats4 Max(Floats4 x, Floats4 y) => new(Vector128.Max(x._v, y._v));
    public static Floats4 AsExponent(Floats4 x) => new((x._v.AsInt32() << 23).AsSingle());
    public static Floats4 IfLess(Floats4 x, Floats4 y, Floats4 then, Floats4 otherwise) =>
        new(Vector128.ConditionalSelect(Vector128.LessThan(x._v, y._v), then._v, otherwise._v));
    public static Floats4 IfEqual(Floats4 x, Floats4 y, Floats4 then, Floats4 otherwise) =>
        new(Vector128.ConditionalSelect(Vector128.Equals(x._v, y._v), then._v, otherwise._v));
}

/// <summary>8 floats: AVX2 with FMA.</summary>
internal readonly struct Floats8(Vector256<float> value) : IFloats<Floats8>
{
    private readonly Vector256<float> _v = value;

    public static int Count => 8;
    public static implicit operator Floats8(float x) => new(Vector256.Create(x));
    public static Floats8 operator +(Floats8 x, Floats8 y) => new(x._v + y._v);
    public static Floats8 operator -(Floats8 x, Floats8 y) => new(x._v - y._v);
    public static Floats8 operator *(Floats8 x, Floats8 y) => new(x._v * y._v);
    public static Floats8 operator /(Floats8 x, Floats8 y) => new(x._v / y._v);
    public static Floats8 Load(in float first) => new(Vector256.LoadUnsafe(in first));
    public static void Store(Floats8 x, ref float first) => x._v.StoreUnsafe(ref first);
    public static Floats8 Fma(Floats8 x, Floats8 y, Floats8 sum) => new(Vector256.FusedMultiplyAdd(x._v, y._v, sum._v));
    public static Floats8 Abs(Floats8 x) => new(Vector256.Abs(x._v));
    public static Floats8 Max(Floats8 x, Floats8 y) => new(Vector256.Max(x._v, y._v));
    public static Floats8 AsExponent(Floats8 x) => new((x._v.AsInt32() << 23).AsSingle());
    public static Floats8 IfLess(Floats8 x, Floats8 y, Floats8 then, Floats8 otherwise) =>
        new(Vector256.ConditionalSelect(Vector256.LessThan(x._v, y._v), then._v, otherwise._v));
    public static Floats8 IfEqual(Floats8 x, Floats8 y, Floats8 then, Floats8 otherwise) =>
        new(Vector256.ConditionalSelect(Vector256.Equals(x._v, y._v), then._v, otherwise._v));
}

/// <summary>16 floats: AVX-512.</summary>
internal readonly struct Floats16(Vector512<float> value) : IFloats<Floats16>
{
    private readonly Vector512<float> _v = value;

    public static int Count => 16;
    public static implicit operator Floats16(float x) => new(Vector512.Create(x));
    public static Floats16 operator +(Floats16 x, Floats16 y) => new(x._v + y._v);
    public static Floats16 operator -(Floats16 x, Floats16 y) => new(x._v - y._v);
    public static Floats16 operator *(Floats16 x, Floats16 y) => new(x._v * y._v);
    public static Floats16 operator /(Floats16 x, Floats16 y) => new(x._v / y._v);
    public static Floats16 Load(in float first) => new(Vector512.LoadUnsafe(in first));
    public static void Store(Floats16 x, ref float first) => x._v.StoreUnsafe(ref first);
    public static Floats16 Fma(Floats16 x, Floats16 y, Floats16 sum) => new(Vector512.FusedMultiplyAdd(x._v, y._v, sum._v));
    public static Floats16 Abs(Floats16 x) => new(Vector512.Abs(x._v));
    public static Floats16 Max(Floats16 x, Floats16 y) => new(Vector512.Max(x._v, y._v));
    public static Floats16 AsExponent(Floats16 x) => new((x._v.AsInt32() << 23).AsSingle());
    public static Floats16 IfLess(Floats16 x, Floats16 y, Floats16 then, Floats16 otherwise) =>
        new(Vector512.ConditionalSelect(Vector512.LessThan(x._v, y._v), then._v, otherwise._v));
    public static Floats16 IfEqual(Floats16 x, Floats16 y, Floats16 then, Floats16 otherwise) =>
        new(Vector512.ConditionalSelect(Vector512.Equals(x._v, y._v), then._v, otherwise._v));
}
