namespace Starling.Testing;

/// <summary>Runs scripts with <see cref="TestPython"/> and its NumPy.</summary>
public static class NumPy
{
    // The scripts are short, and garbage collections take a third of the time of importing PyTorch and of exiting.
    private const string Imports = "import atexit, gc; gc.disable(); atexit.register(gc.freeze); import numpy as np\n";

    /// <summary>Why scripts cannot run here, or null.</summary>
    public static string? Missing { get; } = TestPython.Missing(("numpy", "python3-numpy"));

    /// <summary>Runs a script after <c>import numpy as np</c>, in a folder, and returns what it printed.</summary>
    public static string Run(string folder, string script) => Tool.Run(folder, TestPython.Interpreter, "-c", Imports + script);
}

/// <summary>A test that needs NumPy.</summary>
public sealed class NumPyFactAttribute() : ToolFactAttribute(NumPy.Missing, onEveryPython: true);

/// <summary>A test with data that needs NumPy.</summary>
public sealed class NumPyTheoryAttribute() : ToolTheoryAttribute(NumPy.Missing, onEveryPython: true);
