namespace Starling.Training.Natives;

/// <summary>The global settings of cuDNN's convolutions. TorchSharp does not expose them, but libtorch exports them on Linux.</summary>
internal static unsafe class Cudnn
{
    private const string GetContext = "_ZN2at13globalContextEv";
    private const string SetDeterministic = "_ZN2at7Context21setDeterministicCuDNNEb";
    private const string SetPrecision = "_ZN2at7Context19setFloat32PrecisionENS_14Float32BackendENS_9Float32OpENS_16Float32PrecisionE";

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
        if (NativeFiles.Find("libtorch_cpu.so") is not { } path
            || !NativeLibrary.TryLoad(path, out var library)
            || !NativeLibrary.TryGetExport(library, GetContext, out var getContext)
            || !NativeLibrary.TryGetExport(library, SetDeterministic, out var setDeterministic)
            || !NativeLibrary.TryGetExport(library, SetPrecision, out var setPrecision))
            return false;

        var context = ((delegate* unmanaged<nint>)getContext)();
        ((delegate* unmanaged<nint, byte, void>)setDeterministic)(context, 1);
        ((delegate* unmanaged<nint, int, int, int, void>)setPrecision)(context, CudaBackend, Convolutions, Ieee);
        return true;
    }
}
