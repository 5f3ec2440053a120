namespace Starling.Algorithms.Vectors;

/// <summary>Applies an elementwise update slice by slice, so that its vectors stay in the cache from one pass to the next.</summary>
internal static class Slices
{
    private const int Length = 8192;

    /// <summary>Whether a vector is in host memory, and long enough to gain from slices.</summary>
    public static bool Suit(Vector x) => x.Storage is FlatStorage && x.Length >= 4 * Length;

    /// <summary>Calls an update with the corresponding slices of some vectors. Its temporaries last for one slice.</summary>
    public static void Update(Vector[] vectors, Action<Vector[]> update)
    {
        var slices = new Vector[vectors.Length];
        for (var start = 0; start < vectors[0].Length; start += Length)
        {
            using var scope = new VectorScope();
            for (var i = 0; i < vectors.Length; i++)
                slices[i] = vectors[i].Slice(start, Math.Min(Length, vectors[i].Length - start));
            update(slices);
        }
    }

    /// <summary>Returns the results of a formula that does not mix elements, with the bits that whole vectors would give.</summary>
    /// <param name="count">The number of vectors that the formula returns.</param>
    public static Vector[] Map(Vector[] inputs, int count, Func<Vector[], Vector[]> formula)
    {
        Vector[] results = [.. Enumerable.Range(0, count).Select(_ => inputs[0].Empty())];
        Update([.. inputs, .. results], slices =>
        {
            var parts = formula(slices);
            for (var i = 0; i < count; i++)
                slices[inputs.Length + i].Set(parts[i]);
        });
        return results;
    }
}
