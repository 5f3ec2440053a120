using System.IO.Compression;

namespace Starling.Client.Tests.Tabular;

public sealed class ColumnMatchingTests : TableWorkspace
{
    private const string Whole = "clients: 1, test_fraction: 0";
    private const string Personalised = "evaluation.personalised=true";

    private string Sites => $"data.path={Folder["train"]}";

    [Theory]
    [InlineData("", true, 1, 2, 3)]
    [InlineData("categories: auto, missing: mean", true, 1, 2, 3)]
    [InlineData("ignore_columns: [length.2]", false, 1, 3)]
    [InlineData("columns: [length.2, length]", false, 2, 1)]
    [InlineData("columns: [length]", true, 1)]
    public void ARepeatedName_GetsAFreeSuffix(string keys, bool hasNote, params int[] expected)
    {
        Folder.Write("data.csv", "length,length,length.1,label\n1,2,3,0\n4,5,6,1\n");

        var setup = LoadRaw($"{Whole}, {keys}");

        Assert.Equal(expected.Select(value => (float)value), ReadRows(setup.Data.Train)[0]);
        Assert.Equal(hasNote, string.Concat(setup.Notes).Contains("are read as 'length.2'"));
    }

    // The stored model lists the name twice, and has the weights 2 and 6.
    [Fact]
    public async Task AnEarlierModelWithARepeatedName_PredictsAndStartsARun()
    {
        var model = SourceTree.Path("tests/stored/a8949d99-repeated-name.safetensors");
        var table = Folder.Write("data.csv", "length,label,length\n1,0,10\n");

        var setup = Load(Whole, $"model={{ kind: linear, bias: false, loss: half_squared_error, init: {{ path: '{model}' }} }}");

        Assert.Equal(62, Parse((await Succeed("predict", model, table)).Split('\n')[1]));
        Assert.DoesNotContain("different columns", string.Concat(setup.Notes));
    }

    [Fact]
    public void TheColumnsOfClients_AreMatchedByName()
    {
        WriteSites();

        var setup = LoadRaw("test_fraction: 0", Sites);

        Assert.Equal([[1, 2], [3, 4]], ReadRows(setup.Data.Train));
        Folder.Write("train/south.csv", "a,c,label\n1,2,0\n");
        Assert.Contains("this file lacks 'b' and adds 'c'", Reject("", Sites));
    }

    [Fact]
    public async Task ATestDirectory_IsOneTestSet_WhoseFilesBelongToTheirClients()
    {
        WriteSites();
        Folder.Write("train/south.csv", "a,b,label\n3,4,1\n");
        Folder.Write("test/other.csv", "a,b,label\n5,6,0\n");
        Assert.Equal(0.2, LoadRaw("test_path: test", Sites, Personalised).Experiment.Evaluation.ClientTestFraction);
        Folder.Write("test/south.csv", "b,a,label\n8,7,1\n?,0,0\n10,9,0\n");
        const string Keys = "test_path: test, missing: drop";

        var setup = LoadRaw(Keys, Sites, Personalised);
        var run = await Run(Keys, Sites, Personalised);

        Assert.Equal([[5, 6], [7, 8], [9, 10]], ReadRows(setup.Data.Test!));
        Assert.Equal([[], [1, 2]], Enumerable.Range(0, 2).Select(client => setup.Data.ClientTests!.Partition.Samples(client).ToArray()));
        Assert.Contains("no client is named 'other.csv'", string.Concat(setup.Notes));
        Assert.Contains("the test set lost 1 of 4", string.Concat(setup.Notes));
        Directory.Delete(Folder["test"], recursive: true);
        Assert.StartsWith("identical", await Succeed("verify", run));
    }

    [Theory]
    [InlineData(0, "")]
    [InlineData(298, "")]
    [InlineData(298, "normalise: true")]
    public void ManyCodesWithSomeText_AreToBeIgnored(int firstText, string keys)
    {
        WriteTable("diagnosis,x,label", 300, i => $"{(i - firstText is 0 or 1 ? "V" : "")}{i}.8,{i % 7},{i % 2}");

        Assert.EndsWith("data section:\n  ignore_columns: [diagnosis]", Reject($"{Whole}, categories: auto, {keys}"));
    }

    [Fact]
    public void ManyColumns_AreOfferedFromBothEnds()
    {
        WriteTable(string.Join(',', Enumerable.Range(1, 50).Select(i => $"c{i}")), 1, _ => "1");

        Assert.Matches(@"one of c1, .* c10, …, c41, .* c50 \(50 columns\)", Reject(Whole));
    }

    [Theory]
    [InlineData("1.5 2 0\n3  4 1\n", "clients: 1, header: false", "separated by spaces")]
    [InlineData("1.5 2 0\n3  4 1\n", "clients: 1, header: false, label: 3", "separated by spaces")]
    [InlineData("1.5 2 0\n3  4 1\n", "clients: 1", "separated by spaces")]
    [InlineData("1 6:1 8:0.5 \n2 3:1 \n", "clients: 1", "use data.source: libsvm")]
    [InlineData("x,label,label\n1,0,0\n", "clients: 1, label: label.1", "two columns are named 'label'")]
    [InlineData("client,client,x,label\n1,1,2,0\n", "partition: { kind: column }", "two columns are named 'client'")]
    public void UnusableColumns_AreRejectedWithTheCause(string text, string keys, string expected)
    {
        Folder.Write("data.csv", text);

        Assert.Contains(expected, Reject(keys));
    }

    [Fact]
    public void AWorkbookOfOpenpyxl_IsCalledASpreadsheet()
    {
        using (var workbook = ZipFile.Open(Folder["data.csv"], ZipArchiveMode.Create))
            workbook.CreateEntry("docProps/app.xml");

        Assert.Contains("a spreadsheet", Reject(Whole));
    }

    private void WriteSites()
    {
        Directory.CreateDirectory(Folder["train"]);
        Directory.CreateDirectory(Folder["test"]);
        Folder.Write("train/north.csv", "a,b,label\n1,2,0\n");
        Folder.Write("train/south.csv", "label;B;a\n1;4;3\n");
    }
}
