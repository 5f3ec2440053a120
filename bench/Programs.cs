using System.Diagnostics;
using System.Globalization;

namespace Starling.Bench;

/// <summary>How a program ended.</summary>
/// <param name="ExitCode">Its exit code.</param>
/// <param name="Output">What it printed.</param>
/// <param name="Error">What it printed on standard error.</param>
/// <param name="Seconds">From its start to its end.</param>
/// <param name="PeakBytes">Most resident memory; 0 where the system does not tell.</param>
internal sealed record Ended(int ExitCode, string Output, string Error, double Seconds, long PeakBytes);

/// <summary>Programs of the system, and those that benchmarks start.</summary>
internal static class Programs
{
    private static readonly TimeSpan _glance = TimeSpan.FromMilliseconds(20);

    /// <summary>The full path of a program on the PATH, or null.</summary>
    public static string? Find(string name) => (Environment.GetEnvironmentVariable("PATH") ?? "")
        .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
        .Select(folder => Path.Combine(folder, name))
        .FirstOrDefault(File.Exists);

    /// <summary>Runs a program to its end. Its matrix products use one thread each: clients are what runs side by side.</summary>
    /// <param name="command">The program and its arguments.</param>
    /// <param name="cancellation">Ends the program.</param>
    public static async Task<Ended> RunAsync(IReadOnlyList<string> command, CancellationToken cancellation)
    {
        var start = new ProcessStartInfo(command[0], command.Skip(1))
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["BENCH_DIR"] = Checkout.Data, ["OPENBLAS_NUM_THREADS"] = "1", ["OMP_NUM_THREADS"] = "1" },
        };
        var clock = Stopwatch.StartNew();
        using var process = Process.Start(start)!;
        try
        {
            var (output, error) = (process.StandardOutput.ReadToEndAsync(cancellation), process.StandardError.ReadToEndAsync(cancellation));
            var peak = await WatchAsync(process, cancellation);
            return new(process.ExitCode, await output, await error, clock.Elapsed.TotalSeconds, peak);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw;
        }
    }

    /// <summary>Runs an experiment to its end with <c>./starling run</c>, which prints its run directory.</summary>
    /// <param name="experiment">The experiment file.</param>
    /// <param name="output">Folder of run directories.</param>
    /// <param name="set">A key of the file and its value here, KEY=VALUE.</param>
    /// <param name="prefix">What the command begins with.</param>
    /// <param name="cancellation">Ends it.</param>
    /// <exception cref="StarlingException">It failed.</exception>
    public static Task<Ended> RunExperimentAsync(
        string experiment, string output, string set, IReadOnlyList<string> prefix, CancellationToken cancellation) =>
        RequireAsync([.. prefix, Checkout.Tool, "run", experiment, "--quiet", "--out", output, "--set", set], cancellation);

    /// <summary>As <see cref="RunAsync"/>, for a program that must end well.</summary>
    /// <exception cref="StarlingException">Its exit code is not 0.</exception>
    public static async Task<Ended> RequireAsync(IReadOnlyList<string> command, CancellationToken cancellation)
    {
        var ended = await RunAsync(command, cancellation);
        return ended.ExitCode == 0
            ? ended
            : throw new StarlingException($"`{string.Join(' ', command)}` failed with exit code {ended.ExitCode}: {ended.Error}{ended.Output}");
    }

    // The peak is gone with the process, and what its parent is told at its end includes the parent's own memory.
    private static async Task<long> WatchAsync(Process process, CancellationToken cancellation)
    {
        long peak = 0;
        var end = process.WaitForExitAsync(cancellation);
        while (!end.IsCompleted)
        {
            peak = Math.Max(peak, PeakOf(process.Id));
            await Task.WhenAny(end, Task.Delay(_glance, cancellation));
        }

        await end;
        return peak;
    }

    /// <summary>Most resident memory of a process so far, in bytes; 0 where the system does not tell.</summary>
    public static long PeakOf(int process)
    {
        try
        {
            var line = File.ReadLines($"/proc/{process}/status").FirstOrDefault(line => line.StartsWith("VmHWM:", StringComparison.Ordinal));
            return line is null ? 0 : 1024 * long.Parse(line.AsSpan("VmHWM:".Length, line.Length - "VmHWM: kB".Length), CultureInfo.InvariantCulture);
        }
        catch (IOException)
        {
            return 0;
        }
    }
}
