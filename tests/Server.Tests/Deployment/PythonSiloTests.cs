using Xunit;
using static Starling.Server.Tests.Deployment.ComposeTests;

namespace Starling.Server.Tests.Deployment;

public sealed class PythonSiloTests : IDisposable
{
    private const string Cluster = "docker-compose.yml";
    private const string Python = "deploy/compose.python.yml";
    private const string AcceptCode = "deploy/compose.accept-code.yml";
    private const string Gpu = "deploy/compose.python.gpu.yml";

    private readonly TempFolder _folder = new();

    [Fact]
    public void Context_HasThePackageThatWorkersRun()
    {
        Assert.Contains("../../python/starling/**/*.py", SourceTree.Read("src/Python/Starling.Python.csproj"));
        Assert.Contains("python/starling", ImageTests.Kept());
    }

    [Fact]
    public void Image_IsTheServerWithPyTorch()
    {
        var stage = ImageTests.Stage("server-python");

        Assert.Equal("FROM server AS server-python", stage[0]);
        Assert.Contains(stage, line => line.Contains("/opt/python/bin/pip install") && line.Contains("torch==$TorchVersion"));
        Assert.Contains(stage, line => line.Contains("g++") && line.Contains("python3-dev"));
        Assert.Contains(stage, line => line.Contains("STARLING_PYTHON=/opt/python/bin/python3"));
        Assert.Equal("USER starling", stage[^1]);
    }

    [Fact]
    public void DefaultTarget_IsTheServerWithoutPython() => Assert.Equal(["FROM server AS default"], ImageTests.Stages()[^1]);

    [Theory]
    [InlineData("silo-1")]
    [InlineData("silo-2")]
    public void Silos_ServeThePlugInWithTheOptionsOfTheCluster(string name)
    {
        var line = Items(Services(Python)[name], "entrypoint");

        Assert.StartsWith("/plugin/${STARLING_PLUGIN:?", line[2]);
        Assert.Equal(Items(Services(Cluster)[name], "entrypoint"), [.. line[..2], .. line[3..]]);
    }

    [Fact]
    public void SubmittedCode_IsAcceptedOnlyByItsOwnOverride_WhichNeedsNoServedPlugIn()
    {
        var plugIn = Items(Services(Python)["silo-1"], "entrypoint")[2];
        var expected = Parse(SourceTree.Read(Python).Replace(plugIn, "--accept-code"));

        Assert.Equal($"{expected}", $"{Parse(SourceTree.Read(AcceptCode))}");
        Assert.All([Cluster, Python, Gpu], file => Assert.DoesNotContain("--accept-code", SourceTree.Read(file)));
    }

    [Fact]
    public void PlugIn_IsMountedReadOnly() => Assert.All(Services(Python).Values, service =>
    {
        var volume = Find(service, "volumes")![0];
        Assert.Equal(("/plugin", "true"), (Text(volume, "target"), Text(volume, "read_only")));
    });

    [Theory]
    [InlineData(Python)]
    [InlineData(Gpu)]
    public void Services_ShareOneImageWithArgumentsThatItDeclares(string file)
    {
        var services = Services(file);
        var builder = Assert.Single(services.Values, service => Find(service, "build") is not null);
        var declared = ImageTests.Stage("server-python").Select(line => line.Split('=')[0]);

        Assert.Equal(["admin", "silo-1", "silo-2"], services.Keys);
        Assert.All(services.Values, service => Assert.Equal(Text(builder, "image"), Text(service, "image")));
        Assert.All(Keys(Find(builder, "build")!, "args"), argument => Assert.Contains($"ARG {argument}", declared));
    }

    [Theory]
    [InlineData("silo-1")]
    [InlineData("silo-2")]
    public void Gpus_AreAssignedAsForOtherSilos(string name)
    {
        var (plain, python) = (Services("deploy/compose.gpu.yml")[name], Services(Gpu)[name]);

        Assert.Equal(Items(plain, "command"), Items(python, "command"));
        Assert.Equal(Text(plain, "deploy"), Text(python, "deploy"));
    }

    [Fact]
    public void ASingleSilo_GetsTheImageAndTheGpuOfTheCluster()
    {
        var single = Services("deploy/compose.single.gpu.yml")["silo"];
        var plain = Services("deploy/compose.single.yml")["silo"];

        Assert.Equal([.. Items(plain, "command"), "--device=cuda:0"], Items(single, "command"));
        Assert.All(["image", "build", "shm_size", "deploy"], key => Assert.Equal(Text(Services(Gpu)["silo-1"], key), Text(single, key)));
    }

    [Theory]
    [InlineData(Python)]
    [InlineData(Gpu)]
    public void Images_HaveOneVersionOfPyTorch(string file)
    {
        var version = ImageTests.Stage("server-python").Single(line => line.StartsWith("ARG TorchVersion=", StringComparison.Ordinal));

        Assert.EndsWith($":-{version.Split('=')[1]}}}", Text(Find(Services(file)["silo-1"], "build", "args")!, "TorchVersion"));
    }

    [ComposeTheory]
    [InlineData(Cluster, Python)]
    [InlineData(Cluster, Gpu)]
    [InlineData(Cluster, Python, Gpu)]
    public async Task Compositions_AreAccepted(params string[] files)
    {
        File.WriteAllText(Path.Combine(_folder.Path, ".env"), "STARLING_PLUGIN_DIR=./project\nSTARLING_PLUGIN=net.py\n");
        var options = files.SelectMany(file => (string[])["-f", CompositionTests.Copy(file, _folder.Path)]);

        await Tool.Accepts("docker-compose", _folder.Path, "", [.. options, "config", "--quiet"]);
    }

    public void Dispose() => _folder.Dispose();
}
