namespace Starling.Algorithms.Distributed;

/// <summary>A vector with its padding: the entries of each segment's padding are equal, so one number stands for them.</summary>
/// <param name="Value">Shape (d).</param>
/// <param name="Padding">One number per segment.</param>
internal readonly record struct Padded(Vector Value, float[] Padding)
{
    /// <summary>The squared norm of each segment without its padding, or null if they have not been computed.</summary>
    public double[]? SquaredNorms { get; init; }
}

/// <summary>C(u) = (‖u‖₂/√dim u)·sgn(u) with sgn(0) = +1, segment by segment.</summary>
internal static class OneBit
{
    /// <summary>a·x + b·y + e, which may overwrite y. Only e has padding.</summary>
    public static Padded Sum((double Factor, Vector Value) x, (double Factor, Vector Value) y, Padded e, Segment[] segments)
    {
        if (y.Value.Storage is not FlatStorage)
            return new(Vector.Sum(x, y, (1, e.Value)), e.Padding);
        var squaredNorms = new double[segments.Length];
        foreach (var (i, segment) in segments.Index())
        {
            var range = segment.Offset..(segment.Offset + segment.Length);
            squaredNorms[i] = Reductions.SumAndSquare(
                (float)x.Factor, x.Value.Values[range], (float)y.Factor, y.Value.Writable[range], e.Value.Values[range]);
        }

        return new(y.Value, e.Padding) { SquaredNorms = squaredNorms };
    }

    /// <summary>C(u). The padding of the result holds ±scale for every segment, also for one without padding.</summary>
    public static Padded Compress(Padded u, Segment[] segments)
    {
        var compressed = new Padded(u.Value.Empty(), ComputeScales(u, segments));
        foreach (var (i, (offset, length, _, _)) in segments.Index())
            compressed.Value.Slice(offset, length).Storage.Sign(MathF.Abs(compressed.Padding[i]), u.Value.Slice(offset, length).Storage);
        return compressed;
    }

    /// <summary>C(u) as a packet, and u − C(u), which overwrites u. In host memory, C(u) never exists as a dense vector.</summary>
    public static (Packet Compressed, Padded Error) Pack(Padded u, Segment[] segments)
    {
        if (u.Value.Storage is not FlatStorage)
        {
            var compressed = Compress(u, segments);
            return (new(compressed.Value, new OneBitEncoding(segments, compressed.Padding)), TakeError(u, compressed, segments));
        }

        var scales = ComputeScales(u, segments);
        var encoding = new OneBitEncoding(segments, scales);
        var encoded = new EncodedVector(encoding, u.Value.Length) { IsFinite = Array.TrueForAll(scales, float.IsFinite) };
        encoding.WriteAndSubtract(u.Value.Writable, encoded.Bytes);
        return (new(encoded), new(u.Value, SubtractPadding(u.Padding, scales, segments)));
    }

    /// <summary>u − C(u), which overwrites u. It is 0 for padding that does not exist.</summary>
    public static Padded TakeError(Padded u, Padded compressed, Segment[] segments)
    {
        u.Value.Blend(1, -1, compressed.Value);
        return new(u.Value, SubtractPadding(u.Padding, compressed.Padding, segments));
    }

    // The scale of each segment, with the sign of its padding.
    private static float[] ComputeScales(Padded u, Segment[] segments)
    {
        var squaredNorms = u.SquaredNorms ?? u.Value.Storage.ComputeSquaredNorms(
            Array.ConvertAll(segments, segment => u.Value.Slice(segment.Offset, segment.Length).Storage));
        var scales = new float[segments.Length];
        foreach (var (i, (_, length, padding, _)) in segments.Index())
        {
            var squares = squaredNorms[i] + (padding * (double)u.Padding[i] * u.Padding[i]);
            var scale = (float)Math.Sqrt(squares / Math.Max(1, length + padding));
            scales[i] = u.Padding[i] >= 0 ? scale : -scale;
        }

        return scales;
    }

    private static float[] SubtractPadding(float[] padding, float[] compressed, Segment[] segments) =>
        [.. segments.Select((segment, i) => segment.Padding > 0 ? padding[i] - compressed[i] : 0)];
}
