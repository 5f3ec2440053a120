namespace Starling.Training.Networks.Residual;

/// <summary>A formula for the channels of one row, written once for all vector widths.</summary>
internal interface IChannelStep
{
    /// <summary>Computes one vector of channels, starting at channel c.</summary>
    void Apply<F>(nint c)
        where F : struct, IFloats<F>;
}

/// <summary>A few rows of <see cref="Channels{F}.Moments"/>, during which the sums stay in registers.</summary>
internal readonly unsafe struct MomentsStep(float* z, int rows, nint channels, float* mean, float* first, float* second) : IChannelStep
{
    public const int MaxRows = 8;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Apply<F>(nint c)
        where F : struct, IFloats<F>
    {
        var centre = F.Load(mean[c]);
        var sum = F.Load(first[c]);
        var squares = F.Load(second[c]);
        for (nint at = c, end = rows * channels; at < end; at += channels)
        {
            var centred = F.Load(z[at]) - centre;
            sum += centred;
            squares = F.Fma(centred, centred, squares);
        }

        F.Store(sum, ref first[c]);
        F.Store(squares, ref second[c]);
    }
}

/// <summary>One row of <see cref="Channels{F}.Normalise"/>.</summary>
internal readonly unsafe struct NormaliseStep(float* z, ChannelAffine by, float* residual, Bounds bounds, float* y) : IChannelStep
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Apply<F>(nint c)
        where F : struct, IFloats<F>
    {
        F low = bounds.Low;
        F high = bounds.High;
        var value = F.Fma(F.Load(z[c]) - F.Load(by.Mean[c]), F.Load(by.Factor[c]), F.Load(by.Bias[c]));
        if (residual is not null)
            value += F.Load(residual[c]);
        value = F.IfLess(value, low, low, value);
        F.Store(F.IfLess(high, value, high, value), ref y[c]);
    }
}

/// <summary>One row of <see cref="Channels{F}.DeltaSums"/>.</summary>
internal readonly unsafe struct DeltaSumsStep(float* delta, float* y, Bounds bounds, float* z, float* mean, float* first, float* second)
    : IChannelStep
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Apply<F>(nint c)
        where F : struct, IFloats<F>
    {
        var output = F.Load(y[c]);
        var d = F.IfLess(bounds.Low, output, F.IfLess(output, bounds.High, F.Load(delta[c]), 0), 0);
        F.Store(d, ref delta[c]);
        F.Store(F.Load(first[c]) + d, ref first[c]);
        F.Store(F.Fma(d, F.Load(z[c]) - F.Load(mean[c]), F.Load(second[c])), ref second[c]);
    }
}

/// <summary>One row of <see cref="Channels{F}.NormaliseBack"/>.</summary>
internal readonly unsafe struct NormaliseBackStep(float* delta, float* weight, ChannelAffine by, float* z, float* into, bool adds)
    : IChannelStep
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Apply<F>(nint c)
        where F : struct, IFloats<F>
    {
        var rest = F.Fma(F.Load(z[c]) - F.Load(by.Mean[c]), F.Load(by.Factor[c]), F.Load(by.Bias[c]));
        var value = F.Fma(F.Load(delta[c]), F.Load(weight[c]), rest);
        if (adds)
            value += F.Load(into[c]);
        F.Store(value, ref into[c]);
    }
}
