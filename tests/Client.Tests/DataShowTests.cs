using System.Xml.Linq;

namespace Starling.Client.Tests;

public sealed class DataShowTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task DataShow_WritesThePictureAndNothingElse()
    {
        var (code, output, _) = await ShowAsync("data.partition={ kind: pathological, classes_per_client: 3 }");

        Assert.Equal(ExitCode.Done, code);
        Assert.Contains("classes   10 in total; a client has 3\n", output);
        Assert.Equal(["clients.svg", "small.yaml"], Directory.GetFileSystemEntries(_folder.Path).Select(Path.GetFileName).Order());
        Assert.Equal("svg", XDocument.Load(_folder["clients.svg"]).Root!.Name.LocalName);
    }

    [Fact]
    public async Task DataShow_OfARegression_SaysThatThereAreNoClasses()
    {
        var (code, output, _) = await ShowAsync(
            "data={ source: synthetic, synthetic: { kind: least-squares }, clients: 4 }", "model.loss=half_squared_error");

        Assert.Equal(ExitCode.Done, code);
        Assert.Contains("classes  none (the labels are continuous)\n", output);
        Assert.Contains(" client samples \n", output);
    }

    [Fact]
    public async Task DataShow_OfWhatCannotBeDealt_IsBadInputAndWritesNothing()
    {
        var (code, _, error) = await ShowAsync("data.partition={ kind: pathological, classes_per_client: 2 }");

        Assert.Equal(ExitCode.BadInput, code);
        Assert.Contains("4 clients × 2 classes do not cover all 10 classes; use at least 3", error);
        Assert.False(File.Exists(_folder["clients.svg"]));
    }

    private Task<(int Code, string Out, string Error)> ShowAsync(params string[] sets) => Captured.RunAsync(
    [
        "data", "show", _folder.Write("small.yaml", CompareTests.Experiment), .. sets.SelectMany(set => (string[])["--set", set]),
        "--svg", _folder["clients.svg"],
    ]);
}
