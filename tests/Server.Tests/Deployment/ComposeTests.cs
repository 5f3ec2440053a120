using Xunit;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Starling.Server.Tests.Deployment;

public sealed class ComposeTests
{
    private const string Cluster = "docker-compose.yml";
    private const string Single = "deploy/compose.single.yml";

    [Theory]
    [InlineData(Cluster)]
    [InlineData(Single)]
    public void Services_AreConfined(string file)
    {
        foreach (var (name, service) in Services(file))
        {
            Assert.True(Text(service, "read_only") == "true", $"{file}: {name} may write to its root file system.");
            Assert.Contains("no-new-privileges:true", Items(service, "security_opt"));
            Assert.True(Find(service, "deploy", "resources", "limits", "memory") is not null, $"{file}: {name} has no limit of memory.");
            Assert.True(Find(service, "logging", "options", "max-size") is not null, $"{file}: {name} has no limit of logs.");
        }
    }

    [Theory]
    [InlineData(Cluster)]
    [InlineData(Single)]
    public void EverythingNamed_IsThere(string file)
    {
        var (root, folder) = (Yaml(file), Path.GetDirectoryName(Path.Combine(SourceTree.Root, file))!);
        foreach (var (name, service) in Services(file))
        {
            Assert.All(Items(service, "volumes"), volume => Assert.True(IsThere(root, folder, volume.Split(':')[0]), $"{name}: {volume}"));
            Assert.All(Keys(service, "depends_on"), other => Assert.True(Services(file).ContainsKey(other), $"{name}: {other}"));
            if (Find(service, "build", "dockerfile") is { } dockerfile)
                Assert.True(File.Exists(Path.Combine(folder, $"{Find(service, "build", "context")}", $"{dockerfile}")), $"{name}: {dockerfile}");
        }
    }

    [Fact]
    public void DependencesOnHealth_AreOnServicesThatTellIt()
    {
        var services = Services(Cluster);
        var others = services.Values.SelectMany(service => Keys(service, "depends_on")).Distinct().ToList();

        Assert.Contains("database", others);
        Assert.All(others, other => Assert.NotNull(Find(services[other], "healthcheck", "test")));
    }

    [Fact]
    public void Ports_ArePublishedForClientsAlone()
    {
        foreach (var (name, service) in Services(Cluster).Concat(Services(Single)))
        {
            var inner = Items(service, "ports").Select(port => port.Split(':')[^1]).ToList();
            Assert.True(inner.All(port => port is "5080" or "5081" or "3000"), $"{name} publishes {string.Join(", ", inner)}.");
        }

        Assert.All(Items(Services(Single)["silo"], "ports"), port => Assert.StartsWith("127.0.0.1:", port));
    }

    [Fact]
    public void Gpus_AreGivenToServicesOfTheCluster()
    {
        var plain = Services(Cluster);
        foreach (var (name, service) in Services("deploy/compose.gpu.yml"))
        {
            Assert.Contains("--device=cuda:0", Items(service, "command"));
            Assert.Equal(Items(plain[name], "command").Take(2), Items(service, "command").Take(2));
            Assert.EndsWith("-cuda", Text(service, "image"));
            Assert.NotNull(Find(service, "deploy", "resources", "reservations", "devices"));
        }
    }

    [Theory]
    [InlineData("deploy/compose.gpu.yml")]
    [InlineData(Cluster)]
    [InlineData(Single)]
    public void EveryImage_IsBuiltOnce(string file)
    {
        var built = Services(file).Values.Where(service => Find(service, "build") is not null).Select(service => Text(service, "image")).ToList();
        var own = Services(file).Values.Select(service => Text(service, "image")).Where(image => image.StartsWith("starling/", StringComparison.Ordinal));

        Assert.Equal(own.Distinct().Order(), built.Order());
    }

