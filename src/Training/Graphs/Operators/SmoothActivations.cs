using Starling.Training.Graphs.Nodes;
using static TorchSharp.torch;

namespace Starling.Training.Graphs.Operators;

/// <summary>σ(x) = 1 / (1 + exp(−x)).</summary>
internal readonly struct Sigmoid : IActivation
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    F IActivation.Apply<F>(F x) => VectorMath<F>.Sigmoid(x);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    F IActivation.PropagateBack<F>(F x, F y, F delta) => delta * (1 - y) * y;

    public Tensor ApplyTorch(Tensor x) => x.sigmoid();
}

/// <summary>The hyperbolic tangent. With m = exp(−2|x|) − 1, its magnitude is −m / (2 + m), which does not cancel near 0.</summary>
internal readonly struct Tanh : IActivation
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    F IActivation.Apply<F>(F x)
    {
        var m = VectorMath<F>.ExpMinusOne(F.Abs(x) * -2);
        return F.IfLess(x, 0, m, 0 - m) / (m + 2);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    F IActivation.PropagateBack<F>(F x, F y, F delta) => delta * (1 - y) * (1 + y);

    public Tensor ApplyTorch(Tensor x) => x.tanh();
}

/// <summary>x·σ(x).</summary>
internal readonly struct Silu : IActivation
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    F IActivation.Apply<F>(F x) => x * VectorMath<F>.Sigmoid(x);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    F IActivation.PropagateBack<F>(F x, F y, F delta)
    {
        var gate = VectorMath<F>.Sigmoid(x);
        return delta * F.Fma(y, 1 - gate, gate);
    }

    public Tensor ApplyTorch(Tensor x) => x.silu();
}

/// <summary>x for x &gt; 0, and α·(exp(x) − 1) otherwise.</summary>
internal readonly struct Elu(float alpha) : IActivation
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    F IActivation.Apply<F>(F x) => F.IfLess(0, x, x, VectorMath<F>.ExpMinusOne(0 - F.Abs(x)) * alpha);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    F IActivation.PropagateBack<F>(F x, F y, F delta) => F.IfLess(0, x, delta, delta * alpha * VectorMath<F>.Exp(0 - F.Abs(x)));

    public Tensor ApplyTorch(Tensor x) => x.ApplyElu(alpha);
}

/// <summary>x·Φ(x), where Φ is the distribution function of the standard normal distribution.</summary>
internal readonly struct Gelu : IActivation
{
    private const float DensityAtZero = 0.39894228f;

    /// <summary>Creates the operator for this function or its approximation.</summary>
    public static Operator Read(Attributes attributes) => attributes.ReadText("approximate") switch
    {
        "none" => new ActivationOperator<Gelu>(default),
        "tanh" => new ActivationOperator<TanhGelu>(default),
        _ => throw new InputException("'approximate' must be \"none\" or \"tanh\""),
    };

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    F IActivation.Apply<F>(F x) => x * VectorMath<F>.NormalDistribution(x);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    F IActivation.PropagateBack<F>(F x, F y, F delta) =>
        delta * F.Fma(x * VectorMath<F>.Exp(x * x * -0.5f), DensityAtZero, VectorMath<F>.NormalDistribution(x));

    public Tensor ApplyTorch(Tensor x) => x.gelu();
}

/// <summary>x·(1 + tanh u) / 2 with u = √(2/π)·(x + 0.044715·x³). It is computed as x·σ(2u), which does not cancel for x &lt; 0.</summary>
internal readonly struct TanhGelu : IActivation
{
    private const float Linear = 1.5957691f;
    private const float Cubic = Linear * 0.044715f;

    // Beyond this magnitude, σ(2u) is exactly 0 or 1.
    private const float Saturation = 20;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    F IActivation.Apply<F>(F x) => x * VectorMath<F>.Sigmoid(x * F.Fma(x * x, Cubic, Linear));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    F IActivation.PropagateBack<F>(F x, F y, F delta)
    {
        var bounded = VectorMath<F>.Clamp(x, -Saturation, Saturation);
        var square = bounded * bounded;
        var tail = VectorMath<F>.Sigmoid((0 - F.Abs(bounded)) * F.Fma(square, Cubic, Linear));
        var gate = F.IfLess(x, 0, tail, 1 - tail);
        return delta * F.Fma(bounded * tail * (1 - tail), F.Fma(square, 3 * Cubic, Linear), gate);
    }

    // TorchSharp's gelu has no argument for the approximation.
    public Tensor ApplyTorch(Tensor x)
    {
        var bounded = x.ApplyHardtanh(-Saturation, Saturation);
        return x.mul(bounded.mul(bounded).Times(Cubic).Plus(Linear).mul(bounded).sigmoid());
    }
}
