namespace Starling.Algorithms.Catalogue;

/// <summary>An immutable list with value equality, for use in records.</summary>
/// <typeparam name="T">The type of the items.</typeparam>
/// <param name="items">The items, copied.</param>
public sealed class ValueList<T>(IEnumerable<T> items) : IReadOnlyList<T>, IEquatable<ValueList<T>>
{
    private readonly T[] _items = [.. items];

    /// <inheritdoc/>
    public int Count => _items.Length;

    /// <inheritdoc/>
    public T this[int index] => _items[index];

    /// <inheritdoc/>
    public bool Equals(ValueList<T>? other) => other is not null && _items.AsSpan().SequenceEqual(other._items);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as ValueList<T>);

    /// <inheritdoc/>
    public override int GetHashCode() => _items.Aggregate(0, (hash, item) => HashCode.Combine(hash, item));

    /// <inheritdoc/>
    public IEnumerator<T> GetEnumerator() => _items.AsEnumerable().GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}

/// <summary>A value that is either one of a few words or a file, such as <c>zeros</c> or <c>{ path: init.npz }</c>.</summary>
/// <param name="Word">The word, or null if a file was given.</param>
/// <param name="Path">Full path of the file, or null if a word was given.</param>
public sealed record WordOrFile(string? Word, string? Path);
