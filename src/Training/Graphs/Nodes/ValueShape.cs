namespace Starling.Training.Graphs.Nodes;

/// <summary>The shape of a tensor in a graph, with PyTorch's axes.</summary>
internal sealed class ValueShape
{
    /// <param name="sizes">The length of each axis. If the tensor is batched, the first one is that for a single sample.</param>
    /// <param name="isBatched">Whether the first axis grows with the batch.</param>
    /// <param name="isIndex">Whether the elements are integers.</param>
    /// <exception cref="InputException">An axis is empty, or the tensor has 2³¹ elements or more.</exception>
    public ValueShape(IEnumerable<int> sizes, bool isBatched, bool isIndex = false)
    {
        Sizes = [.. sizes];
        IsBatched = isBatched;
        IsIndex = isIndex;
        GraphCheck.Require(Sizes.All(size => size > 0), "a tensor would have an empty axis");
        GraphCheck.Require(Rank > 0 || !isBatched, "a tensor would lose its batch axis");
        var elements = Sizes.Aggregate(1.0, (product, size) => product * size);
        GraphCheck.Require(elements <= int.MaxValue, $"a tensor would have more than {int.MaxValue:N0} elements");
        Size = (int)elements;
    }

    public int[] Sizes { get; }

    /// <summary>Whether the tensor depends on the samples. Otherwise it is the same for every batch, as a parameter is.</summary>
    public bool IsBatched { get; }

    /// <summary>Whether the elements are integers. They have no gradient, and native kernels store them as float32.</summary>
    public bool IsIndex { get; }

    public int Rank => Sizes.Length;

    /// <summary>The number of elements per sample, or of the whole tensor if it is not batched.</summary>
    public int Size { get; }

    /// <summary>The length of axis 1, or 1 if there is none.</summary>
    public int Channels => Rank > 1 ? Sizes[1] : 1;

    /// <summary>The product of the axes after the channels.</summary>
    public int Positions => Rank > 2 ? Size / Sizes[0] / Sizes[1] : 1;

    /// <summary>Returns the shape of a batch of float32 samples with the given axes.</summary>
    public static ValueShape OfSamples(params IEnumerable<int> sizes) => new([1, .. sizes], isBatched: true);

    /// <summary>Returns a shape with other axes, but the same element type and dependence on the batch.</summary>
    public ValueShape WithSizes(IEnumerable<int> sizes) => new(sizes, IsBatched, IsIndex);

    public bool HasSameAxes(ValueShape other) => IsBatched == other.IsBatched && Sizes.SequenceEqual(other.Sizes);

    /// <summary>Returns the length of each axis for a batch.</summary>
    public long[] ToTorch(long samples)
    {
        long[] sizes = [.. Sizes.Select(size => (long)size)];
        if (IsBatched)
            sizes[0] *= samples;
        return sizes;
    }

    /// <summary>Returns the shape as a graph file has it, where −k stands for k times the batch size.</summary>
    public override string ToString() => $"[{string.Join(", ", ToTorch(-1))}]";
}
