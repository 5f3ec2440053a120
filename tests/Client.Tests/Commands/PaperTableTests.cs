using System.Xml.Linq;
using Starling.Runs.Studies.Records;
using Starling.Runs.Studies.Tables;

namespace Starling.Client.Tests.Commands;

/// <summary>The way from a finished study to the table and the figure of a paper.</summary>
public sealed class PaperTableTests : IDisposable
{
    private const string Label = "=a_b, 5% & <i>";
    private const string Sweep = "--vary topology.kind=ring,complete --measure mean_node_accuracy";
    private const string Tuning = "--tune local.learning_rate=0.0001,0.5";

    private readonly TempFolder _folder = new();

    public PaperTableTests()
    {
        var experiment = CompareTests.Experiment.Replace("name: small", "topology: { kind: ring }").Replace("iid", "dirichlet, alpha: 2");
        _folder.Write("base.yaml", experiment.Replace("fedavg", "dfedavg"));
        _folder.Write("ours.yaml", experiment.Replace("fedavg", "dfedsam, rho: 0.05"));
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("--measure test_accuracy")]
    [InlineData(Sweep)]
    public async Task ALabel_StaysTextInEveryFile_AndChangesNoNumber(string options)
    {
        await RunAsync($"run @base.yaml @ours.yaml --seeds 2 {options} --set evaluation.metrics=[f1] --out @study");

        await RunAsync("compare @study --out @paper --label", $"ours={Label}");

        foreach (var name in (string[])["table.csv", "runs.csv"])
            Assert.Equal(Read($"study/{name}").Replace("\nours,", $"\n\"'{Label}\","), Read($"paper/{name}"));
        Assert.Contains(@"| =a_b, 5% \& &lt;i> |", Read("paper/table.md"));
        Assert.Contains(@"=a\_b, 5\% \& \textless{}i\textgreater{} &", Read("paper/table.tex"));
        Assert.Equal(options != Sweep, Read("paper/table.tex").Contains("other metrics & mean node f1 macro & mean node f1 weighted"));
        Assert.Contains(Label, XDocument.Parse(Read("paper/figure.svg")).Root!.Value);
        Assert.Contains(options == Sweep ? "Mean of 2 seeds" : "too few seeds", Read("paper/figure.svg"));
        Assert.Contains("5% &amp; &lt;i&gt;", Read("paper/comparison.html"));
        Assert.DoesNotContain(Label, Read("paper/comparison.html"));
        Assert.Contains("vs New", (await RunAsync("compare @study --label ours=New --baseline ours")).Out);
    }

    [Fact]
    public async Task ASweep_HasCurvesAndOneLatexRowPerArmAndBlock_UnderTheLabelsOfItsKeysAndValues()
    {
        await RunAsync($"run @base.yaml @ours.yaml --seeds 2 {Sweep} --vary local.clip_norm=null,0.1 --out @study");

        await RunAsync("compare @study --out @paper --label local.clip_norm=C --label null=∞ --label topology.kind=graph");

        var rows = Read("paper/table.tex").Split('\n').Where(line => line.Contains(" & ")).Select(line => line.Split(' ')[0]);
        Assert.Equal(["graph", "base", "ours", "graph", "base", "ours"], rows);
        Assert.Contains(@"\textbf{C $\infty$}", Read("paper/table.tex"));
        var texts = XDocument.Parse(Read("paper/curves.svg")).Descendants().Select(element => element.Value);
        Assert.Equal(
            ["graph ring, C ∞", "graph complete, C ∞", "graph ring, C 0.1", "graph complete, C 0.1"],
            texts.Where(text => text.StartsWith("graph ", StringComparison.Ordinal)));
        Assert.StartsWith("identical", (await RunAsync("verify @study/study.zip --runs 1")).Out);
    }

