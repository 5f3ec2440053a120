namespace Starling.Simulation.Tests.Runs.Studies.Verification;

public sealed class StoredResultsTests : IDisposable
{
    private readonly StudyFolder _folder = new();
    private readonly StudyTable _table;

    public StoredResultsTests()
    {
        Arm[] arms =
        [
            _folder.Arm("fedavg", [0.746912, 0.759325, 0.745925, 0.736375, 0.732788]),
            _folder.Arm("fedprox", [0.758350, 0.740762, 0.750875, 0.748125, 0.751850]),
            _folder.Arm("scaffold", [0.759775, 0.759675, 0.763525, 0.774512, 0.768900], bytes: 200),
            _folder.Arm("fed_speed", [0.787462, 0.769588, 0.785162, 0.781000, 0.790050]),
        ];
        _table = new(new(arms, new()));
        StudyResults.Write(_table, _folder.Path);
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void ResultsOfThisVersion_Match() => Assert.Empty(Faults());

    [Fact]
    public void OtherWordingAndLayout_Match()
    {
        File.WriteAllText(
            In("table.txt"),
            """
                         accuracy     more than fedavg            to 74 %  bytes  grads
            ───────────────────────────────────────────────────────────────────────────
            fedavg     74.4 ± 1.0                       baseline  4 (3/5)   ×1.0   ×1.0
            fedprox    75.0 ± 0.6  +0.6 (−1.7 to +2.8)  open            4   ×1.0   ×1.0
            scaffold   76.5 ± 0.6  +2.1 (−0.4 to +4.6)  open            4   ×2.0   ×1.0
            fed_speed  78.3 ± 0.8  +3.8 (+0.8 to +6.9)  better          4   ×1.0   ×1.0

            Seeds that would show an open difference: fedprox about 53, scaffold about 7.
            """);
        Change("table.md", "not significant", "open");
        Change("table.tex", " to ", ", ");
        Change("figure.svg", "Test accuracy", "Accuracy");

        Assert.Empty(Faults());
    }

    [Theory]
    [InlineData("table.csv", "0.744265", "0.744266", "its values")]
    [InlineData("table.csv", ",open,", ",better,", "its values")]
    [InlineData("runs.csv", "0.746912", "0.746913", "its values")]
    public void AChangedNumberOrVerdict_IsFound(string file, string before, string after, string fault)
    {
        Change(file, before, after);

        Assert.StartsWith($"{file}: {fault}", Assert.Single(Faults()), StringComparison.Ordinal);
    }

    [Fact]
    public void AMissingFile_IsFound()
    {
        File.Delete(In("figure.pdf"));

        Assert.Equal("figure.pdf: the file is missing.", Assert.Single(Faults()));
    }

    private string[] Faults() => [.. StoredResults.ErrorsIn(_folder.Path, _table.Comparison)];

    private string In(string file) => Path.Combine(_folder.Path, file);

    private void Change(string file, string before, string after)
    {
        var text = File.ReadAllText(In(file));
        Assert.Contains(before, text, StringComparison.Ordinal);
        File.WriteAllText(In(file), text.Replace(before, after, StringComparison.Ordinal));
    }
}
