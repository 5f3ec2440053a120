using Starling.Client.Tests.Shipping;

namespace Starling.Client.Tests;

[Integration]
public sealed class MissingPythonTests
{
    [LinuxFact]
    public void APythonPlugIn_IsRejectedWithTheRemedy()
    {
        using var folder = new TempFolder();
        folder.Write("net.py", "");

        var (code, output, errors) = ShippedTool.Start(
            "dotnet", folder.Path, [PublishedTool.Assembly, "run", "net.py", SourceTree.Path("examples/quickstart.yaml")],
            ("STARLING_PYTHON", folder["no-python"]));

        Assert.Equal((ExitCode.BadInput, ""), (code, output));
        Assert.Matches("no-python.*STARLING_PYTHON", errors);
        Assert.False(Directory.Exists(folder["runs"]));
    }
}
