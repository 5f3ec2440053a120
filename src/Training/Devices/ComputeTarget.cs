using TorchSharp;

namespace Starling.Training.Devices;

/// <summary>Where models are computed and vectors live.</summary>
/// <param name="Device">cpu or cuda:N.</param>
/// <param name="UsesTensors">Whether vectors are torch tensors on the device; else they are host memory, which closed forms need.</param>
public sealed record ComputeTarget(string Device, bool UsesTensors)
{
    /// <summary>
    /// Whether torch computes every model by autograd, also those with a closed form, which needs vectors in host memory.
    /// </summary>
    public bool UsesAutograd { get; init; } = UsesTensors;

    /// <summary>On a server, the devices that its operator has given to Python models: auto, cpu or GPUs. Null elsewhere.</summary>
    internal string? WorkerDevices { get; init; }

    /// <summary>The indices of its GPUs. Only the target of a Python model can have several.</summary>
    internal IReadOnlyList<int> Gpus => GpusOf(Device);

    /// <summary>Whether Python workers compute on its GPUs.</summary>
    internal bool UsesWorkers => !UsesTensors && Gpus.Count > 0;

    /// <summary>The CPU with vectors in host memory.</summary>
    public static ComputeTarget Host { get; } = new("cpu", false);

    /// <summary>The target of key <c>device</c>: a GPU keeps its vectors, the CPU uses host memory.</summary>
    /// <param name="device">auto, cpu, cuda or cuda:N; auto is the first GPU that can run a kernel, or else the CPU.</param>
    /// <exception cref="InputException">There is no such device, or libtorch cannot use it.</exception>
    public static ComputeTarget Of(string device)
    {
        if (device == "cpu")
            return Host;
        if (device == "auto")
            return GpuChoice.Here.First() is { } first ? new($"cuda:{first}", true) : Host;
        if (Libtorch.Fault is { } missing)
            throw new InputException($"device: '{device}' requires torch, but {missing}");
        var fault = IndexOf(device) is { } index ? GpuChoice.Here.FaultOf(index) : "use cpu, cuda, cuda:N or auto";
        return fault is null
            ? new($"cuda:{IndexOf(device)}", true)
            : throw new InputException($"device: '{device}' is not available: {fault}.");
    }

    /// <summary>On what kind of device it computes: cpu, or cuda with the model of the GPU, whichever of its kind it is.</summary>
    public string Kind() => IndexOf(Device) is { } index ? $"cuda {CudaDriver.NameOf(index)}" : Device;

    /// <summary>A vector of the given numbers where this target keeps its vectors.</summary>
    public Vector Place(float[] values) => UsesTensors ? new(TorchStorage.From(values, torch.device(Device))) : Vector.Of(values);

    /// <summary>Returns the indices of the GPUs that a list such as cuda:0,cuda:1 names.</summary>
    internal static int[] GpusOf(string devices) =>
        [.. devices.Split(',', StringSplitOptions.TrimEntries).Except(["auto"]).Select(IndexOf).OfType<int>().Distinct()];

    /// <summary>Returns the target of Python workers on the GPUs in a list, or the CPU if it names none.</summary>
    internal static ComputeTarget OfWorkers(string devices) => GpusOf(devices) is [_, ..] gpus
        ? new(string.Join(',', gpus.Select(gpu => $"cuda:{gpu}")), UsesTensors: false)
        : Host;

    /// <summary>Returns why libtorch cannot use a GPU, with the remedy, or null if it can. A CPU build of libtorch is not loaded.</summary>
    /// <param name="device">cuda, cuda:N, or a list of GPUs.</param>
    internal static string? FindGpuFault(string device) => IndexOf(device) is { } index
        ? Libtorch.CudaFault ?? Libtorch.Fault ?? GpuChoice.Here.FaultOf(index)
        : "libtorch computes an experiment on one GPU; name one, or give several to a server with `serve --device`";

    private static int? IndexOf(string device) =>
        device is "auto" or "cuda" ? 0
        : device.Split(':') is ["cuda", var number] && int.TryParse(number, NumberStyles.None, null, out var index) ? index
        : null;
}

/// <summary>What NVIDIA's driver tells of a GPU. TorchSharp does not pass it on, and results depend on the model of the GPU.</summary>
internal static unsafe class CudaDriver
{
    /// <summary>The name of a GPU, for example NVIDIA H100 80GB HBM3.</summary>
    /// <param name="index">Its number among those that this process sees, as in cuda:N.</param>
    /// <exception cref="InvalidOperationException">The driver does not know it.</exception>
    public static string NameOf(int index)
    {
        var driver = NativeLibrary.Load(OperatingSystem.IsWindows() ? "nvcuda" : "libcuda.so.1");
        Check(((delegate* unmanaged<uint, int>)NativeLibrary.GetExport(driver, "cuInit"))(0));
        int device;
        Check(((delegate* unmanaged<int*, int, int>)NativeLibrary.GetExport(driver, "cuDeviceGet"))(&device, index));
        var name = stackalloc byte[256];
        Check(((delegate* unmanaged<byte*, int, int, int>)NativeLibrary.GetExport(driver, "cuDeviceGetName"))(name, 255, device));
        return Encoding.UTF8.GetString(MemoryMarshal.CreateReadOnlySpanFromNullTerminated(name));

        void Check(int error)
        {
            if (error != 0)
                throw new InvalidOperationException($"The NVIDIA driver returned error {error} when asked for the name of cuda:{index}.");
        }
    }
}
