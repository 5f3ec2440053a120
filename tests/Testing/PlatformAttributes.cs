using System.Runtime.InteropServices;
using Xunit;

namespace Starling.Testing;

/// <summary>A test of something that Windows lacks, such as "Bash", or reserves for administrators, such as "symbolic links".</summary>
public sealed class UnixFactAttribute : FactAttribute
{
    public UnixFactAttribute(string feature) => Skip = ExplainSkip(feature);

    internal static string? ExplainSkip(string feature) => OperatingSystem.IsWindows() ? $"This test needs Unix for {feature}." : null;
}

/// <inheritdoc cref="UnixFactAttribute"/>
public sealed class UnixTheoryAttribute : TheoryAttribute
{
    public UnixTheoryAttribute(string feature) => Skip = UnixFactAttribute.ExplainSkip(feature);
}

/// <summary>A test that needs Linux.</summary>
public sealed class LinuxFactAttribute : FactAttribute
{
    public LinuxFactAttribute() => Skip = OperatingSystem.IsLinux() ? null : "This test needs Linux.";
}

/// <summary>A test that needs Linux on an x64 processor.</summary>
public sealed class LinuxX64FactAttribute : FactAttribute
{
    public LinuxX64FactAttribute() => Skip =
        OperatingSystem.IsLinux() && RuntimeInformation.ProcessArchitecture == Architecture.X64 ? null : "This test needs Linux on x64.";
}
