using System.Globalization;
using System.Text.RegularExpressions;
using Starling.Client.Templates;
using Starling.Client.Tests.Shipping;

namespace Starling.Client.Tests.Display;

public sealed partial class AlgorithmPageTests
{
    public static TheoryData<string> Names => [.. AlgorithmCatalogue.All.Select(entry => entry.Name)];

    [Slow]
    [Fact]
    public async Task Pages_AreThoseOfTheCatalogue()
    {
        using var folder = new TempFolder();
        var (code, _, _) = await Captured.RunAsync("algorithms", "--pages", folder.Path);

        Assert.Equal(ExitCode.Done, code);
        Assert.True(
            Texts(folder.Path).SequenceEqual(Texts(Path.Combine(SourceTree.Root, "docs/reference"))),
            "The pages are not what the catalogue says; write them again with `./starling algorithms --pages docs/reference`.");
    }

    // The command of the page, for two rounds.
    [Long]
    [Theory]
    [MemberData(nameof(Names))]
    public async Task CommandOfAnAlgorithm_Runs(string name)
    {
        using var folder = new TempFolder();
        var code = CodeBlock.In($"docs/reference/algorithms/{name}.md").Single().Code.Replace("\\\n", "", StringComparison.Ordinal);
        var words = Word().Matches(code).Select(word => word.Value.Trim('"')).ToArray();
        Assert.Equal(["./starling", "run", "examples/quickstart.yaml"], words[..3]);

        var (exit, _, error) = await Captured.RunAsync(
            ["run", SourceTree.Path(words[2]), .. words[3..], "--set", "rounds=2", "--quiet", "--out", folder.Path]);

        Assert.Equal((ExitCode.Done, ""), (exit, error));
        Assert.Equal(name, ExperimentFile.Load(Directory.GetFiles(folder.Path, "experiment.yaml", SearchOption.AllDirectories).Single()).Algorithm.Name);
        Assert.NotEmpty(AlgorithmCatalogue.All.Named(name).Details);
    }

    // Its example begins with `starling new experiment`.
    [Long]
    [Theory]
    [MemberData(nameof(Names))]
    public async Task TextOfAnAlgorithm_FitsATerminalAndItsExampleRuns(string name)
    {
        var (code, text, error) = await Captured.RunAsync("algorithms", name);

        Assert.Equal((ExitCode.Done, ""), (code, error));
        Assert.All(text.Split('\n'), line => Assert.InRange(new StringInfo(line).LengthInTextElements, 0, 80));
        using var folder = new TempFolder();
        var words = Word().Matches(text.Split("starling run experiment.yaml")[1].Replace("\\\n", "", StringComparison.Ordinal));
        var file = folder.Write("experiment.yaml", Template.Read("experiment.yaml"));
        (code, _, error) = await Captured.RunAsync(
            ["run", file, .. words.Select(word => word.Value.Trim('"')), "--set", "rounds=2", "--quiet", "--out", folder.Path]);
        Assert.Equal((ExitCode.Done, ""), (code, error));
    }

    [Theory]
    [InlineData("fedvag", "unknown algorithm 'fedvag' (did you mean fedavg?); `starling algorithms` lists all algorithms")]
    [InlineData("nothing-like-it", "unknown algorithm 'nothing-like-it'; `starling algorithms` lists all algorithms")]
    public async Task UnknownAlgorithm_IsRefusedWithTheNearestName(string name, string fault)
    {
        var (code, output, error) = await Captured.RunAsync("algorithms", name);

        Assert.Equal((ExitCode.BadInput, "", $"error: name: {fault}\n"), (code, output, error));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void FileOfAnAlgorithm_HoldsItsClass(string name)
    {
        var entry = AlgorithmCatalogue.All.Named(name);

        Assert.Contains($"sealed class {entry.Implementation.Name.Split('`')[0]}", SourceTree.Read(entry.File));
        Assert.Contains(
            entry.Implementation.GetInterfaces(),
            contract => contract.Name.StartsWith(entry.Kind == AlgorithmKind.Gossip ? "IGossipAlgorithm`" : "IFederatedAlgorithm`", StringComparison.Ordinal));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void EveryAlgorithm_SaysWhatItDoesAndWhatItKeeps(string name)
    {
        var entry = AlgorithmCatalogue.All.Named(name);

        Assert.EndsWith(".", entry.Description, StringComparison.Ordinal);
        Assert.NotEmpty(entry.State);
    }

    private static IEnumerable<string> Texts(string docs) => Directory.GetFiles(Path.Combine(docs, "algorithms")).Order(StringComparer.Ordinal)
        .Prepend(Path.Combine(docs, "algorithms.md")).Prepend(Path.Combine(docs, "experiment-file.md")).Select(path => Path.GetFileName(path) + File.ReadAllText(path));

    // An argument, perhaps in quotes.
    [GeneratedRegex("\"[^\"]*\"|[^\\s\"]+")]
    private static partial Regex Word();
}
