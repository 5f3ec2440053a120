using System.Diagnostics;

namespace Starling.Client.Tests;

/// <summary>Which native libraries a process of the tool loads, as told by Linux's loader.</summary>
[Slow]
public sealed class LoadedLibrariesTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [LinuxFact]
    public async Task ARunInClosedForm_LoadsNeitherLibtorchNorABlas()
    {
        var example = Path.Combine(SourceTree.Root, "examples/quickstart.yaml");
        var loaded = await LoadedByAsync("run", example, "--set", "rounds=2", "--out", _folder.Path, "--quiet");

        // TorchSharp's library is loaded by its path, or as a copy in memory (/proc/self/fd).
        string[] native = ["torch", "blas", "mkl"];
        Assert.DoesNotContain(
            loaded, path => path.StartsWith("/proc/", StringComparison.Ordinal) || native.Any(name => path.Contains(name, StringComparison.OrdinalIgnoreCase)));
    }

    public void Dispose() => _folder.Dispose();

    private async Task<IReadOnlyList<string>> LoadedByAsync(params string[] args)
    {
        var log = Path.Combine(_folder.Path, "loader");
        var start = new ProcessStartInfo("dotnet", [PublishedTool.Assembly, .. args]);
        start.Environment["LD_DEBUG"] = "files";
        start.Environment["LD_DEBUG_OUTPUT"] = log;
        var (code, _, errors) = await TestProcess.RunAsync(start);
        Assert.True(code == 0, errors);

        const string Mark = "calling init: ";
        string[] loaded =
        [
            .. Directory.GetFiles(_folder.Path, "loader.*").SelectMany(File.ReadLines)
                .Select(line => (Line: line, At: line.IndexOf(Mark, StringComparison.Ordinal))).Where(hit => hit.At >= 0)
                .Select(hit => hit.Line[(hit.At + Mark.Length)..].Trim()),
        ];
        Assert.Contains(loaded, path => path.EndsWith("libcoreclr.so", StringComparison.Ordinal));
        return loaded;
    }
}
