namespace Starling.Training.Kernels;

/// <summary>
/// Compares a small product, with a number that is not normal, and its exponentials with the bits that they have everywhere. A library
/// that makes the processor round such numbers to zero, or a faulty compiler, is so found before the first round.
/// </summary>
internal static class KernelCheck
{
    private const uint Expected = 0xf47a31a9;
    private const float Subnormal = 1e-39f;

    /// <summary>Runs the check, some microseconds after compilation.</summary>
    /// <exception cref="StarlingException">A bit differs.</exception>
    public static void Run()
    {
        Span<float> a = stackalloc float[6 * 3], b = stackalloc float[3 * 16], c = stackalloc float[6 * 16];
        for (var i = 0; i < a.Length; i++)
            a[i] = i < 3 ? Subnormal : 1f / i;
        for (var i = 0; i < b.Length; i++)
            b[i] = 1f / (i - 20.5f);
        MatMul.Multiply(new(6, 16, 3), 1, a, b, 0, c);
        var hash = 0u;
        foreach (var x in c)
            hash = (hash * 31) + BitConverter.SingleToUInt32Bits(x);
        var exponentials = PortableMath.Exp(Vector512.Create<float>(c[16..]));
        for (var i = 0; i < Vector512<float>.Count; i++)
            hash = (hash * 31) + BitConverter.SingleToUInt32Bits(exponentials[i]);
        if (hash != Expected)
        {
            throw new StarlingException(
                $"Floating-point results in this process ({hash:x8}) are not bit-identical to those of '{KernelSignature.Own}': a library "
                + "has disabled subnormal numbers, or the .NET runtime or the CPU is faulty. Try another runtime or computer.");
        }
    }
}
