using System.ComponentModel;
using System.Diagnostics;

namespace Starling.Testing;

/// <summary>
/// The Python that tests run: the one that STARLING_PYTHON names, or else the system's. The slow suite runs the tests of the category
/// Python twice, with Debian's Python and with one that has the current PyTorch.
/// </summary>
public static class TestPython
{
    private static readonly Lazy<string[]> _searchPath = new(ReadSearchPath);

    /// <summary>The path of the interpreter.</summary>
    public static string Interpreter { get; } =
        Environment.GetEnvironmentVariable("STARLING_PYTHON") is { Length: > 0 } named ? named : "/usr/bin/python3";

    /// <summary>Whether this is the second of those passes, which need not repeat work that does not involve Python.</summary>
    public static bool IsSecondPass { get; } = Environment.GetEnvironmentVariable("STARLING_TEST_SECOND_PASS") == "1";

    /// <summary>The reason to skip a test that imports these packages, or null.</summary>
    /// <param name="packages">The directory of each package, and the Debian package that installs it.</param>
    public static string? Missing(params (string Directory, string Debian)[] packages)
    {
        var missing = packages.Where(package => !_searchPath.Value.Any(path => Directory.Exists(Path.Combine(path, package.Directory)))).ToArray();
        return Needs.Tool(
            missing.Length == 0,
            $"{Interpreter} lacks {string.Join(", ", missing.Select(package => package.Directory))} "
            + $"(Debian: apt-get install {string.Join(' ', missing.Select(package => package.Debian))})");
    }

    private static string[] ReadSearchPath()
    {
        var start = new ProcessStartInfo(Interpreter, ["-c", "import sys; print(*sys.path[1:], sep='\\n')"]);
        try
        {
            return TestProcess.Run(start).Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        }
        catch (Win32Exception)
        {
            // It is missing, or cannot be executed.
            return [];
        }
    }
}
