namespace Starling.Training.Networks.Pooled;

/// <summary>The vectors of integers with which sparse terms are listed, one candidate in each lane.</summary>
/// <typeparam name="T">The implementing type.</typeparam>
/// <typeparam name="V">The vector.</typeparam>
internal unsafe interface ITermLanes<T, V>
    where T : struct, ITermLanes<T, V>
    where V : unmanaged
{
    static abstract int Count { get; }

    /// <summary>The numbers from 0 to <see cref="Count"/> − 1.</summary>
    static abstract V Indices { get; }

    /// <summary>Call this before a loop, because it may create a table.</summary>
    static abstract T CreateAppender();

    static abstract V Spread(int x);
    static abstract V Load(int* from);
    static abstract V Add(V x, V y);
    static abstract V Subtract(V x, V y);
    static abstract V Multiply(V x, V y);
    static abstract V Min(V x, V y);
    static abstract V Max(V x, V y);

    /// <summary>Selects the lanes in which 0 ≤ x &lt; length.</summary>
    static abstract V SelectInRange(V x, V length);

    /// <summary>Selects the lanes in which x = y, among the first <paramref name="count"/>.</summary>
    static abstract V SelectEqual(V x, V y, int count);

    /// <summary>Appends the selected lanes in order, and returns the new end. It always overwrites <see cref="Count"/> terms.</summary>
    SparseTerm* Append(SparseTerm* end, V isSelected, V offsets, float* factors);
}
