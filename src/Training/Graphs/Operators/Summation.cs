using Starling.Training.Graphs.Nodes;

namespace Starling.Training.Graphs.Operators;

/// <summary>Sums a tensor along some axes, in double and in an order that only depends on the shapes and layouts.</summary>
/// <param name="terms">A value with the shape and layout of the tensor.</param>
/// <param name="sums">The view of the result, whose strides are 0 along the summed axes.</param>
internal sealed unsafe class Summation(Value terms, StridedView sums)
{
    // The width is the same on every processor, because it decides the order of a row's sum.
    private const int Lanes = 4;

    private readonly StridedLoop _loop = new(terms.Shape, StridedView.Of(terms), sums);
    private double[] _totals = [];

    /// <summary>Writes the sums, divided by <paramref name="divisor"/>, or adds them to what <paramref name="into"/> holds.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Compute(int samples, ReadOnlySpan<float> from, int divisor, Span<float> into, bool adds)
    {
        if (_totals.Length < into.Length)
            _totals = new double[into.Length];
        var totals = _totals.AsSpan(0, into.Length);
        totals.Clear();
        Accumulate(samples, from, totals);
        for (var i = 0; i < into.Length; i++)
            into[i] = (float)((totals[i] / divisor) + (adds ? into[i] : 0));
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Accumulate(int samples, ReadOnlySpan<float> from, Span<double> totals)
    {
        var rows = _loop.Rows;
        var columns = _loop.Columns;
        var blocks = _loop.CountBlocks(samples);
        fixed (float* firstTerm = from)
        fixed (double* firstTotal = totals)
        {
            for (var block = 0; block < blocks; block++)
            {
                var start = _loop.FindBlock(block);
                for (nint row = 0; row < rows.Count; row++)
                {
                    var source = firstTerm + start.A + (row * rows.A);
                    var target = firstTotal + start.B + (row * rows.B);
                    if (columns.B == 0)
                        *target += SumRow(source, columns.Count);
                    else
                        AddRow(source, columns.Count, target, columns.B);
                }
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static double SumRow(float* source, nint count)
    {
        var lanes = Vector256<double>.Zero;
        nint i = 0;
        for (; i <= count - Lanes; i += Lanes)
            lanes += LoadAsDoubles(source + i);
        var sum = lanes[0] + lanes[1] + lanes[2] + lanes[3];
        for (; i < count; i++)
            sum += source[i];
        return sum;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void AddRow(float* source, nint count, double* target, nint stride)
    {
        nint i = 0;
        for (; stride == 1 && i <= count - Lanes; i += Lanes)
            (Vector256.Load(target + i) + LoadAsDoubles(source + i)).Store(target + i);
        for (; i < count; i++)
            target[i * stride] += source[i];
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<double> LoadAsDoubles(float* source) => Vector256.WidenLower(Vector128.Load(source).ToVector256Unsafe());
}
