using System.Collections.Concurrent;
using System.Diagnostics;

namespace Starling.Testing;

/// <summary>
/// Cleans up after what all tests of a process share. xUnit 2 has no fixture for a whole assembly, and the test runner gives an exit handler
/// only 100 ms, so a shell waits for the end of its input instead. That also works when the tests are killed.
/// </summary>
public static class AtExit
{
    // A collected process would close its pipe too early.
    private static readonly ConcurrentBag<Process> _shells = [];

    /// <summary>Runs a shell script after this process has ended.</summary>
    /// <param name="script">The script; it finds the arguments in $1, $2 and so on.</param>
    /// <param name="arguments">Its arguments.</param>
    public static void Run(string script, params string[] arguments) => _shells.Add(TestProcess.Launch(
        new ProcessStartInfo("/bin/sh", ["-c", $"exec >/dev/null 2>&1; trap '' INT TERM HUP; read -r _; {script}", "sh", .. arguments])
        {
            RedirectStandardInput = true,
        }));
}
