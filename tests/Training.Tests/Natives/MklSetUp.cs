using System.Runtime.CompilerServices;

namespace Starling.Training.Tests.Natives;

/// <summary>MKL can be made reproducible only before its first computation, and a test that calls TorchSharp itself may run first.</summary>
internal static class MklSetUp
{
    [ModuleInitializer]
    public static void MakeReproducible() => _ = Mkl.Signature;
}
