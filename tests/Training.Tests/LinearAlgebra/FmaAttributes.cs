namespace Starling.Training.Tests.LinearAlgebra;

/// <summary>A test of the tiled kernels, which need fused multiply-add.</summary>
public sealed class FmaFactAttribute : FactAttribute
{
    public FmaFactAttribute() => Skip = Missing;

    internal static string? Missing => MatMul.IsFast ? null : "This processor or .NET runtime has no fused multiply-add.";
}

/// <summary>A test with data of the tiled kernels, which need fused multiply-add.</summary>
public sealed class FmaTheoryAttribute : TheoryAttribute
{
    public FmaTheoryAttribute() => Skip = FmaFactAttribute.Missing;
}
