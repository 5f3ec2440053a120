namespace Starling.Algorithms.Vectors;

/// <summary>The individual updates of several clients. Adding two of these concatenates them.</summary>
/// <param name="clients">The clients, ascending.</param>
/// <param name="vectors">Their updates, each of shape (d).</param>
internal sealed class Gathered(int[] clients, Vector[] vectors) : Grouped<Vector>(clients, vectors)
{
    public int[] Clients => Groups;

    public Vector[] Vectors => Values;
}
