namespace Starling.Training.Natives;

/// <summary>
/// Intel's Math Kernel Library (MKL), which libtorch for Linux is linked with. It is set to one thread and reproducible results: else the
/// bits of torch's products depend on the operands' alignment. That must come before its first computation.
/// </summary>
internal static unsafe class Mkl
{
    // Of mkl_cbwr_set: the fastest instructions of this CPU, the same ones for every call.
    private const int Reproducible = 2;

    // By number of the branch, as in mkl_types.h.
    private static readonly string[] _branches =
    [
        "", "", "", "compatible", "SSE2", "SSE3", "SSSE3", "SSE4.1", "SSE4.2", "AVX", "AVX2", "AVX-512-MIC", "AVX-512", "AVX-512-MIC-E1",
        "AVX-512-E1",
    ];

    private static readonly Lazy<string?> _signature = new(Configure);

    /// <summary>
    /// Name, version and the instructions that it uses here, for example MKL 2024.2 AVX-512; null where libtorch does not pass it on. The
    /// first call loads the library and sets it up.
    /// </summary>
    public static string? Signature => _signature.Value;

    private static string? Configure()
    {
        if (!OperatingSystem.IsLinux() || NativeFiles.Find("libtorch_cpu.so") is not { } path)
            return null;
        if (!NativeLibrary.TryLoad(path, out var library) || !NativeLibrary.TryGetExport(library, "mkl_serv_cbwr_set", out _))
            return null;
        ((delegate* unmanaged<int, void>)Export("mkl_serv_set_num_threads"))(1);
        var isReproducible = ((delegate* unmanaged<int, int>)Export("mkl_serv_cbwr_set"))(Reproducible) == 0;
        var branch = ((delegate* unmanaged<int>)Export("mkl_serv_cbwr_get_auto_branch"))();
        Version version;
        ((delegate* unmanaged<Version*, void>)Export("mkl_serv_get_version"))(&version);
        var instructions = _branches.ElementAtOrDefault(branch) is { Length: > 0 } name ? name : $"branch {branch}";
        return $"MKL {version.Major}.{version.Update} {instructions}{(isReproducible ? "" : " not reproducible")}";

        nint Export(string symbol) => NativeLibrary.GetExport(library, symbol);
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct Version
    {
        public int Major, Minor, Update;
        public nint Status, Build, Processor, Platform;
    }
}
