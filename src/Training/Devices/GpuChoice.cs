using System.Collections.Concurrent;
using TorchSharp;

namespace Starling.Training.Devices;

/// <summary>
/// Chooses among the GPUs of a machine. libtorch also lists cards for which it has no kernels, such as Pascal cards with CUDA 12.8, so a
/// GPU is tried before it is used.
/// </summary>
/// <param name="count">Number of GPUs that libtorch lists.</param>
/// <param name="faultOf">Tries the GPU with an index. Returns why it cannot compute, or null if it can.</param>
internal sealed class GpuChoice(int count, Func<int, string?> faultOf)
{
    private static readonly Lazy<GpuChoice> _here = new(() => new(HasGpu() ? torch.cuda.device_count() : 0, i => Try($"cuda:{i}")));

    private readonly ConcurrentDictionary<int, string?> _faults = [];

    /// <summary>The GPUs of this machine.</summary>
    public static GpuChoice Here => _here.Value;

    /// <summary>Whether this machine has NVIDIA's driver. /dev/dxg is that of WSL.</summary>
    public static bool HasDriver => OperatingSystem.IsWindows()
        ? File.Exists(Path.Combine(Environment.SystemDirectory, "nvcuda.dll"))
        : File.Exists("/proc/driver/nvidia/version") || Path.Exists("/dev/dxg");

    /// <summary>Warnings about the GPUs that were tried and are not used.</summary>
    public IEnumerable<string> Notes => _faults.Where(gpu => gpu.Value is not null).OrderBy(gpu => gpu.Key)
        .Select(gpu => $"cuda:{gpu.Key} is not used, because libtorch cannot run a kernel on it ({gpu.Value}).");

    /// <summary>The warnings of <see cref="Here"/>, without loading libtorch for them.</summary>
    public static IEnumerable<string> NotesHere => _here.IsValueCreated ? Here.Notes : [];

    /// <summary>Runs an elementwise kernel and a matrix multiplication. Returns libtorch's error, or null if they work.</summary>
    /// <param name="device">cpu or cuda:N.</param>
    public static string? Try(string device)
    {
        TorchRuntime.Prepare();
        try
        {
            using var scope = torch.NewDisposeScope();
            var ones = torch.ones(2, 2, torch.float32, torch.device(device));
            return ones.mm(ones).sum().item<float>() == 8 ? null : "a matrix multiplication gave a wrong result";
        }
        catch (Exception e) when (e is ExternalException or InvalidOperationException)
        {
            return e.Message.Split('\n')[0].Trim().TrimEnd('.');
        }
    }

    /// <summary>Returns the index of the first GPU that works, or null if there is none.</summary>
    public int? First() => Enumerable.Range(0, count).Cast<int?>().FirstOrDefault(index => _faults.GetOrAdd(index!.Value, faultOf) is null);

    /// <summary>Returns why a GPU cannot be used, with the remedy, or null if it can.</summary>
    /// <param name="index">Its index, as in cuda:N.</param>
    public string? FaultOf(int index) =>
        count == 0 ? Libtorch.CudaFault ?? "libtorch finds no NVIDIA GPU; check the driver with nvidia-smi, or use cpu or auto"
        : index >= count ? $"the last GPU of this machine is cuda:{count - 1}; use an existing one, cpu or auto"
        : _faults.GetOrAdd(index, faultOf) is { } fault ? $"libtorch cannot run a kernel on it ({fault}); use another GPU, cpu or auto"
        : null;

    // Loading libtorch takes longer than a small experiment, so look for NVIDIA's driver first.
    private static bool HasGpu() => HasDriver && Libtorch.CudaFault is null && Libtorch.Fault is null && torch.cuda.is_available();
}
