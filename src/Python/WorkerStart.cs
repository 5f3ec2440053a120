using System.ComponentModel;
using System.Diagnostics;

namespace Starling.Python;

/// <summary>The command line and the environment of a worker.</summary>
internal static class WorkerStart
{
    private const string VisibleDevices = "CUDA_VISIBLE_DEVICES";

    /// <summary>Starts a worker for a plug-in.</summary>
    /// <param name="path">The user's file.</param>
    /// <param name="gpu">The only GPU that it sees, as in cuda:N, or null for a worker on the CPU.</param>
    /// <exception cref="InputException">There is no Python.</exception>
    public static Process Run(string path, int? gpu)
    {
        var python = Environment.GetEnvironmentVariable("STARLING_PYTHON") is { Length: > 0 } named ? named
            : OperatingSystem.IsWindows() ? "python" : "python3";
        var start = new ProcessStartInfo(python, [Path.Combine(AppContext.BaseDirectory, "python", "starling", "start.py"), path])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            Environment =
            {
                // Keep large temporaries in the heap, or the system would zero their pages again in every step.
                ["MALLOC_MMAP_MAX_"] = "0",
                ["MALLOC_TRIM_THRESHOLD_"] = $"{long.MaxValue}",
                // torch.set_num_threads does not reach a BLAS with threads of its own.
                ["OPENBLAS_NUM_THREADS"] = "1",
                ["PYTHONDONTWRITEBYTECODE"] = "1",
                // Otherwise the order of a set of strings, such as class names, differs from worker to worker.
                ["PYTHONHASHSEED"] = Environment.GetEnvironmentVariable("PYTHONHASHSEED") ?? "0",
                ["STARLING_HAS_TERMINAL"] = Console.IsInputRedirected ? "0" : "1",
            },
        };
        if (gpu is { } index)
        {
            // If the user has restricted the GPUs, cuda:N counts within that list.
            start.Environment[VisibleDevices] = Environment.GetEnvironmentVariable(VisibleDevices) is { } visible
                ? visible.Split(',', StringSplitOptions.TrimEntries).ElementAtOrDefault(index) ?? "-1"
                : $"{index}";

            // cuBLAS is deterministic only with a fixed workspace.
            start.Environment.TryAdd("CUBLAS_WORKSPACE_CONFIG", ":4096:8");
        }

        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception e)
        {
            throw new InputException(
                $"{path}: cannot start '{python}': {e.Message}. Install Python, or set STARLING_PYTHON to a Python interpreter.");
        }
    }
}
