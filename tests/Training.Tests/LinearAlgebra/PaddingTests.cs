namespace Starling.Training.Tests.LinearAlgebra;

public sealed unsafe class PaddingTests
{
    // At every width of vectors, 61 columns end within the last vector of 64.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void APackedOperand_KeepsNoSubnormalNumberOfEarlierWork(bool isTransposed)
    {
        const int rows = 128, columns = 61, terms = 64;
        var scratch = new Span<float>(Scratch.Operand<float>(1 << 16), terms * 64);
        scratch.Fill(float.Epsilon);
        var ones = Enumerable.Repeat(1f, terms * 256).ToArray();
        var product = new float[rows * columns];

        // Rows of B that are 1,024 bytes apart are packed even if B is not transposed.
        MatMul.Multiply(new(rows, columns, terms, TransposeB: isTransposed) { StrideB = 256 }, 2, ones, ones, 0, product);

        Assert.All(product, sum => Assert.Equal(2 * terms, sum));
        Assert.DoesNotContain(float.Epsilon, scratch.ToArray());
    }
}
