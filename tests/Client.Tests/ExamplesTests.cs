using System.Globalization;
using System.Text.RegularExpressions;

namespace Starling.Client.Tests;

/// <summary>Every file below examples is valid. ExampleRunTests runs them.</summary>
public sealed partial class ExamplesTests
{
    // These two examples download their data, so each has its own test.
    private const string FashionMnist = "fashion-mnist.yaml";
    private const string Shakespeare = "language-model/shakespeare.yaml";

    private static readonly string _folder = Path.Combine(SourceTree.Root, "examples");

    public static TheoryData<string> Files => [.. Names()];

    public static TheoryData<string> FilesWithShippedData => [.. Names().Where(file => file is not (FashionMnist or Shakespeare))];

    [Long]
    [Theory]
    [MemberData(nameof(FilesWithShippedData))]
    public Task Example_CanBePlanned(string file) => AssertPlannedAsync(file);

    [FashionMnistFact]
    public Task FashionMnistExample_CanBePlanned() => AssertPlannedAsync(FashionMnist);

    [Fact]
    public async Task ShakespeareExample_CanBePlanned_WithALocalText()
    {
        using var folder = new TempFolder();
        var text = folder.Write("text.txt", string.Concat(Enumerable.Repeat("To be, or not to be, that is the question.\n", 100)));

        await AssertPlannedAsync(Shakespeare, "--set", $"data.path={text}");
    }

    [Theory]
    [MemberData(nameof(Files))]
    public void Example_SaysHowLongItTakes(string file)
    {
        var first = File.ReadLines(Path.Combine(_folder, file)).First();

        Assert.InRange(int.Parse(TimeLine().Match(first).Groups["seconds"].Value, CultureInfo.InvariantCulture), 1, 180);
    }

    [Theory]
    [MemberData(nameof(Files))]
    public void Example_HasTheNameOfItsFile(string file) =>
        Assert.Equal(Path.GetFileNameWithoutExtension(file), ExperimentFile.Load(Path.Combine(_folder, file)).Name);

    private static IEnumerable<string> Names() => SourceTree.ListExamples()
        .Select(file => Path.GetRelativePath(_folder, file).Replace('\\', '/')).Order(StringComparer.Ordinal);

    private static async Task AssertPlannedAsync(string file, params string[] options)
    {
        var path = Path.Combine(_folder, file);
        var experiment = ExperimentFile.Load(path);
        var (code, output, error) = await Captured.RunAsync(["plan", path, .. options]);

        Assert.Equal("", error);
        Assert.Equal(ExitCode.Done, code);
        Assert.Contains(experiment.Algorithm.Name, output);
    }

    [GeneratedRegex("^# time: about (?<seconds>[0-9]+) s$")]
    private static partial Regex TimeLine();
}