    [Fact]
    public async Task InvalidLabels_AreRejected_AndWriteNothing()
    {
        await RunAsync("run @base.yaml @ours.yaml --seeds 1 --out @study");
        (string Options, string Error)[] cases =
        [
            ("mine=A --out @paper", "the names are base, ours"), ("ours= --out @paper", "has 0 characters"),
            ("ours=base --out @paper", "would share the name"), ("ours=A --label ours=B --out @paper", "labelled twice"),
            ("ours=A --out @study", "holds a study"),
        ];

        foreach (var (options, expected) in cases)
        {
            var (code, _, error) = await Captured.RunAsync(Split($"compare @study --label {options}"));
            Assert.Equal(ExitCode.BadInput, code);
            Assert.Contains(expected, error);
        }

        Assert.False(Directory.Exists(_folder["paper"]));
    }

    [Fact]
    public async Task SeveralSweeps_AreComparedByTheirSharedMeasureAndKeys()
    {
        const string Averaged = "--vary topology.kind=ring,complete --measure test_accuracy";
        await RunAsync($"run @base.yaml --seeds 1 {Averaged} --out @a");
        await RunAsync($"run @ours.yaml --seeds 1 {Averaged} --out @b");
        await RunAsync($"run @base.yaml @ours.yaml --seeds 1 {Averaged} --out @both");
        var stored = Read("a/table.csv");

        var compared = await RunAsync("compare @a @b --json --out @paper");
        await RunAsync("compare @a @b --out @a");

        Assert.Empty(compared.Error);
        var expected = File.ReadLines(_folder["both/table.csv"]).Select(line => $"{line.Replace(".kind", "")},{line.Split(',')[1]}");
        Assert.Equal(expected, File.ReadLines(_folder["paper/table.csv"]));
        Assert.Equal(stored, Read("a/table.csv"));
    }

    [Fact]
    public async Task ATunedSweep_EndsWithItsTableAndNotes_AndSavesTheChosenValues()
    {
        var command = $"run @base.yaml @ours.yaml --seeds 1 {Sweep} --vary data.partition.alpha=2,9 {Tuning} --out @study";
        using var screen = new CapturedText();
        var terminal = new Terminal(screen, screen, IsInteractive: true) { IsErrorInteractive = true };
        const string Table = @"mean node accuracy in %\n(alpha \d\ntopology .*\n─+\nbase +\d.*\nours +\d.*\n  vs base .*\n\n){2}";

        await CommandLine.RunAsync(Split(command), terminal);

        Assert.Matches(Table + @"\S.*\n(  .*\n)*\z", ReadLastScreen());
        Assert.Equal(["local.learning_rate", "0.5"], File.ReadLines(_folder["study/table.csv"]).Select(line => line.Split(',')[^1]).Distinct());
        var reports = Directory.GetDirectories(_folder["study/ours"]).Select(run => File.ReadAllText($"{run}/report.html"));
        Assert.Single(reports, report => report.Contains("topology ring") && report.Contains("partition dirichlet (alpha 9)"));

        var table = StudyFile.Read(_folder["study"])!.Compare(_folder["study"], new());
        new StudyEnding(terminal, table, [.. Enumerable.Range(0, 30).Select(i => $"file {i} changed")]).Write();

        Assert.Matches(Table.Replace(@"\n\n){2}", @"\n\n?){2}") + @"\z", ReadLastScreen());
        Assert.Equal(30, $"{screen}".Split("warning: file").Length - 1);

        string ReadLastScreen() => string.Join('\n', $"{screen}".Split('\n').TakeLast(24));
    }

    private string Read(string name) => File.ReadAllText(_folder[name]);

    // A word that begins with @ is a path in the test's folder.
    private string[] Split(string command) => [.. command.Split(' ').Select(word => word.StartsWith('@') ? _folder[word[1..]] : word)];

    private async Task<(string Out, string Error)> RunAsync(string command, params string[] more)
    {
        var (code, output, error) = await Captured.RunAsync([.. Split(command), .. more]);
        Assert.True(code == ExitCode.Done, error);
        return (output, error);
    }
}
