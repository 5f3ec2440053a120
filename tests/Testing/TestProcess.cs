using System.Collections.Concurrent;
using System.Diagnostics;

namespace Starling.Testing;

/// <summary>The only way in which a test starts a process. Disposing of it kills its process tree, and waits for its end.</summary>
public sealed class TestProcess : Process
{
    // Below the runner's limit for a test, which would end all other tests of the project too.
    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(9);
    private static readonly ConcurrentDictionary<TestProcess, bool> _undisposed = [];

    private TestProcess(ProcessStartInfo start)
    {
        StartInfo = start;
#pragma warning disable RS0030
        Start();
#pragma warning restore RS0030
        _undisposed[this] = true;
    }

    /// <exception cref="System.ComponentModel.Win32Exception">The program is missing, or cannot be executed.</exception>
    public static TestProcess Launch(ProcessStartInfo start) => new(start);

    /// <summary>Runs a program to its end, and returns its exit code and both of its output streams.</summary>
    /// <exception cref="TimeoutException">It has not ended after nine minutes.</exception>
    public static (int Code, string Output, string Errors) Run(ProcessStartInfo start) => RunAsync(start).GetAwaiter().GetResult();

    /// <inheritdoc cref="Run"/>
    public static async Task<(int Code, string Output, string Errors)> RunAsync(ProcessStartInfo start)
    {
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        using var process = Launch(start);
        var output = process.StandardOutput.ReadToEndAsync();
        var errors = process.StandardError.ReadToEndAsync();
        var end = Task.WhenAll(output, errors, process.WaitForExitAsync());
        await end.WaitAsync(_limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!end.IsCompleted)
            throw process.DescribeTimeout();
        return (process.ExitCode, await output, await errors);
    }

    /// <summary>Kills the process and its descendants if it still runs, and waits for its end.</summary>
    public void KillTree()
    {
        if (HasExited)
            return;
        Kill(entireProcessTree: true);
        if (!WaitForExit(_limit))
            throw DescribeTimeout();
    }

    /// <summary>Kills what the tests have started, except for the processes that end with their input, such as those of <see cref="AtExit"/>.</summary>
    internal static void KillAll()
    {
        foreach (var process in _undisposed.Keys.Where(process => !process.StartInfo.RedirectStandardInput))
            process.Dispose();
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing && _undisposed.TryRemove(this, out _))
            KillTree();
        base.Dispose(disposing);
    }

    private TimeoutException DescribeTimeout() =>
        new($"This process has not ended after {_limit.TotalMinutes} minutes: {StartInfo.FileName} {string.Join(' ', StartInfo.ArgumentList)}");
}
