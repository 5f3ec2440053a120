using System.Diagnostics;

namespace Starling.Bench;

/// <summary>A bare PyTorch loop in a process of its own, which answers each line with a line when it has done the work.</summary>
/// <remarks>It keeps its memory as workers do, without which a large model takes several times as long.</remarks>
internal sealed class PythonLoop(string file, string[] arguments) : IDisposable
{
    private readonly Process _process = Process.Start(new ProcessStartInfo(
        Environment.GetEnvironmentVariable("STARLING_PYTHON") is { Length: > 0 } named ? named : "python3", ["-B", file, .. arguments])
    {
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
        Environment = { ["MALLOC_MMAP_MAX_"] = "0", ["MALLOC_TRIM_THRESHOLD_"] = $"{long.MaxValue}", ["OPENBLAS_NUM_THREADS"] = "1" },
    })!;

    /// <summary>Sends a line and waits for the answer.</summary>
    /// <exception cref="StarlingException">The process has ended.</exception>
    public string Ask(string line)
    {
        _process.StandardInput.WriteLine(line);
        return _process.StandardOutput.ReadLine() ?? throw new StarlingException($"{file} failed; see above.");
    }

    public void Dispose()
    {
        _process.StandardInput.Dispose();
        _process.WaitForExit();
        _process.Dispose();
    }
}
