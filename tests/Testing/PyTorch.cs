using System.Diagnostics;
using Xunit;

namespace Starling.Testing;

/// <summary>Runs scripts with <see cref="TestPython"/> and its PyTorch.</summary>
public static class PyTorch
{
    private const string Imports = "import numpy as np\nimport torch\nfrom torch import nn\nfrom torch.nn import functional as F\n";

    // Importing PyTorch takes longer than most scripts, so one process imports it and forks for each. It ends with its input.
    // In PyTorch 2, the first optimiser imports the compiler, which takes as long again. Forks skip the teardown of these modules.
    private const string Server =
        "import gc; gc.disable()\n" + Imports +
        """
        import contextlib, os, sys
        gc.freeze()
        sys.dont_write_bytecode = True
        while line := sys.stdin.readline():
            folder, logs = line.rstrip("\n").split("\t")
            with open(f"{folder}/script.py", "rb") as file, contextlib.suppress(ImportError):
                if b"optim." in file.read():
                    import torch._dynamo
            if not os.fork():
                for number in 1, 2:
                    os.dup2(os.open(f"{logs}/{number}", os.O_WRONLY | os.O_CREAT), number)
                os.chdir(folder)
                import script
                sys.stdout.flush()
                os._exit(0)
            print(os.waitstatus_to_exitcode(os.wait()[1]), flush=True)
        """;

    private static readonly Lazy<Process> _server = new(() => TestProcess.Launch(
        new ProcessStartInfo(TestPython.Interpreter, ["-c", Server]) { RedirectStandardInput = true, RedirectStandardOutput = true }));

    /// <summary>Why scripts cannot run here, or null.</summary>
    public static string? Missing { get; } = NumPy.Missing ?? TestPython.Missing(("torch", "python3-torch"));

    /// <summary>Runs a script after <c>import numpy as np, torch</c> and so on, in a folder, and returns what it printed.</summary>
    public static string Run(string folder, string script)
    {
        // TorchScript is made of the source, so there must be a file.
        File.WriteAllText(Path.Combine(folder, "script.py"), Imports + script);
        using var logs = new TempFolder();

        // A fork can crash before it opens its logs.
        var errors = logs.Write("2", "");
        string? status;
        lock (_server)
        {
            _server.Value.StandardInput.WriteLine($"{folder}\t{logs.Path}");
            status = _server.Value.StandardOutput.ReadLine();
        }

        Assert.True(status is not null, $"{TestPython.Interpreter} cannot import PyTorch.");
        Assert.True(status == "0", $"The script exited with code {status} (a negative code is a signal).\n{File.ReadAllText(errors)}");
        return File.ReadAllText(logs["1"]).Trim();
    }
}

/// <summary>A test that needs PyTorch.</summary>
public sealed class PyTorchFactAttribute() : ToolFactAttribute(PyTorch.Missing, onEveryPython: true);

/// <summary>A test with data that needs PyTorch.</summary>
public sealed class PyTorchTheoryAttribute() : ToolTheoryAttribute(PyTorch.Missing, onEveryPython: true);
