using System.Runtime.InteropServices;
using Processor = System.Runtime.InteropServices.Architecture;

namespace Starling.Training.Tests;

/// <summary>A test that needs Linux.</summary>
public sealed class LinuxFactAttribute : FactAttribute
{
    public LinuxFactAttribute() => Skip = OperatingSystem.IsLinux() ? null : "This test needs Linux.";
}

/// <summary>A test that needs Linux on an x64 processor.</summary>
public sealed class LinuxX64FactAttribute : FactAttribute
{
    public LinuxX64FactAttribute() => Skip =
        OperatingSystem.IsLinux() && RuntimeInformation.ProcessArchitecture == Processor.X64 ? null : "This test needs Linux on x64.";
}

/// <summary>A test of the tiled kernels, which need fused multiply-add.</summary>
public sealed class FmaFactAttribute : FactAttribute
{
    public FmaFactAttribute() => Skip = Missing;

    internal static string? Missing => MatrixProducts.IsFast ? null : "This processor or .NET runtime has no fused multiply-add.";
}

/// <summary>A test with data of the tiled kernels, which need fused multiply-add.</summary>
public sealed class FmaTheoryAttribute : TheoryAttribute
{
    public FmaTheoryAttribute() => Skip = FmaFactAttribute.Missing;
}
