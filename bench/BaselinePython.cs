using System.ComponentModel;

namespace Starling.Bench;

/// <summary>The Python of all comparisons with PyTorch: the one with the current PyTorch that the slow test suite uses.</summary>
/// <param name="Interpreter">The Python program.</param>
/// <param name="Version">The version of its PyTorch, such as 2.10.0.</param>
internal sealed record BaselinePython(string Interpreter, string Version)
{
    private const string Variable = "STARLING_TEST_PYTHON";

    /// <summary>Finds the interpreter that <c>STARLING_TEST_PYTHON</c> names, or else the one that <c>tests/install.sh</c> creates.</summary>
    /// <exception cref="StarlingException">It does not exist, or has no PyTorch.</exception>
    public static Task<BaselinePython> FindAsync(CancellationToken cancellation) => OfAsync(
        Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } named ? named : Path.Combine(Checkout.Root, ".starling/python/bin/python3"),
        cancellation);

    /// <summary>Asks an interpreter for the version of its PyTorch.</summary>
    /// <exception cref="StarlingException">It does not exist, or has no PyTorch.</exception>
    public static async Task<BaselinePython> OfAsync(string interpreter, CancellationToken cancellation)
    {
        try
        {
            // Importing PyTorch would take seconds.
            var ended = await Programs.RunAsync([interpreter, "-c", "from importlib.metadata import version; print(version('torch'))"], cancellation);
            return ended.ExitCode == 0 ? new(interpreter, ended.Output.Trim()) : throw Missing("has no PyTorch");
        }
        catch (Win32Exception)
        {
            throw Missing("cannot be started");
        }

        StarlingException Missing(string problem) => new(
            $"This benchmark compares Starling with the current PyTorch, but {interpreter} {problem}. Put micromamba on the PATH and run "
            + $"tests/install.sh, or set {Variable} to a Python with PyTorch and torchvision.");
    }

    /// <summary>The command that runs a script of the directory <c>bench</c>.</summary>
    /// <remarks>The allocator has the settings of Starling's workers. Otherwise a large model would spend much time in page faults.</remarks>
    public string[] Command(string script, IEnumerable<string> arguments, int threads = 1) =>
    [
        "env", "MALLOC_MMAP_MAX_=0", $"MALLOC_TRIM_THRESHOLD_={long.MaxValue}", "GLIBC_TUNABLES=glibc.malloc.hugetlb=1",
        $"OPENBLAS_NUM_THREADS={threads}", $"OMP_NUM_THREADS={threads}",
        Interpreter, "-B", Checkout.Source(script), .. arguments,
    ];

    /// <summary>Starts a baseline loop, which runs until it is disposed.</summary>
    public PythonLoop Start(string script, params IEnumerable<string> arguments) => new(script, Command(script, arguments));

    /// <summary>Loads a script of the directory <c>bench</c> as a plug-in. All workers of this process then use this interpreter.</summary>
    public PythonPlugIn Load(string script)
    {
        Environment.SetEnvironmentVariable("STARLING_PYTHON", Interpreter);
        return new(Checkout.Source(script));
    }
}
