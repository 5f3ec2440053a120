using TorchSharp;
using static TorchSharp.torch;

namespace Starling.Training.Devices;

/// <summary>
/// Operations of a tensor and a number. TorchSharp wraps a number in a temporary Scalar, passes its native handle to libtorch and does not
/// keep
/// the Scalar alive, so that a garbage collection on another thread may free it during the call. Here each Scalar lives until the call has
/// returned. The build refuses other uses: BannedSymbols.txt.
/// </summary>
internal static class NumberOperations
{
#pragma warning disable RS0030 // The one place that makes Scalars. Static and `using` references keep them alive.
    private static readonly Scalar _one = 1;

    /// <summary>x ← value.</summary>
    public static Tensor FillWith(this Tensor x, float value)
    {
        using Scalar held = value;
        return x.fill_(held);
    }

    /// <summary>a·x, a new tensor.</summary>
    public static Tensor Times(this Tensor x, float a)
    {
        using Scalar held = a;
        return x.mul(held);
    }

    /// <summary>x ← a·x.</summary>
    public static Tensor TimesInPlace(this Tensor x, float a)
    {
        using Scalar held = a;
        return x.mul_(held);
    }

    /// <summary>x + b, a new tensor.</summary>
    public static Tensor Plus(this Tensor x, float b)
    {
        using Scalar held = b;
        return x.add(held, _one);
    }

    /// <summary>x + b for whole numbers, a new tensor.</summary>
    public static Tensor Plus(this Tensor x, long b)
    {
        using Scalar held = b;
        return x.add(held, _one);
    }

    /// <summary>x + y with broadcasting, a new tensor.</summary>
    public static Tensor Plus(this Tensor x, Tensor y) => x.add(y, _one);

    /// <summary>x ← x + b.</summary>
    public static Tensor PlusInPlace(this Tensor x, float b)
    {
        using Scalar held = b;
        return x.add_(held, _one);
    }

    /// <summary>x ← x + y; TorchSharp's add_(y) makes a temporary Scalar 1.</summary>
    public static Tensor PlusInPlace(this Tensor x, Tensor y) => x.add_(y, _one);

    /// <summary>x ← x + a·y.</summary>
    public static Tensor PlusScaledInPlace(this Tensor x, float a, Tensor y)
    {
        using Scalar held = a;
        return x.add_(y, held);
    }

    /// <summary>Where x ≥ b, a new tensor of truth values.</summary>
    public static Tensor IsAtLeast(this Tensor x, float b)
    {
        using Scalar held = b;
        return x.ge(held);
    }

    /// <summary>Clamps x, with a derivative of 0 at both bounds.</summary>
    public static Tensor ApplyHardtanh(this Tensor x, float low, float high)
    {
        using Scalar heldLow = low;
        using Scalar heldHigh = high;

        // In TorchSharp 0.107, Tensor.hardtanh leaves values outside the bounds, and the derivative of clamp is 1 at the bounds.
        var isInside = x.gt(heldLow).logical_and(x.lt(heldHigh));
        return where(isInside, x, x.detach().clamp(heldLow, heldHigh));
    }

    /// <summary>x for x &gt; 0, and slope·x otherwise.</summary>
    public static Tensor ApplyLeakyRelu(this Tensor x, float slope)
    {
        using Scalar held = slope;
        return x.leaky_relu(held);
    }

    /// <summary>x for x &gt; 0, and α·(exp(x) − 1) otherwise.</summary>
    public static Tensor ApplyElu(this Tensor x, float alpha)
    {
        using Scalar held = alpha;
        return x.elu(held, _one, _one);
    }
#pragma warning restore RS0030
}
