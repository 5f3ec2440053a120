using System.Diagnostics;

namespace Starling.Client.Tests;

/// <summary>The README's experiment ends in the README's hash with vectors of any width, without any, and on one thread or several.</summary>
public sealed class SameHashTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [Long]
    [Integration]
    [Fact]
    public Task PublishedTool_EndsInTheHashOfTheReadme() => Quickstart_EndsInTheHashOfTheReadme("EnableAVX512", "1", 1);

    [Slow]
    [Theory]
    [InlineData("EnableAVX512", "0", 2)]
    [InlineData("EnableAVX2", "0", 3)]
    [InlineData("EnableHWIntrinsic", "0", 2)]
    public async Task Quickstart_EndsInTheHashOfTheReadme(string setting, string value, int threads)
    {
        string[] command =
        [
            PublishedTool.Assembly, "run", Path.Combine(SourceTree.Root, "examples/quickstart.yaml"),
            "--set", $"parallelism={threads}", "--out", _folder.Path,
        ];
        var start = new ProcessStartInfo("dotnet", command);
        start.Environment[$"DOTNET_{setting}"] = value;
        var (code, output, _) = await TestProcess.RunAsync(start);

        Assert.Equal(ExitCode.Done, code);
        Assert.Contains(ProgramTests.HashIn(output).Trim(), SourceTree.Read("README.md"), StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Dispose();
}
