using Xunit;

namespace Starling.Server.Tests.Deployment;

public sealed class CompositionTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [ComposeTheory]
    [InlineData("docker-compose.yml")]
    [InlineData("docker-compose.yml", "deploy/compose.gpu.yml")]
    [InlineData("deploy/compose.single.yml")]
    [InlineData("deploy/compose.single.yml", "deploy/compose.single.gpu.yml")]
    public async Task Compositions_AreAccepted(params string[] files)
    {
        var options = files.SelectMany(file => (string[])["-f", Copy(file, _folder.Path)]);

        await Tool.Accepts("docker-compose", _folder.Path, "", [.. options, "config", "--quiet"]);
    }

    public void Dispose() => _folder.Dispose();

    // Version 1 of docker-compose, which Debian 12 has, does not know the key `name`.
    internal static string Copy(string file, string folder)
    {
        var copy = Path.Combine(folder, file);
        Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
        File.WriteAllLines(copy, SourceTree.Read(file).Split('\n').Where(line => !line.StartsWith("name:", StringComparison.Ordinal)));
        return file;
    }
}
