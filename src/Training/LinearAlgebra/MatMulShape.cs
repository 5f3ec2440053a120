namespace Starling.Training.LinearAlgebra;

/// <summary>Sizes of a product: op(A) is m×k, op(B) is k×n, C is m×n, all dense and row-major.</summary>
/// <param name="M">Rows of C.</param>
/// <param name="N">Columns of C.</param>
/// <param name="K">Terms of each sum.</param>
/// <param name="TransposeA">Whether A is stored as k×m.</param>
/// <param name="TransposeB">Whether B is stored as n×k.</param>
internal readonly record struct MatMulShape(int M, int N, int K, bool TransposeA = false, bool TransposeB = false)
{
    /// <summary>Checks that the operands are large enough, before any of them is read or written.</summary>
    /// <exception cref="ArgumentException">One of them is not.</exception>
    public void Check(int a, int b, int c)
    {
        if (M < 0 || N < 0 || K < 0 || (long)M * K > a || (long)K * N > b || (long)M * N > c)
            throw new ArgumentException($"A {M}×{K} by {K}×{N} matrix multiplication does not fit operands of {a}, {b} and {c} elements.");
    }
}
