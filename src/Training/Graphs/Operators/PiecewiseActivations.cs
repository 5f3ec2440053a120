using Starling.Training.Graphs.Nodes;
using static TorchSharp.torch;

namespace Starling.Training.Graphs.Operators;

/// <summary>Clamps each element, as ReLU6 does. A normalisation before it may compute it in the same loop.</summary>
internal sealed class HardtanhOperator(float low, float high) : ActivationOperator<Hardtanh>(new(low, high)), IClamp
{
    public float Low => Activation.Low;

    public float High => Activation.High;

    public static HardtanhOperator Read(Attributes attributes)
    {
        var low = attributes.ReadNumber("low");
        return new((float)low, (float)attributes.ReadNumber("high", min: low));
    }
}

/// <summary>Clamps x to a range. The derivative at both ends is 0.</summary>
internal readonly record struct Hardtanh(float Low, float High) : IActivation
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    F IActivation.Apply<F>(F x) => VectorMath<F>.Clamp(x, Low, High);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    F IActivation.PropagateBack<F>(F x, F y, F delta) => F.IfLess(Low, x, F.IfLess(x, High, delta, 0), 0);

    public Tensor ApplyTorch(Tensor x) => x.ApplyHardtanh(Low, High);
}

/// <summary>x for x &gt; 0, and slope·x otherwise.</summary>
internal readonly struct LeakyRelu(float slope) : IActivation
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    F IActivation.Apply<F>(F x) => F.IfLess(0, x, x, x * slope);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    F IActivation.PropagateBack<F>(F x, F y, F delta) => F.IfLess(0, x, delta, delta * slope);

    public Tensor ApplyTorch(Tensor x) => x.ApplyLeakyRelu(slope);
}

/// <summary>clamp(x + 3, 0, 6) / 6.</summary>
internal readonly struct Hardsigmoid : IActivation
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    F IActivation.Apply<F>(F x) => VectorMath<F>.Clamp(x + 3, 0, 6) / 6;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    F IActivation.PropagateBack<F>(F x, F y, F delta) => F.IfLess(F.Abs(x), 3, delta * (1f / 6), 0);

    public Tensor ApplyTorch(Tensor x) => x.hardsigmoid();
}

/// <summary>x·clamp(x + 3, 0, 6) / 6. The derivative is 0 at −3 and 1 at 3.</summary>
internal readonly struct Hardswish : IActivation
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    F IActivation.Apply<F>(F x) => x * (VectorMath<F>.Clamp(x + 3, 0, 6) / 6);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    F IActivation.PropagateBack<F>(F x, F y, F delta) => F.IfLess(-3, x, F.IfLess(x, 3, delta * F.Fma(x, 1f / 3, 0.5f), delta), 0);

    public Tensor ApplyTorch(Tensor x) => x.hardswish();
}
