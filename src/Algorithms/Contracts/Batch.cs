namespace Starling.Algorithms.Contracts;

/// <summary>A mini-batch, given as indices into the client's own samples 0 … n_i − 1.</summary>
public readonly struct Batch
{
    private readonly int[]? _order;
    private readonly int _start;

    /// <summary>
    /// Creates a batch from a slice of a sample order. It is not augmented: <c>data.augment</c> applies only to the batches of local steps.
    /// </summary>
    /// <param name="order">Sample indices. The array is not copied, so do not change it while the batch is in use.</param>
    /// <param name="start">Position of the first sample in the order.</param>
    /// <param name="count">Number of samples.</param>
    public Batch(int[] order, int start, int count) => (_order, _start, Count) = (order, start, count);

    private Batch(int count) => Count = count;

    /// <summary>Number of samples.</summary>
    public int Count { get; }

    /// <summary>Whether the batch is the client's whole dataset in file order, in which case <see cref="Rows"/> is empty.</summary>
    public bool IsFull => _order is null;

    /// <summary>Sample indices; empty for a full batch.</summary>
    public ReadOnlySpan<int> Rows => _order is null ? default : _order.AsSpan(_start, Count);

    /// <summary>The random numbers for data augmentation, or null if the samples are not augmented.</summary>
    internal SampleDraws? Draws { get; init; }

    /// <summary>Whether the layers that own the module's changing buffers compute in evaluation mode.</summary>
    internal bool FreezesBuffers { get; init; }

    /// <summary>Creates a batch of all <paramref name="samples"/> samples in file order, without augmentation.</summary>
    public static Batch Full(int samples) => new(samples);

    /// <summary>Returns a batch with other samples but the same augmentation draws at each position.</summary>
    /// <param name="rows">Sample indices, one per position.</param>
    internal Batch With(int[] rows) => new(rows, 0, rows.Length) { Draws = Draws, FreezesBuffers = FreezesBuffers };

    /// <summary>Returns the sample at one position as a batch of its own. Not valid for a full batch.</summary>
    internal Batch At(int place) =>
        new(_order!, _start + place, 1) { Draws = Draws is { } draws ? draws with { First = draws.First + place } : null };
}
