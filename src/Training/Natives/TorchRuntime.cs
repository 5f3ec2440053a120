using TorchSharp;

namespace Starling.Training.Natives;

/// <summary>libtorch as this process uses it: on one thread, and with the same bits whatever the alignment of operands.</summary>
internal static partial class TorchRuntime
{
    // Of glibc's mallopt: how much is asked of the system ahead, kept when it is free, and taken from the common heap.
    private const int TopPad = -2, TrimThreshold = -1, MapThreshold = -3;

    private static readonly Lazy<string> _signature = new(() =>
    {
        // MKL's setting holds only before its first product.
        var mkl = Mkl.Signature is { } signature ? $", {signature}" : "";
        if (Libtorch.Fault is { } fault)
            throw new InputException($"model.kind: this model requires torch, but {fault}");
        torch.set_num_threads(1);
        if (OperatingSystem.IsLinux())
            KeepMemory();
        return $"{Version.Parse(torch.__version__).ToString(3)} (TorchSharp {typeof(torch).Assembly.GetName().Version!.ToString(3)}{mkl})";
    });

    /// <summary>Versions of libtorch, TorchSharp and MKL, and the instructions that MKL uses.</summary>
    public static string Signature => _signature.Value;

    /// <summary>Loads libtorch and sets it up, once. Must come before anything is computed by it.</summary>
    /// <exception cref="InputException">It is not there.</exception>
    public static void Prepare()
    {
        _ = _signature.Value;
        UseOneThread();
    }

    /// <summary>
    /// Limits libtorch to the calling thread. Sums depend on the number of threads, which the host program may have changed, and of which
    /// each thread keeps its own copy.
    /// </summary>
    public static void UseOneThread()
    {
        if (torch.get_num_threads() != 1)
            torch.set_num_threads(1);
    }

    /// <summary>
    /// Has TorchScript computed as it is written. Else torch rewrites a module once it has seen it run, and a thread that has run it more
    /// often than another one gets other bits.
    /// </summary>
    /// <exception cref="InputException">This system's libtorch does not offer it.</exception>
    public static unsafe void InterpretScripts()
    {
        var function = Libtorch.FindExport("_ZN5torch3jit16getProfilingModeEv", "?getProfilingMode@jit@torch@@YAAEAU?$atomic@_N@std@@XZ")
            ?? throw new InputException(
                "model.kind: torchscript is supported only on Linux and Windows x64, where its results do not depend on the number of "
                + "threads.");
        *((delegate* unmanaged<bool*>)function)() = false;
    }

    // A step takes and frees the same large blocks as the last one. Given back to the system, they come again as pages to be zeroed, which
    // took half the time of a step of resnet18-gn.
    private static void KeepMemory()
    {
        try
        {
            _ = SetAllocator(MapThreshold, 1 << 30) + SetAllocator(TrimThreshold, int.MaxValue) + SetAllocator(TopPad, 1 << 28);
        }
        catch (EntryPointNotFoundException)
        {
            // Another C library than glibc.
        }
    }

    [LibraryImport("libc", EntryPoint = "mallopt")]
    private static partial int SetAllocator(int parameter, int value);
}

/// <summary>The native libraries that packages bring along.</summary>
internal static class NativeFiles
{
    /// <summary>
    /// The path of a library: beside the program, where it was published for one platform, else in the platform's folder below; null where
    /// it is in neither.
    /// </summary>
    /// <param name="name">The file name, for example libtorch.so.</param>
    public static string? Find(string name) => new[]
    {
        Path.Combine(AppContext.BaseDirectory, name),
        Path.Combine(AppContext.BaseDirectory, "runtimes", Libtorch.Platform, "native", name),
    }.FirstOrDefault(File.Exists);
}
