using System.Runtime.InteropServices;
using Starling.Training.Kernels;

namespace Starling.Training.Tests.Kernels;

public sealed unsafe partial class KernelCheckTests
{
    [Fact]
    public void Arithmetic_HasTheBitsOfTheSignature() => KernelCheck.Run();

    [LinuxX64Fact]
    public void AThreadWithoutSubnormalNumbers_IsRefused()
    {
        Exception? refusal = null;
        // The setting is the thread's own: flush to zero and denormals are zero, in the last word of glibc's fenv_t.
        var thread = new Thread(() =>
        {
            var environment = stackalloc uint[8];
            _ = GetEnvironment(environment);
            environment[7] |= 0x8040;
            _ = SetEnvironment(environment);
            refusal = Record.Exception(KernelCheck.Run);
        });
        thread.Start();
        thread.Join();
        Assert.Contains("subnormal", Assert.IsType<StarlingException>(refusal).Message, StringComparison.Ordinal);
    }

    [LibraryImport("libm.so.6", EntryPoint = "fegetenv")]
    private static partial int GetEnvironment(uint* environment);

    [LibraryImport("libm.so.6", EntryPoint = "fesetenv")]
    private static partial int SetEnvironment(uint* environment);
}
