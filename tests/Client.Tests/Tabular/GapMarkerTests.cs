using Parquet.Serialization;

namespace Starling.Client.Tests.Tabular;

public sealed class GapMarkerTests : TableWorkspace
{
    private const string Whole = "clients: 1, test_fraction: 0";

    [Theory]
    [InlineData("rate,label\n1,0\nInfinity,1\n5,0\ninf,1\n", "Infinity")]
    [InlineData("rate,label\n1,0\nNULL,1\n5,0\n \\N ,1\n9,NULL\n", @"NULL, '\N'")]
    [InlineData("rate,label\n1,0\n-200,1\n5,0\n-2.0e2,1\n9,-200.0\n", "-200")]
    [InlineData("rate;label\n1,0;0\n-200,0;1\n5;0\n\u2212200;1\n9;-200,0\n", "-200.0")]
    public void AMarker_GetsTheMeanOfTheOtherCells_AndDropsARowAsALabel(string text, string markers)
    {
        Folder.Write("data.csv", text);

        var train = LoadRaw($"{Whole}, missing: mean, missing_values: [{markers}]").Data.Train;

        Assert.Equal([[1], [3], [5], [3]], ReadRows(train));
        Assert.Equal([0, 1, 0, 1], train.Labels);
    }

    [Fact]
    public async Task Parquet_HasTheSameMarkers()
    {
        float[] rates = [1, -999.9f, 5, float.PositiveInfinity];
        await ParquetSerializer.SerializeAsync(rates.Select((rate, i) => new { rate, label = i % 2 }), Folder["data.csv"]);
        const string Keys = $"{Whole}, missing_values: [-999.9, inf]";

        Assert.Equal([[1], [3], [5], [3]], ReadRows(LoadRaw($"{Keys}, missing: mean", "data.source=parquet").Data.Train));

        await ParquetSerializer.SerializeAsync(rates[..3].Select((rate, i) => new { rate, label = i % 2 }), Folder["other.parquet"]);
        Assert.EndsWith("missing: mean", Reject(Keys, "data.source=parquet", $"data.path={Folder["other.parquet"]}"));
    }

    [Theory]
    [InlineData("", "missing: mean")]
    [InlineData("missing: mean,")]
    public void TheError_ListsAllMarkersToPaste(string given, params string[] others)
    {
        Folder.Write("data.csv", "a,b,label\n1,NULL,0\nInfinity,2,1\n-inf,#N/A,0\n3,\\N,1\n-,4,0\n7,7,None\n7,7,inf\n");

        var keys = Reject($"{given} {Whole}").Split("data section:\n")[1].Split('\n', StringSplitOptions.TrimEntries);

        Assert.Equal([@"missing_values: ['#N/A', '-', '-inf', Infinity, 'NULL', None, '\N', inf]", .. others], keys);
        Assert.Equal([[1, 3], [2, 2], [2, 3], [3, 3], [2, 4]], ReadRows(LoadRaw($"{given} {Whole}, {string.Join(", ", keys)}").Data.Train));
    }

    [Theory]
    [InlineData("categories: auto", 0, 1, 0)]
    [InlineData("categories: auto, missing_values: [None]", 0, 1)]
    [InlineData("categories: { pool: [Big] }, missing_values: [None]", 0, 1)]
    [InlineData("categories: { pool: [Big, None] }, missing_values: [None]", 0, 1, 0)]
    public void ACategory_IsAGapOnlyIfItIsAMarkerAndNotListed(string keys, params int[] expected)
    {
        Folder.Write("data.csv", "pool,label\nNone,0\nBig,1\n");

        Assert.Equal(expected.Select(value => (float)value), ReadRows(Load($"{Whole}, {keys}").Data.Train)[0]);
    }

    [Fact]
    public void AMarkerThatIsAlsoAClass_GetsANoteWithTheRemedy()
    {
        Folder.Write("data.csv", "x,label\n0,1\n2,0\n4,2\n");
        const string Keys = $"{Whole}, missing: mean, missing_values: [0]";

        Assert.Contains("keep it with data.relabel: { '0': '0' }", string.Concat(LoadRaw(Keys).Notes));
        Assert.Equal(["dropped_class", "erased_column"], LoadRaw(Keys).Data.Findings.Where(finding => finding.Severity != Severities.Note).Select(finding => finding.Topic));
        Assert.Equal([[3], [2], [4]], ReadRows(LoadRaw($"{Keys}, relabel: {{ '0': '0' }}").Data.Train));
    }

    [Fact]
    public async Task Predict_TakesTheMarkersFromTheModel()
    {
        Folder.Write("data.csv", "rate,label\n1,0\n5,1\n");
        var table = Folder.Write("new.csv", "rate\n3\n-200.0\nNULL\n");
        const string Keys = $"{Whole}, missing_values: [-200, 'NULL']";

        var filled = (await Succeed("predict", await Run($"{Keys}, missing: mean"), table)).Split('\n', StringSplitOptions.TrimEntries);
        var unfilled = (await Succeed("predict", await Run(Keys), table)).Split('\n', StringSplitOptions.TrimEntries);

        Assert.Equal([filled[1], filled[1]], filled[2..4]);
        Assert.Equal([filled[1], ",,", ",,"], unfilled[1..4]);
    }

    [Fact]
    public async Task AnInputThatMayBeMisread_GetsANote()
    {
        Folder.Write("data.csv", "rate,label\n1,0\n5,1\n");
        var run = await Run($"{Whole}, missing_values: [-200]");
        var init = $"model.init={{ run: '{run}' }}";
        using (var npz = new NpzWriter(Folder["new.npz"]))
        {
            npz.Add<float>("X", [3, 1], [-200, 1, -200]);
            npz.Complete();
        }

        Assert.Contains("2 values are listed in data.missing_values", (await Captured.RunAsync("predict", run, Folder["new.npz"])).Error);
        Assert.Contains("read as 'rate.1'", (await Captured.RunAsync("predict", run, Folder.Write("new.csv", "rate,rate\n1,2\n"))).Error);
        Assert.Contains("'-200' as missing values", string.Concat(Load(Whole, init).Notes));
        Assert.DoesNotContain("as missing values", string.Concat(Load($"{Whole}, missing_values: [-200.0]", init).Notes));
    }
}
