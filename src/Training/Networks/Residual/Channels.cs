namespace Starling.Training.Networks.Residual;

/// <summary>
/// Passes over maps of shape (rows, channels). Every channel is computed on its own, so the width of the vectors changes no bit.
/// </summary>
internal static unsafe class Channels<F>
    where F : struct, IFloats<F>
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Copy(float* from, float* to, nint count)
    {
        nint c = 0;
        for (; c <= count - F.Count; c += F.Count)
            F.Store(F.Load(from[c]), ref to[c]);
        for (; c < count; c++)
            to[c] = from[c];
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Add(float* from, float* to, nint count)
    {
        nint c = 0;
        for (; c <= count - F.Count; c += F.Count)
            F.Store(F.Load(to[c]) + F.Load(from[c]), ref to[c]);
        for (; c < count; c++)
            to[c] += from[c];
    }

    /// <summary>Computes Σ (z − mean) and Σ (z − mean)² for each channel, over some chains of rows.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Moments(in NormalisedRows rows, ChannelSums sums, StepPart chains)
    {
        nint channels = sums.Channels;
        float* z = rows.Z, mean = rows.Affine.Mean;
        for (var chain = chains.Start; chain < chains.End; chain++)
        {
            var first = sums.StartChain(chain, out var range);
            for (var row = range.Start; row < range.End; row += MomentsStep.MaxRows)
            {
                var count = Math.Min(MomentsStep.MaxRows, range.End - row);
                VisitRow(new MomentsStep(z + (row * channels), count, channels, mean, first, first + channels), channels);
            }
        }
    }

    /// <summary>y ← clamp((z − mean)·factor + bias + residual), where the residual may be null. NaN stays NaN.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Normalise(in NormalisedRows rows, StepPart part)
    {
        nint channels = rows.Channels;
        for (nint at = part.Start * channels, end = part.End * channels; at < end; at += channels)
        {
            var added = rows.Residual is null ? null : rows.Residual + at;
            VisitRow(new NormaliseStep(rows.Z + at, rows.Affine, added, rows.Bounds, rows.Y + at), channels);
        }
    }

    /// <summary>Sets δ to 0 where y is not strictly within the bounds, and computes Σ δ and Σ δ·(z − mean) for each channel.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void DeltaSums(in NormalisedRows rows, ChannelSums sums, StepPart chains)
    {
        nint channels = sums.Channels;
        float* delta = rows.Deltas, y = rows.Y, z = rows.Z, mean = rows.Affine.Mean;
        for (var chain = chains.Start; chain < chains.End; chain++)
        {
            var first = sums.StartChain(chain, out var range);
            for (nint at = range.Start * channels, end = range.End * channels; at < end; at += channels)
                VisitRow(new DeltaSumsStep(delta + at, y + at, rows.Bounds, z + at, mean, first, first + channels), channels);
        }
    }

    /// <summary>Writes or adds δ·weight + (z − mean)·factor + bias. The result may take the place of δ.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void NormaliseBack(in NormalisedRows rows, StepPart part)
    {
        nint channels = rows.Channels;
        float* delta = rows.Deltas, z = rows.Z, into = rows.InputDeltas;
        for (nint at = part.Start * channels, end = part.End * channels; at < end; at += channels)
            VisitRow(new NormaliseBackStep(delta + at, rows.DeltaWeight, rows.Affine, z + at, into + at, rows.Adds), channels);
    }

    // Narrower vectors compute the end of a row, so at most three channels are left for scalars.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void VisitRow<TStep>(TStep step, nint channels)
        where TStep : struct, IChannelStep
    {
        nint c = 0;
        for (; c <= channels - F.Count; c += F.Count)
            step.Apply<F>(c);
        if (c == channels)
            return;
        for (; c <= channels - Floats4.Count; c += Floats4.Count)
            step.Apply<Floats4>(c);
        for (; c < channels; c++)
            step.Apply<Floats1>(c);
    }
}

/// <summary>The maps of a normalisation y = clamp(affine(z) + residual), each of shape (rows, channels). Unused ones are null.</summary>
internal unsafe struct NormalisedRows
{
    public float* Z, Y, Residual;

    /// <summary>The deltas of y and of z.</summary>
    public float* Deltas, InputDeltas;

    /// <summary>For each channel, the factor of y's delta in that of z.</summary>
    public float* DeltaWeight;

    public ChannelAffine Affine;
    public Bounds Bounds;
    public int Channels;

    /// <summary>Whether the deltas of z are added to <see cref="InputDeltas"/>.</summary>
    public bool Adds;

    /// <summary>Returns the maps from a row on.</summary>
    public readonly NormalisedRows Skip(int rows)
    {
        var offset = (nint)rows * Channels;
        return this with { Z = Move(Z), Y = Move(Y), Residual = Move(Residual), Deltas = Move(Deltas), InputDeltas = Move(InputDeltas) };

        float* Move(float* map) => map is null ? null : map + offset;
    }
}

/// <summary>The range to which values are clamped. Either end may be infinite.</summary>
internal readonly record struct Bounds(float Low, float High);

/// <summary>The function (z − mean)·factor + bias, with a value of each for every channel.</summary>
internal readonly unsafe struct ChannelAffine(float* mean, float* factor, float* bias)
{
    public readonly float* Mean = mean, Factor = factor, Bias = bias;
}
