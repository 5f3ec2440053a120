using Xunit;

namespace Starling.Architecture.Tests;

public sealed class FolderTests
{
    // Lower a number when you remove a cycle. A project that is not listed has none.
    private static readonly Dictionary<string, int> _mutualPairs = new()
    {
        ["Algorithms"] = 17,
        ["Experiments"] = 4,
        ["Timing"] = 1,
        ["Training"] = 7,
    };

    public static TheoryData<string> Projects => [.. Repository.Projects];

    // The files of the parent itself come last, unless a dot stands for them.
    public static TheoryData<string, string> Layers => new()
    {
        { "src/Files", "Storage Inputs Images Npz Pickles Tensors Tables Parquet Datasets Partitions" },
        { "src/Python", "Definitions Protocol Workers Components Sources Networks NativeBackend Models Algorithms" },
        { "src/Rounds", "Metrics Checkpoints States Threads Timing Models Communication Selection Executors Engines Journal Evaluation" },
        {
            "src/Runs",
            "Formatting Drawings Statistics Keys Scores Planning Charts Timelines History Views Observations Best Exports Reuse "
                + "Studies/Records Studies/Comparisons Studies/Tuning Studies/Notes Studies/Figures Studies/Tables Page Results . "
                + "Studies/Supplement Studies/Verification Studies/Execution Studies/Loading Comparison Advice Checks Library"
        },
        {
            "src/Client",
            "Errors Terminals Templates Programs Display Reference Help Notices Remote Doctor Library Commands Commands/Remote"
        },
    };

    [Fact]
    public void TheServersFolders_FormNoCycle()
    {
        var uses = UsesIn("Server");

        Assert.Contains(uses, use => use is { From: "src/Server/Grains", To: "src/Server/Rounds" });
        Assert.Empty(FolderGraph.InCycles(uses).Select(use => $"{use.User} uses {use.Used}"));
    }

    [Theory]
    [MemberData(nameof(Layers))]
    public void LayeredFolders_UseOnlyThoseBeforeThem(string parent, string names)
    {
        List<string> order = [.. ListFolders(parent, names), parent];
        var uses = UsesIn(parent.Split('/')[1]).Where(use => order.Contains(use.From) && order.Contains(use.To)).ToArray();

        Assert.NotEmpty(uses);
        Assert.Empty(uses.Where(use => order.IndexOf(use.To) > order.IndexOf(use.From)).Select(use => $"{use.User} uses {use.Used}"));
    }

    [Theory]
    [MemberData(nameof(Layers))]
    public void LayeredFolders_AreAllListed_AndHaveAtMost25Files(string parent, string names)
    {
        var counts = Repository.Below(parent, ".cs").CountBy(file => file.Folder).ToDictionary();

        Assert.Equal(ListFolders(parent, names).Except([parent]).Order(), counts.Keys.Except([parent]).Order());
        Assert.DoesNotContain(counts, folder => folder.Value > 25);
    }

    [Theory]
    [MemberData(nameof(Projects))]
    public void FoldersThatUseEachOther_DoNotBecomeMore(string project)
    {
        var pairs = FolderGraph.MutualPairs(UsesIn(project)).ToArray();

        Assert.True(
            pairs.Length == _mutualPairs.GetValueOrDefault(project),
            $"{pairs.Length} pairs of folders use each other. Remove a new pair, or lower the number in this test:\n{string.Join('\n', pairs)}");
    }

    // A public type may be in the namespace `Starling`, which programs import.
    [Theory]
    [MemberData(nameof(Projects))]
    public void InternalTypes_AreInTheNamespaceOfTheirFolder(string project) => Assert.Empty(
        from file in Repository.Below($"src/{project}", ".cs")
        let lines = file.Text.Split('\n')
        let expected = $"namespace Starling{file.Folder["src".Length..].Replace('/', '.')};"
        where lines.Any(line => line.StartsWith("internal ", StringComparison.Ordinal)) && !lines.Contains(expected)
        select file.Path);

    [Fact]
    public void ACycleOfThreeFolders_IsFound()
    {
        FolderUse[] cycle = [new("a", "b", "A", "B"), new("b", "c", "B", "C"), new("c", "a", "C", "A")];

        Assert.Equal(cycle, FolderGraph.InCycles([.. cycle, new("c", "d", "C", "D")]));
        Assert.Empty(FolderGraph.MutualPairs(cycle));
    }

    private static IEnumerable<string> ListFolders(string parent, string names) =>
        names.Split(' ').Select(name => name == "." ? parent : $"{parent}/{name}");

    private static IReadOnlyList<FolderUse> UsesIn(string project) =>
        FolderGraph.Uses(Repository.LocateAssembly(project), Repository.Below($"src/{project}", ".cs"));
}
