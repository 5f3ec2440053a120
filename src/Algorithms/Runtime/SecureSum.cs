namespace Starling.Algorithms.Runtime;

/// <summary>
/// The server's sum under secure aggregation. Each client computes its own contribution and quantizes it (<see cref="SecureRounding"/>),
/// so uploads and sums have the same layout, <see cref="Integers"/>, and can be added in any order.
/// </summary>
/// <param name="shape">The shape of the algorithm's contributions.</param>
/// <param name="grid">The grid to which vectors are rounded.</param>
/// <param name="like">A vector with the model's length and device.</param>
internal sealed class SecureSum(PartShape shape, SecureGrid grid, Vector like) : IUploadSum
{
    /// <summary>Scalars are multiples of 2⁻²⁰ up to 2³¹, so the sum over 4,096 clients fits in 64 bits.</summary>
    public const double NumberSteps = 1 << 20, LargestNumber = 1L << 31;

    private readonly IntegerSums _sums = new(new(shape.Numbers, shape.Vectors, like.Length, grid.Bits));

    public PartShape Shape => shape;

    public SecureGrid Grid => grid;

    /// <summary>The layout of an upload and of a sum.</summary>
    public IntegerLayout Integers => _sums.Layout;

    public StateCodec Codec => _sums;

    /// <summary>Returns the fraction of the elements that were clipped, from 0 to 1.</summary>
    /// <param name="sum">The result of <see cref="Add"/>.</param>
    /// <param name="clients">Number of clients in the sum, at least 1.</param>
    public double CutShare(object sum, int clients) =>
        Math.Clamp((double)Integers.NumbersOf(((WireBuffer)sum).Bytes)[^1] / Math.Max(1, Integers.Elements) / clients, 0, 1);

    // Integers are always finite, and a masked upload does not reveal its norm.
    public double Inspect(Upload<WireBuffer> upload, int round)
    {
        _sums.Checked(upload.Message);
        return 0;
    }

    public object Add(object? sum, Upload<WireBuffer> upload, int round)
    {
        if (sum is null)
            return _sums.Decode(upload.Message);
        Integers.Add(((WireBuffer)sum).Bytes, _sums.Checked(upload.Message).Bytes);
        return sum;
    }

    public object Merge(object left, object right)
    {
        Integers.Add(((WireBuffer)left).Bytes, ((WireBuffer)right).Bytes);
        _sums.Recycle(right);
        return left;
    }

    public object Total(object sum)
    {
        using var scope = new VectorScope();
        var bytes = ((WireBuffer)sum).Bytes;
        var (numbers, vectors) = (new Queue<double>(), new Queue<Vector>());
        foreach (var number in Integers.NumbersOf(bytes)[..^1])
            numbers.Enqueue(number / NumberSteps);
        for (var i = 0; i < Integers.Vectors; i++)
            vectors.Enqueue(VectorOf(Integers.VectorOf(bytes, i)));
        foreach (var vector in vectors)
            scope.Keep(vector);
        _sums.Recycle(sum);
        return shape.Join(numbers, vectors);
    }

    private Vector VectorOf(ReadOnlySpan<byte> elements)
    {
        var vector = new Vector(new FlatStorage(Integers.Dim));
        var wide = MemoryMarshal.Cast<float, int>(vector.Writable);
        if (Grid.Bits == 32)
        {
            MemoryMarshal.Cast<byte, int>(elements).CopyTo(wide);
        }
        else
        {
            var narrow = MemoryMarshal.Cast<byte, short>(elements);
            for (var i = 0; i < wide.Length; i++)
                wide[i] = narrow[i];
        }

        GridRounding.Scale(wide, Grid, vector.Writable);
        return like.Storage is FlatStorage ? vector : like.Like(vector.Values);
    }
}

/// <summary>Sums of integers, which are their own encoding.</summary>
internal sealed class IntegerSums(IntegerLayout layout) : StateCodec
{
    public IntegerLayout Layout => layout;

    public override int Size(object state) => ((WireBuffer)state).Length;

    public override WireBuffer Encode(object state) => WireBuffer.Of(((WireBuffer)state).Bytes);

    public override object Decode(WireBuffer encoded) => WireBuffer.Of(Checked(encoded).Bytes);

    public override byte[] Digest(object state) => Fingerprint.Of(((WireBuffer)state).Bytes);

    public override void Recycle(object state, object? by = null)
    {
        if (!ReferenceEquals(state, by))
            ((WireBuffer)state).Recycle();
    }

    internal override void VisitVectors(object state, Action<Vector> visit)
    {
    }

    /// <summary>The same buffer.</summary>
    /// <exception cref="CodecException">It has another length than integers have.</exception>
    public WireBuffer Checked(WireBuffer integers) => integers.Length == layout.Length
        ? integers
        : throw new CodecException(
            $"A secure aggregation vector must have {layout.Length} bytes in this experiment, but {integers.Length} bytes were received.");
}
