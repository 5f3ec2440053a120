using System.Text.RegularExpressions;
using System.Xml.Linq;
using Xunit;

namespace Starling.Architecture.Tests;

public sealed partial class VersionTests
{
    // The project is copied out of the checkout, so it cannot read the version.
    [Fact]
    public void TheExampleProject_HasTheVersion()
    {
        var version = XDocument.Parse(SourceTree.Read("Directory.Build.props")).Descendants("Version").Single().Value;

        Assert.Contains($"\"Starling\" Version=\"{version}\"", SourceTree.Read("examples/torchsharp/digits.csproj"));
        Assert.All(Repository.Below("examples/csharp", ".cs"), file => Assert.EndsWith($"@{version}", file.Text.Split('\n')[0]));
    }

    // With the tag "latest", Compose would look for the images in a registry.
    [Fact]
    public void AllImages_HaveTheTagLocal()
    {
        var files = Repository.Texts.Where(file => !file.Path.Contains("tests/", StringComparison.Ordinal))
            .Append(new(".env", SourceTree.Read(".env")));

        var tags = files.SelectMany(file => ImageTag().Matches(file.Text).Select(match => (file.Path, Tag: match.Groups[1].Value))).ToArray();

        Assert.Contains(("docker-compose.yml", "local"), tags);
        Assert.DoesNotContain(tags, found => found.Tag != "local");
    }

    [GeneratedRegex(@"(?:STARLING_VERSION(?::-|=)|starling/(?:server|client):)([\w.]+)")]
    private static partial Regex ImageTag();
}
