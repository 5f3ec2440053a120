namespace Starling.Algorithms.Tests.Numerics;

public sealed class SvdTests
{
    [Theory]
    [InlineData(5, 12, 5)]
    [InlineData(12, 5, 5)]
    [InlineData(9, 9, 2)]
    [InlineData(1, 7, 1)]
    [InlineData(4, 6, 0)]
    public void Terms_AreAsManyAsTheRank_Orthonormal_AndAddUpToTheMatrix(int rows, int columns, int rank)
    {
        var random = new RandomKey(3).Stream(Purpose.Synthetic);
        double[][] Normal(int count) => [.. new int[count].Select(_ => Array.ConvertAll(new int[rank], _ => random.NextNormal()))];
        var right = Normal(columns);
        var m = Array.ConvertAll(Normal(rows), left => Array.ConvertAll(right, column => Qr.Dot(left, column)));

        var terms = Svd.Largest(m, 20);

        Assert.Equal(rank, terms.Length);
        Assert.Equal(terms.OrderByDescending(term => term.S), terms);
        Assert.All(m, (row, i) => Assert.All(row, (value, j) => Assert.Equal(value, terms.Sum(t => t.S * t.U[i] * t.V[j]), 1e-10)));
        Assert.All(terms, a => Assert.All(terms, b =>
        {
            Assert.Equal(a == b ? 1 : 0, Qr.Dot(a.U, b.U), 1e-10);
            Assert.Equal(a == b ? 1 : 0, Qr.Dot(a.V, b.V), 1e-10);
        }));
    }
}
