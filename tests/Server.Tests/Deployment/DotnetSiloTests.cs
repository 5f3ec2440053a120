using Xunit;
using static Starling.Server.Tests.Deployment.ComposeTests;

namespace Starling.Server.Tests.Deployment;

public sealed class DotnetSiloTests : IDisposable
{
    private const string Cluster = "docker-compose.yml";
    private const string Dotnet = "deploy/compose.dotnet.yml";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("silo-1", "entrypoint", 2)]
    [InlineData("silo-2", "entrypoint", 2)]
    [InlineData("client", "command", 1)]
    public void Commands_AreThoseOfTheCluster_WithThePlugIn(string name, string key, int position)
    {
        var line = Items(Services(Dotnet)[name], key);

        Assert.StartsWith("/plugin/${STARLING_PLUGIN", line[position]);
        Assert.Equal(Items(Services(Cluster)[name], key), [.. line[..position], .. line[(position + 1)..]]);
    }

    // The GPU override sets the image and the command of each silo.
    [Fact]
    public void TheProject_IsTheReadOnlyWorkingDirectory_OfTheDefaultImages() => Assert.All(Services(Dotnet).Values, service =>
    {
        var volume = Find(service, "volumes")![0];
        Assert.Equal(("/plugin", "true", "/plugin"), (Text(volume, "target"), Text(volume, "read_only"), Text(service, "working_dir")));
        Assert.Null(Find(service, "image"));
    });

    [ComposeTheory]
    [InlineData(Cluster, Dotnet)]
    [InlineData(Cluster, Dotnet, "deploy/compose.gpu.yml")]
    public async Task Compositions_AreAccepted(params string[] files)
    {
        _folder.Write(".env", "STARLING_PLUGIN_DIR=./digits\nSTARLING_PLUGIN=digits.dll\n");
        var options = files.SelectMany(file => (string[])["-f", CompositionTests.Copy(file, _folder.Path)]);

        await Tool.Accepts("docker-compose", _folder.Path, "", [.. options, "config", "--quiet"]);
    }
}
