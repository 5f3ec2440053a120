namespace Starling.Algorithms.Vectors;

/// <summary>The updates of several clients, not added up. A sum of two is both, one behind the other.</summary>
/// <param name="clients">The clients, ascending.</param>
/// <param name="vectors">Their updates, each of shape (d).</param>
internal sealed class Gathered(int[] clients, Vector[] vectors)
{
    public int[] Clients => clients;

    public Vector[] Vectors => vectors;
}
