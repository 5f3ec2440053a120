using System.Reflection;

namespace Starling.Simulation.Tests.Rounds.Metrics;

public sealed class MetricsCsvTests : IDisposable
{
    // As files have it since version 0.1.0; new columns may only follow.
    private const string Header =
        "round,train_loss,test_loss,test_accuracy,participants,bytes_up,bytes_down,wall_seconds,evaluation_seconds,simulated_seconds,"
        + "consensus_distance,mean_node_accuracy,state_hash";

    private const string Text =
        Header + "\n"
        + "1,0.3333333333333333,3.141592653589793,0.1,20,1099511627776,0,1E-07,0,12.5,1E-30,0.2857142857142857,abc\n"
        + "2,,,,0,0,0,0.25,0,,,,def\n";

    private static readonly RoundRecord[] _rows =
    [
        new()
        {
            Round = 1, TrainLoss = 1.0 / 3, TestLoss = Math.PI, TestAccuracy = 0.1, Participants = 20, BytesUp = 1L << 40,
            WallSeconds = 1e-7, SimulatedSeconds = 12.5m, ConsensusDistance = 1e-30, MeanNodeAccuracy = 2.0 / 7, StateHash = "abc",
        },
        new() { Round = 2, WallSeconds = 0.25, StateHash = "def" },
    ];

    private readonly TempFolder _folder = new();

    private string File => Path.Combine(_folder.Path, "metrics.csv");

    [Fact]
    public void Rows_AreWrittenByteForByteAsEver_AndReadBackToTheBit()
    {
        using (var metrics = new MetricsCsv(File, []))
            Array.ForEach(_rows, metrics.Append);
        Assert.Equal(Text, System.IO.File.ReadAllText(File));
        Assert.Equal(_rows, MetricsCsv.Read(File));
    }

    [Fact]
    public void EveryProperty_IsAColumn() => Assert.Equal(
        RoundRecord.Columns.Append(GradientColumns.Used).Select(column => column.Property).Order(),
        typeof(RoundRecord).GetProperties(BindingFlags.Public | BindingFlags.Instance).Select(p => p.Name).Except(["Extra", nameof(RoundRecord.SimulatedNanoseconds)]).Order());

    [Fact]
    public void Open_KeepsTheGivenRowsAlone()
    {
        new MetricsCsv(File, _rows).Dispose();
        new MetricsCsv(File, _rows[..1]).Dispose();
        Assert.Equal(_rows[..1], MetricsCsv.Read(File));
    }

    [Fact]
    public void ReadNumbers_GivesTheColumnsOfWholeRows()
    {
        System.IO.File.WriteAllText(File, Text + "3,0.5,0.");
        Assert.Equal([[1e-30, null], [1, 2], [null, null]], MetricsCsv.ReadNumbers(File, "consensus_distance", "round", "of_a_later_version"));
        System.IO.File.WriteAllText(File, Text + "3,0.5\n");
        Assert.Contains(":4: this row cannot be read", Assert.Throws<InputException>(() => MetricsCsv.ReadNumbers(File, "round")).Message);
    }

    [Fact]
    public void Read_LeavesOutARowThatWasCutOff()
    {
        System.IO.File.WriteAllText(File, Text[..^3]);
        Assert.Equal(_rows[..1], MetricsCsv.Read(File));
    }

    [Fact]
    public void Read_FindsColumnsByName()
    {
        System.IO.File.WriteAllText(File, "state_hash,bytes_up,round\nabc,7,1\n");
        Assert.Equal(new RoundRecord { Round = 1, BytesUp = 7, StateHash = "abc" }, Assert.Single(MetricsCsv.Read(File)));
    }

    [Fact]
    public void UnknownColumns_AreKeptBehindTheOthers()
    {
        System.IO.File.WriteAllText(File, "round,epsilon,state_hash,clipped\n1,0.5,a,\n2,,b,3\n");
        var rows = MetricsCsv.Read(File);
        using (var metrics = new MetricsCsv(File, rows))
            metrics.Append(new() { Round = 3, StateHash = "c" });

        Assert.Equal(
            [$"{Header},epsilon,clipped", "1,,,,0,0,0,0,0,,,,a,0.5,", "2,,,,0,0,0,0,0,,,,b,,3", "3,,,,0,0,0,0,0,,,,c,,"],
            System.IO.File.ReadLines(File));
    }

    [Theory]
    [InlineData("round,loss\n", ":1:")]
    [InlineData(Header + "\n1,2\n", ":2:")]
    [InlineData(Header + "\nx,,,,1,1,1,1,1,,,,h\n", ":2:")]
    public void Read_NamesTheLineThatIsWrong(string text, string place)
    {
        System.IO.File.WriteAllText(File, text);
        Assert.Contains(File + place, Assert.Throws<InputException>(() => MetricsCsv.Read(File)).Message);
    }

    public void Dispose() => _folder.Dispose();
}
