namespace Starling.Testing;

/// <summary>Runs scripts with <see cref="TestPython"/> and its PyTorch.</summary>
public static class PyTorch
{
    /// <summary>Why scripts cannot run here, or null.</summary>
    public static string? Missing { get; } = NumPy.Missing ?? TestPython.Missing(("torch", "python3-torch"));

    /// <summary>Runs a script after <c>import numpy as np, torch</c> and so on, in a folder, and returns what it printed.</summary>
    public static string Run(string folder, string script)
    {
        // TorchScript is made of the source, so there must be a file.
        const string imports = "import numpy as np\nimport torch\nfrom torch import nn\nfrom torch.nn import functional as F\n";
        File.WriteAllText(Path.Combine(folder, "script.py"), imports + script);
        return NumPy.Run(folder, "import sys\nsys.dont_write_bytecode = True\nimport script");
    }
}

/// <summary>A test that needs PyTorch.</summary>
public sealed class PyTorchFactAttribute() : ToolFactAttribute(PyTorch.Missing, onEveryPython: true);

/// <summary>A test with data that needs PyTorch.</summary>
public sealed class PyTorchTheoryAttribute() : ToolTheoryAttribute(PyTorch.Missing, onEveryPython: true);
