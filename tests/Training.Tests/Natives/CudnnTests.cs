using System.Runtime.InteropServices;

namespace Starling.Training.Tests.Natives;

public sealed class CudnnTests
{
    private const int CudaBackend = 1;
    private const int Convolutions = 1;
    private const int RecurrentLayers = 2;
    private const int Ieee = 1;
    private const int Tf32 = 2;

    private delegate nint GetContext();

    private delegate byte IsDeterministic(nint context);

    private delegate int GetPrecision(nint context, int backend, int operation);

    [LinuxX64Fact]
    public void Convolutions_BecomeDeterministicWithoutTf32_AndRecurrentLayersStayAsTheyAre()
    {
        Assert.True(Cudnn.TryMakeDeterministic());

        var context = Import<GetContext>("_ZN2at13globalContextEv")();
        var getPrecision = Import<GetPrecision>("_ZNK2at7Context16float32PrecisionENS_14Float32BackendENS_9Float32OpE");
        Assert.Equal(1, Import<IsDeterministic>("_ZNK2at7Context18deterministicCuDNNEv")(context));
        Assert.Equal(Ieee, getPrecision(context, CudaBackend, Convolutions));
        Assert.Equal(Tf32, getPrecision(context, CudaBackend, RecurrentLayers));

        // libtorch reads these settings in every convolution, and rejects some combinations of them.
        using var scope = TorchSharp.torch.NewDisposeScope();
        var kernel = TorchSharp.torch.ones(1, 1, 2, 2, requires_grad: true);
        var convolution = new DeterministicConvolution([1, 1], [0, 0], [1, 1], Groups: 1) { UsesCudnn = true };
        convolution.Apply(TorchSharp.torch.ones(1, 1, 3, 3), kernel, TorchSharp.torch.ones(1)).sum().backward();
        Assert.Equal([4f, 4, 4, 4], kernel.grad!.data<float>().ToArray());
    }

    private static T Import<T>(string symbol) =>
        Marshal.GetDelegateForFunctionPointer<T>(NativeLibrary.GetExport(NativeLibrary.Load(NativeFiles.Find("libtorch_cpu.so")!), symbol));
}
