using System.Xml.Linq;
using Xunit;

namespace Starling.Architecture.Tests;

public sealed class DependencyTests
{
    [Fact]
    public void EveryPackage_IsExplained()
    {
        var packages = XDocument.Parse(SourceTree.Read("Directory.Packages.props"))
            .Descendants("PackageVersion").Select(node => (string)node.Attribute("Include")!);
        var explained = File.ReadLines(Path.Combine(SourceTree.Root, "docs/reference/dependencies.md"))
            .Where(line => line.StartsWith("| `", StringComparison.Ordinal))
            .SelectMany(line => line.Split('|')[1].Split('`').Where((_, i) => i % 2 == 1));

        Assert.Equal(packages.Order(StringComparer.Ordinal), explained.Order(StringComparer.Ordinal));
    }
}
