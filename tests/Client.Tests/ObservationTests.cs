using System.Text.Json.Nodes;

namespace Starling.Client.Tests;

/// <summary>What is said of a run stands at the end of its output, in its manifest and in its report.</summary>
public sealed class ObservationTests : IDisposable
{
    private static readonly string[] _sentences =
    [
        "The final test accuracy, 11.1 %, is no better than always predicting the most frequent class (12.0 %). "
            + "Try more rounds, or a different local.learning_rate.",
    ];

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Run_SaysBelowItsTableWhatStandsOut()
    {
        var output = await RunAsync();

        Assert.Contains($"\n- {_sentences[0]}\n\nrun directory: ", output);
        var directory = output.Split("run directory: ")[1].Split('\n')[0];
        Assert.Equal(_sentences, Manifest.Read(Path.Combine(directory, "manifest.json")).Observations);
        Assert.Contains($"<li data-severity=\"warning\">{_sentences[0]}</li>\n</ul>", await File.ReadAllTextAsync(Path.Combine(directory, "report.html")));
    }

    [Fact]
    public async Task Run_WithJson_HasItAsAList()
    {
        var last = JsonNode.Parse((await RunAsync("--json")).TrimEnd().Split('\n')[^1])!;

        Assert.Equal(_sentences, last["observations"]!.AsArray().Select(sentence => (string)sentence!));
    }

    [Fact]
    public async Task Run_WithQuiet_IsSilent() => Assert.DoesNotContain("no better", await RunAsync("--quiet"));

    private async Task<string> RunAsync(params string[] options)
    {
        var file = _folder.Write("small.yaml", CompareTests.Experiment);
        var (code, output, _) = await Captured.RunAsync(
            ["run", file, "--set", "compression.up={ kind: top_k, fraction: 0.01 }", "--out", _folder["runs"], .. options]);
        Assert.Equal(ExitCode.Done, code);
        return output;
    }
}
