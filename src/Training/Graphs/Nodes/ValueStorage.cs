using System.Numerics.Tensors;

namespace Starling.Training.Graphs.Nodes;

/// <summary>The numbers of a value and their deltas during one pass. Views of a value, such as its reshaped forms, share them.</summary>
/// <param name="shape">The shape of any of these views.</param>
/// <param name="pool">Lends the buffers.</param>
/// <param name="sources">What the numbers are differentiable by.</param>
internal sealed class ValueStorage(ValueShape shape, BufferPool pool, DeltaSources sources)
{
    /// <summary>The numbers after each buffer that a vector may read and overwrite. Their content is undefined.</summary>
    public const int Slack = 16;

    private ScratchArray? _data;
    private ScratchArray? _deltas;
    private ScratchArray? _borrowed;
    private int _length;

    public DeltaSources Sources => sources;

    /// <summary>Whether the current backward pass must compute the deltas.</summary>
    public bool NeedsDeltas { get; private set; }

    /// <summary>Whether a reader has written deltas.</summary>
    public bool HasDeltas => _deltas is not null;

    public Span<float> Data => _data!.Span[.._length];

    public Span<float> Deltas => _deltas!.Span[.._length];

    /// <summary><see cref="Data"/> and its <see cref="Slack"/>.</summary>
    public Span<float> PaddedData => _data!.Span;

    /// <summary><see cref="Deltas"/> and their <see cref="Slack"/>.</summary>
    public Span<float> PaddedDeltas => _deltas!.Span;

    /// <summary>Borrows a buffer for the data of a new pass.</summary>
    public void Allocate(int samples)
    {
        _length = shape.IsBatched ? samples * shape.Size : shape.Size;
        _data = pool.Rent(_length + Slack);
        _deltas = null;
    }

    /// <summary>Starts a new pass with data that is already in a block. The block needs room for the <see cref="Slack"/>.</summary>
    public void UseBlock(FloatBlock block, int samples)
    {
        _length = samples * shape.Size;
        _data = _borrowed ??= new();
        _data.Borrow(block, _length + Slack);
        _deltas = null;
    }

    /// <summary>Returns the buffers to their pool.</summary>
    public void Release()
    {
        if (_data is not null && _data != _borrowed)
            pool.Return(_data);
        if (_deltas is not null)
            pool.Return(_deltas);
        _data = null;
        _deltas = null;
    }

    public void StartBackward(DeltaSources wanted) => NeedsDeltas = (sources & wanted) != 0;

    /// <summary>Returns the deltas for a reader. The first reader must overwrite them, and the others must add to them.</summary>
    public Span<float> TakeDeltas(out bool adds)
    {
        adds = HasDeltas;
        _deltas ??= pool.Rent(_length + Slack);
        return Deltas;
    }

    /// <summary>Returns the deltas for a reader that always adds to them. They start as zeros.</summary>
    public Span<float> TakeDeltasToAdd()
    {
        var deltas = TakeDeltas(out var adds);
        if (!adds)
            deltas.Clear();
        return deltas;
    }

    /// <summary>Adds the deltas of a value with the same size and layout. If there were none, it takes over their buffer instead.</summary>
    public void ReceiveDeltas(ValueStorage from)
    {
        if (HasDeltas)
        {
            TensorPrimitives.Add(Deltas, from.Deltas, Deltas);
            return;
        }

        _deltas = from._deltas;
        from._deltas = null;
    }
}

/// <summary>The tensors for whose gradient a value needs deltas.</summary>
[Flags]
internal enum DeltaSources
{
    None = 0,
    Parameters = 1,
    Samples = 2,
}
