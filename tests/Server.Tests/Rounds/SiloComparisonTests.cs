using Xunit;

namespace Starling.Server.Tests.Rounds;

public sealed class SiloComparisonTests
{
    private const string NotSubmitted = "The plug-in did not read the submitter's version of s on silo b, so a local run may differ.";

    // A report is SILO:FILE=VERSION, and the submitter has read the file s. A file without a version is written.
    [Theory]
    [InlineData("1", "a:s=1 b:s=1", "1", null)]
    [InlineData("1", "a:s=1 b:s=2", "mixed", NotSubmitted)]
    [InlineData("1", "b:s=missing", "missing", NotSubmitted)]
    [InlineData("1", "a:s=1 b:other=2", "1", NotSubmitted)]
    [InlineData("1", "b:elsewhere/s=1", null, null)]
    [InlineData("missing", "b:other=2", null, null)]
    [InlineData("1", "a:s b:s=2", null, null)]
    [InlineData(null, "b:s=2", "2", null)]
    [InlineData(
        null, "c:s=1 b:s=2 a:s=1", "mixed", "The plug-in read different versions of s: one on silo a and silo c, another on silo b.")]
    [InlineData(null, "a:s=1 a:s=2", "mixed", "The plug-in read more than one version of s on silo a during the experiment.")]
    public void Compare_NamesTheFileAndTheSilo(string? submitted, string reports, string? recorded, string? warning)
    {
        var hashes = submitted is null ? null : new Dictionary<string, string> { ["s"] = submitted };

        var inputs = SiloComparison.Compare([.. reports.Split(' ').Select(ParseReport)], hashes);

        Assert.Equal(recorded, inputs.OpenedFiles!.GetValueOrDefault("s"));
        Assert.Equal(warning, inputs.Warnings.SingleOrDefault());
    }

    [Fact]
    public void Compare_CollectsPythonSignatures_AndExpectsNoFilesOfASiloThatUsedNoWorker()
    {
        SiloReport[] reports = [new("a", [], "torch 2", null), new("b", [], "torch 1", null), new("c", [], "torch 2", null)];

        var inputs = SiloComparison.Compare(reports, new Dictionary<string, string> { ["s"] = "1" });

        Assert.Equal(["torch 1", "torch 2"], inputs.PythonSignatures);
        Assert.Null(inputs.OpenedFiles);
        Assert.Empty(inputs.Warnings);
    }

    [Fact]
    public void Compare_NamesOnlyTheFirstOfManyFiles()
    {
        var warnings = SiloComparison.Compare([.. Enumerable.Range(0, 20).Select(i => ParseReport($"a:{i}=mixed"))], null).Warnings;

        Assert.Equal(6, warnings.Count);
        Assert.StartsWith("15 more files", warnings[^1]);
    }

    private static SiloReport ParseReport(string text)
    {
        var parts = text.Split(':', '=');
        return new(parts[0], [], "torch", [new OpenedFile(parts[1], parts.ElementAtOrDefault(2), IsReadOnImport: false)]);
    }
}
