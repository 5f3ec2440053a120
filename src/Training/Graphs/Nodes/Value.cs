namespace Starling.Training.Graphs.Nodes;

/// <summary>The order in which native kernels store the elements of a tensor.</summary>
internal enum ValueLayout
{
    /// <summary>Row-major in PyTorch's axes.</summary>
    Plain,

    /// <summary>Row-major after moving axis 1 to the end.</summary>
    ChannelsLast,
}

/// <summary>A tensor that native layers read and write.</summary>
/// <param name="Storage">Its numbers and their deltas.</param>
/// <param name="Shape">Its shape.</param>
/// <param name="Layout">The order of its elements.</param>
internal sealed record Value(ValueStorage Storage, ValueShape Shape, ValueLayout Layout)
{
    /// <summary>The elements of the whole batch.</summary>
    public Span<float> Data => Storage.Data;

    /// <summary>The derivatives of the loss by <see cref="Data"/>.</summary>
    public Span<float> Deltas => Storage.Deltas;

    /// <inheritdoc cref="ValueStorage.NeedsDeltas"/>
    public bool NeedsDeltas => Storage.NeedsDeltas;

    /// <summary>Tests whether the elements are in the given order. With one channel or one position, both orders are the same.</summary>
    public bool HasLayout(ValueLayout layout) => layout == Layout || Shape.Channels == 1 || Shape.Positions == 1;

    /// <summary>Returns the distance between two neighbours along each axis, in elements.</summary>
    public int[] ComputeStrides()
    {
        var order = Enumerable.Range(0, Shape.Rank).ToList();
        if (Layout == ValueLayout.ChannelsLast && Shape.Rank > 2)
        {
            order.Remove(1);
            order.Add(1);
        }

        var strides = new int[Shape.Rank];
        var stride = 1;
        for (var i = order.Count - 1; i >= 0; i--)
        {
            strides[order[i]] = stride;
            stride *= Shape.Sizes[order[i]];
        }

        return strides;
    }
}
