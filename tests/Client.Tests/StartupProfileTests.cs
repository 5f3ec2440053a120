using System.Diagnostics;

namespace Starling.Client.Tests;

[Slow]
public sealed class StartupProfileTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void ACommand_KeepsOneProfile_AndReplacesADamagedOne()
    {
        var profile = Path.Combine(_folder.Path, "starling", "startup", "algorithms.profile");
        var first = Run(_folder.Path, "algorithms");
        File.WriteAllBytes(profile, File.ReadAllBytes(profile)[..100]);

        Assert.Equal(first, Run(_folder.Path, "algorithms"));
        Assert.Equal(2, Run(_folder.Path, "../unknown").Code);

        Assert.Equal([profile], Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories));
        Assert.True(new FileInfo(profile).Length > 100);
    }

    [Fact]
    public void ACacheThatCannotBeCreated_CausesNoMessage()
    {
        var file = Path.Combine(_folder.Path, "file");
        File.WriteAllText(file, "");

        var (code, _, errors) = Run(file, "algorithms");

        Assert.Equal((0, ""), (code, errors));
    }

    // The test runner turns profiles off, and so does a single core.
    private static (int Code, string Output, string Errors) Run(string cache, string command) =>
        TestProcess.Run(new ProcessStartInfo("dotnet", [PublishedTool.Assembly, command])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["XDG_CACHE_HOME"] = cache, ["DOTNET_MultiCoreJitMinNumCpus"] = "1", ["DOTNET_PROCESSOR_COUNT"] = "2" },
        });
}