    [Theory]
    [InlineData(Cluster)]
    [InlineData(Single)]
    public void ImagesThatAreBuilt_AreNotLookedForElsewhere(string file) => Assert.All(
        Services(file).Values.Where(service => Text(service, "image").StartsWith("starling/", StringComparison.Ordinal)),
        service => Assert.Equal("never", Text(service, "pull_policy")));

    [Fact]
    public void Services_MountOnlyTheirOwnSecrets()
    {
        var services = Services(Cluster);
        var written = Items(services["secrets"], "volumes");
        Assert.Equal("none", Text(services["secrets"], "network_mode"));
        Assert.Contains("database:/database:ro", written);
        services.Remove("secrets");
        foreach (var (name, service) in services)
        {
            var reader = name.Split('-')[0];
            List<string> expected = [$"{reader}-secrets:/run/secrets:ro"];
            if (reader == "silo")
                expected.Add("tokens:/run/tokens:ro");

            Assert.Equal(expected, Items(service, "volumes").Where(volume => volume.Contains("secrets") || volume.Contains("tokens")));
            Assert.Contains($"{reader}-secrets:/readers/{reader}", written);
        }
    }

    [Fact]
    public void Admin_FindsTheExamplesInEveryImage()
    {
        Assert.Equal("/starling", Text(Services(Cluster)["admin"], "working_dir"));
        Assert.Contains("COPY --from=build /source/examples /starling/examples", ImageTests.Stage("tool"));
    }

    [Fact]
    public void Silos_TrustTheirAuthorityAlone()
    {
        var silos = Services(Cluster).Where(service => service.Key.StartsWith("silo", StringComparison.Ordinal)).ToList();

        Assert.Equal(2, silos.Count);
        foreach (var (_, silo) in silos)
        {
            Assert.Contains("--cluster-authority=/run/secrets/tls_authority", Items(silo, "entrypoint"));
            Assert.Contains("secrets", Keys(silo, "depends_on"));
        }
    }

    [Fact]
    public void EverySilo_IsWatched()
    {
        var silos = Services(Cluster).Keys.Where(name => name.StartsWith("silo", StringComparison.Ordinal)).Select(name => $"{name}:5081");
        var job = (YamlMappingNode)((YamlSequenceNode)Yaml("deploy/prometheus.yml").Children["scrape_configs"])[0];
        var targets = Items((YamlMappingNode)((YamlSequenceNode)job.Children["static_configs"])[0], "targets");

        Assert.Equal(silos, targets);
    }

    internal static SortedDictionary<string, YamlMappingNode> Services(string file) => new(
        ((YamlMappingNode)Yaml(file).Children["services"]).Children.ToDictionary(pair => $"{pair.Key}", pair => (YamlMappingNode)pair.Value),
        StringComparer.Ordinal);

    private static bool IsThere(YamlMappingNode root, string folder, string source) => source.StartsWith('.')
        ? Path.Exists(Path.Combine(folder, source))
        : Keys(root, "volumes").Contains(source);

    internal static YamlNode? Find(YamlNode node, params ReadOnlySpan<string> path)
    {
        foreach (var key in path)
        {
            if (node is not YamlMappingNode map || !map.Children.TryGetValue(key, out var next))
                return null;
            node = next;
        }

        return node;
    }

    internal static string Text(YamlNode node, string key) => $"{Find(node, key)}";

    internal static List<string> Items(YamlNode node, string key) => Find(node, key) is YamlSequenceNode items ? [.. items.Select(item => $"{item}")] : [];

    internal static List<string> Keys(YamlNode node, string key) => Find(node, key) is YamlMappingNode map ? [.. map.Children.Keys.Select(name => $"{name}")] : [];

    private static YamlMappingNode Yaml(string path) => Parse(SourceTree.Read(path));

    internal static YamlMappingNode Parse(string text)
    {
        var stream = new YamlStream();
        stream.Load(new MergingParser(new Parser(new StringReader(text))));
        return (YamlMappingNode)stream.Documents[0].RootNode;
    }
}
