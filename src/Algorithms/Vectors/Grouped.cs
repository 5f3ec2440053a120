namespace Starling.Algorithms.Vectors;

/// <summary>One value for each of some numbered groups. Adding two of these adds the values of the groups that both have.</summary>
/// <param name="groups">The groups, in ascending order.</param>
/// <param name="values">Their values.</param>
internal class Grouped<T>(int[] groups, T[] values)
    where T : class
{
    public int[] Groups => groups;

    public T[] Values => values;
}
