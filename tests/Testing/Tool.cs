using Xunit;

namespace Starling.Testing;

/// <summary>Runs the programs with which people read Starling's files.</summary>
public static class Tool
{
    /// <summary>Runs a program in a folder, requires exit code 0, and returns what it printed.</summary>
    public static string Run(string folder, string program, params IEnumerable<string> arguments)
    {
        var (code, output, errors) = TestProcess.Run(new(program, arguments) { WorkingDirectory = folder });
        Assert.True(code == 0, errors + output);
        return output.ReplaceLineEndings("\n").Trim();
    }
}

/// <summary>A test that needs pdflatex with booktabs, and Poppler's PDF readers.</summary>
public sealed class LatexFactAttribute() : ToolFactAttribute(Needs.Tool(
    File.Exists("/usr/bin/pdflatex") && File.Exists("/usr/bin/pdffonts"),
    "pdflatex or pdffonts is not installed: apt-get install texlive-latex-recommended poppler-utils"));

/// <summary>A test that needs MLflow. Debian has none, so it uses the second Python of the slow suite, and is skipped without that.</summary>
public sealed class MlflowFactAttribute() : ToolFactAttribute(
    File.Exists(Path.Combine(Path.GetDirectoryName(Python)!, "mlflow")) ? null : $"{Python} lacks MLflow; see tests/install.sh")
{
    /// <summary>The interpreter that has MLflow.</summary>
    public static string Python { get; } = Environment.GetEnvironmentVariable("STARLING_TEST_PYTHON") is { Length: > 0 } named
        ? named
        : SourceTree.Path(".starling/python/bin/python3");
}
