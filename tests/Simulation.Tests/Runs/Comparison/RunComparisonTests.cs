using System.Xml.Linq;

namespace Starling.Simulation.Tests.Runs.Comparison;

public sealed class RunComparisonTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [Fact]
    public void Rows_AreTheNumbersOfMetricsCsv()
    {
        var directory = Run("fedavg");
        Write(directory, Row(1, 2.0, 0.5, 100, 10), Row(2, null, null, 100, 10), Row(3, 1.5, 0.9, 100, 30), Row(4, 1.75, 0.8, 200, 40));
        var comparison = RunComparison.Load([directory], target: 0.85);
        var run = Assert.Single(comparison.Runs);
        var cost = run.FindTarget(Measure.Accuracy, comparison.Target)!;
        Assert.Equal((0.8, 0.8, 0.9), (comparison.FindResult(run), run.FindLast(Measure.Accuracy), run.FindBest(Measure.Accuracy)));
        Assert.Equal((3, 1, 350.0, null), (cost.Round, cost.LastRoundBelow, cost.FindSpent(Budget.Bytes), cost.FindSpent(Budget.Seconds)));
        Assert.Equal(["digits", "4", "80.0 %", "80.0 %", "90.0 %", "1.75", "590 B", "≤ 3", "≤ 350 B"], Assert.Single(comparison.Table));
    }

    [Fact]
    public void Target_IsByDefaultTheRoundedResultOfTheBaseline()
    {
        var (one, two) = (Run("fedavg"), Run("scaffold"));
        Write(one, Row(1, 1, 0.937, 8, 8));
        Write(two, Row(1, 1, 0.5, 1, 2), Row(2, 1, 0.984, 4, 8));
        var comparison = RunComparison.Load([one, two]);
        Assert.Equal(0.93, comparison.Target);
        Assert.Equal([("1", "16 B"), ("2", "15 B")], comparison.Table.Select(row => (row[7], row[8])));
        Assert.Contains("bytes to 93 %", comparison.Columns);
    }

    [Fact]
    public void Row_WithoutTheTarget_SaysSo()
    {
        var directory = Run("fedavg");
        Write(directory, Row(1, 1, 0.5, 8, 8));
        var comparison = RunComparison.Load([directory], target: 0.99);
        Assert.Equal(["digits", "1", "50.0 %", "50.0 %", "50.0 %", "1", "16 B", "–", "–"], Assert.Single(comparison.Table));
        Assert.Equal(9, comparison.Columns.Count);
    }

    [Fact]
    public void ARunThatWasSeldomEvaluated_ReachedTheTargetInThatRoundAtMost()
    {
        var (often, rarely) = (Run("fedavg"), Run("fedavg", "seed=8"));
        Write(often, Row(1, 1, 0.5, 8, 8), Row(2, 1, 0.9, 8, 8), Row(3, 1, 0.95, 8, 8));
        Write(rarely, Row(1, 1, 0.5, 8, 8), Row(2, null, null, 8, 8), Row(3, 1, 0.95, 8, 8));
        var comparison = RunComparison.Load([often, rarely], target: 0.9);

        Assert.Equal([("2", "32 B"), ("≤ 3", "≤ 48 B")], comparison.Table.Select(row => (row[7], row[8])));
        Assert.StartsWith("≤ marks an upper bound", comparison.Note);
        Assert.Null(RunComparison.Load([often], target: 0.9).Note);
    }

    [Fact]
    public void BytesBetweenNeighbours_CountOnce()
    {
        var directory = Run("dfedavg");
        Write(directory, Row(1, 1, 0.5, 8, 8), Row(2, 1, 0.9, 8, 8));

        var row = Assert.Single(RunComparison.Load([directory], target: 0.9).Table);
        Assert.Equal(("16 B", "16 B"), (row[6], row[8]));
    }

    [Fact]
    public void Labels_AreAsShortAsTellsRunsApart()
    {
        string[] algorithms = [Run("fedavg"), Run("scaffold"), Run("fedavg", "name=other")];
        Assert.Equal(["digits fedavg", "digits scaffold", "other"], LabelsOf(algorithms));
        Assert.Equal(["digits seed 7", "digits seed 8"], LabelsOf(algorithms[0], Run("fedavg", "seed=8")));
        var again = Run("fedavg");
        Assert.Equal([$"digits {Path.GetFileName(algorithms[0])}", $"digits {Path.GetFileName(again)}"], LabelsOf(algorithms[0], again));
    }

    [Fact]
    public void Labels_NameDifferingKeys_ButNotThoseThatAffectNoResult() => Assert.Equal(
        ["digits learning_rate 0.5 seed 7", "digits learning_rate 0.25 seed 7", "digits learning_rate 0.25 seed 8"],
        LabelsOf(
            Run("fedavg", "local.learning_rate=0.5", "max_memory=1GB"), Run("fedavg", "local.learning_rate=0.25", "max_memory=2GB"),
            Run("fedavg", "local.learning_rate=0.25", "seed=8")));

    [Fact]
    public void RunsThatAStudyWouldNotCompare_GetANote()
    {
        var comparison = RunComparison.Load([Run("fedavg"), Run("fedavg", "name=other", "evaluation.split=validation")], target: 1);

        Assert.Equal("other cannot be compared with digits: their test sets differ; use the same one in all arms.", comparison.Note);
        Assert.EndsWith(comparison.Note, comparison.ToString());
    }

    [Fact]
    public void Load_NamesEveryBadDirectory()
    {
        var good = Run("fedavg");
        var damaged = Run("fedavg");
        File.WriteAllText(Path.Combine(damaged, "metrics.csv"), "no table");
        var missing = Path.Combine(_folder.Path, "missing");
        var faults = Assert.Throws<InputException>(() => RunComparison.Load([good, missing, damaged, good])).Faults;
        Assert.Equal(3, faults.Count);
        Assert.StartsWith(missing, faults[0]);
        Assert.StartsWith(damaged, faults[1]);
        Assert.Contains("listed twice", faults[2]);
        Assert.Contains("2 is not a valid accuracy", Assert.Throws<InputException>(() => RunComparison.Load([good], target: 2)).Message);
    }

    [Fact]
    public void Files_ShowEveryRunOverRoundsAndBytes()
    {
        var comparison = RunComparison.Load([Run("fedavg"), Run("scaffold"), Run("dfedavg")]);
        var (svg, html) = (Path.Combine(_folder.Path, "c.svg"), Path.Combine(_folder.Path, "c.html"));
        comparison.WriteSvg(svg);
        comparison.WriteHtml(html);
        var lines = XElement.Load(svg).Descendants().Where(e => e.Name.LocalName == "title").Select(name => name.ElementsAfterSelf().First()).ToArray();
        Assert.Equal((4 * 3) + 1, lines.Length);
        Assert.All(lines, line => Assert.Equal(5, line.Attribute("points")!.Value.Split(' ').Length));
        Assert.All(comparison.Table, row => Assert.Contains($"<td>{row[0]}</td>", File.ReadAllText(html)));
    }

    public void Dispose() => _folder.Dispose();

    private static IEnumerable<string> LabelsOf(params string[] directories) =>
        RunComparison.Load(directories).Table.Select(row => row[0]);

    private static RoundRecord Row(int round, double? loss, double? accuracy, long up, long down) =>
        new() { Round = round, TrainLoss = loss, TestAccuracy = accuracy, BytesUp = up, BytesDown = down };

    private static void Write(string directory, params RoundRecord[] rows) =>
        new MetricsCsv(Path.Combine(directory, "metrics.csv"), rows).Dispose();

    private string Run(string algorithm, params string[] sets)
    {
        var recorder = new Recorder();
        recorder.Run(Digits.In(_folder.Path, algorithm, sets));
        return recorder.Directory;
    }
}
