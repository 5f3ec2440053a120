using Starling.Experiments.Writing;

namespace Starling.Client.Tests;

public sealed class ReadmeTests
{
    [Fact]
    public void NumberOfAlgorithms_IsThatOfTheCatalogue() =>
        Assert.Contains($"[{AlgorithmCatalogue.All.Count} algorithms]", SourceTree.Read("README.md"), StringComparison.Ordinal);

    [Fact]
    public void TheCSharpProgram_IsPartOfTheTestedExample() => Assert.Contains(ReadBlock("csharp"), SourceTree.Read("examples/csharp/study.cs"));

    [Fact]
    public void TheExperiment_IsTheQuickStart()
    {
        var shown = ExperimentFile.Parse(ReadBlock("yaml"), "quickstart.yaml", ["name=quickstart"]);
        var quickStart = ExperimentFile.Load(SourceTree.Path("examples/quickstart.yaml"));

        Assert.Equal(ResolvedExperimentWriter.Write(quickStart, path => path), ResolvedExperimentWriter.Write(shown, path => path));
    }

    [Fact]
    public void EveryPartition_StandsInItsPage()
    {
        var page = SourceTree.Read("docs/guides/data.md");

        Assert.All(Catalogue.BuiltIn.Partitions, kind => Assert.Contains($"| `{kind.Name}` |", page, StringComparison.Ordinal));
    }

    private static string ReadBlock(string language) => SourceTree.Read("README.md").Split($"```{language}\n")[1].Split("```")[0];
}
