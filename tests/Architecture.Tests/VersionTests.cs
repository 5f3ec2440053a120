using System.Text.RegularExpressions;
using System.Xml.Linq;
using Xunit;

namespace Starling.Architecture.Tests;

public sealed partial class VersionTests
{
    // Compose cannot read the version from another file, so its files and their documentation repeat it as the images' default tag.
    [Fact]
    public void ImageTagsAndTheExampleProject_HaveTheVersion()
    {
        var version = XDocument.Parse(SourceTree.Read("Directory.Build.props")).Descendants("Version").Single().Value;
        var files = Repository.Texts.Where(file => !file.Path.Contains("tests/", StringComparison.Ordinal))
            .Append(new(".env", SourceTree.Read(".env")));

        var tags = files.SelectMany(file => ImageTag().Matches(file.Text).Select(match => (file.Path, Tag: match.Groups[1].Value))).ToArray();

        Assert.Contains(("docker-compose.yml", version), tags);
        Assert.DoesNotContain(tags, found => found.Tag != version);
        Assert.Contains($"\"Starling\" Version=\"{version}\"", SourceTree.Read("examples/torchsharp/digits.csproj"));
    }

    [GeneratedRegex(@"(?:STARLING_VERSION(?::-|=)|starling/(?:server|client):)(\d+\.\d+\.\d+)")]
    private static partial Regex ImageTag();
}
