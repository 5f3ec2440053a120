namespace Starling.Training.Natives;

/// <summary>The global settings of cuDNN's convolutions. TorchSharp does not expose them, but libtorch exports them.</summary>
internal static unsafe class Cudnn
{
    // Values of the enumerations in ATen/Context.h of libtorch 2.10.
    private const int CudaBackend = 1;
    private const int Convolutions = 1;
    private const int Ieee = 1;

    private static readonly Lazy<bool> _isDeterministic = new(Configure);

    /// <summary>Selects deterministic convolutions without TF32, once. Returns false if this libtorch does not offer that.</summary>
    public static bool TryMakeDeterministic() => _isDeterministic.Value;

    private static bool Configure()
    {
        TorchRuntime.Prepare();
        var getContext = Libtorch.FindExport("_ZN2at13globalContextEv", "?globalContext@at@@YAAEAVContext@1@XZ");
        var setDeterministic = Libtorch.FindExport(
            "_ZN2at7Context21setDeterministicCuDNNEb", "?setDeterministicCuDNN@Context@at@@QEAAX_N@Z");
        var setPrecision = Libtorch.FindExport(
            "_ZN2at7Context19setFloat32PrecisionENS_14Float32BackendENS_9Float32OpENS_16Float32PrecisionE",
            "?setFloat32Precision@Context@at@@QEAAXW4Float32Backend@2@W4Float32Op@2@W4Float32Precision@2@@Z");
        if (getContext is null || setDeterministic is null || setPrecision is null)
            return false;

        var context = ((delegate* unmanaged<nint>)getContext.Value)();
        ((delegate* unmanaged<nint, byte, void>)setDeterministic.Value)(context, 1);
        ((delegate* unmanaged<nint, int, int, int, void>)setPrecision.Value)(context, CudaBackend, Convolutions, Ieee);
        return true;
    }
}
