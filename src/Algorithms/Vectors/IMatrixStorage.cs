namespace Starling.Algorithms.Vectors;

/// <summary>A <see cref="VectorStorage"/> that can multiply matrices where its numbers are.</summary>
internal interface IMatrixStorage
{
    /// <summary>this ← this + Σ_k (scale·b[:, k])·a[k, :], with k ascending and every operation rounded to float32.</summary>
    /// <param name="scale">Factor of the product.</param>
    /// <param name="b">Shape (rows, rank), row by row.</param>
    /// <param name="a">Shape (rank, columns), row by row.</param>
    /// <param name="rank">The inner dimension.</param>
    void AddProduct(float scale, VectorStorage b, VectorStorage a, int rank);
}
