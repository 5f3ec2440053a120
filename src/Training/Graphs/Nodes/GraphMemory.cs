using Starling.Training.Networks.Residual;

namespace Starling.Training.Graphs.Nodes;

/// <summary>
/// The working memory that all modes of one network share. Values borrow their buffers for a part of a pass, so a pass without
/// gradients reuses a few buffers, and the backward pass stores deltas where it no longer needs activations.
/// </summary>
internal sealed class GraphMemory
{
    private readonly Dictionary<(int Size, bool IsBatched), BufferPool> _pools = [];

    public ConvolutionMemory Convolutions { get; } = new();

    /// <summary>Returns the buffers for all tensors that have the size of the given one.</summary>
    public BufferPool FindPool(ValueShape shape)
    {
        var key = (shape.Size, shape.IsBatched);
        if (!_pools.TryGetValue(key, out var pool))
            _pools[key] = pool = new();
        return pool;
    }

    /// <summary>Takes back all buffers. Those of the previous pass become invalid.</summary>
    public void Reset()
    {
        foreach (var pool in _pools.Values)
            pool.Reset();
    }
}

/// <summary>Buffers for tensors of one size per sample.</summary>
internal sealed class BufferPool
{
    private readonly List<ScratchArray> _all = [];
    private readonly Stack<ScratchArray> _free = [];

    /// <summary>Lends the buffer that was returned last, which is the most likely to be in a cache. Its content is undefined.</summary>
    public ScratchArray Rent(int length)
    {
        if (!_free.TryPop(out var buffer))
        {
            buffer = new();
            _all.Add(buffer);
            _free.EnsureCapacity(_all.Count);
        }

        buffer.Take(length);
        return buffer;
    }

    public void Return(ScratchArray buffer) => _free.Push(buffer);

    // Every pass starts with the same order, so that large evaluation batches enlarge only the first few buffers.
    public void Reset()
    {
        _free.Clear();
        for (var i = _all.Count - 1; i >= 0; i--)
            _free.Push(_all[i]);
    }
}
