using Parquet.Serialization;

namespace Starling.Client.Tests.Tabular;

public sealed class TableKeyTests : TableWorkspace
{
    private const string Whole = "clients: 1, test_fraction: 0";
    private const string Prepared = "categories: auto, missing: mean";
    private const string Patients = "dose,ward,label\n1, b ,0\n,a,1\n4,?,0\n7,a,1\n";

    private static readonly float[][] _encoded = [[1, 0, 1, 0], [4, 1, 0, 0], [4, 0, 0, 1], [7, 1, 0, 0]];

    [Theory]
    [InlineData(Patients, "")]
    [InlineData("Export\r\nDose;Ward;Label\r\n1,0;b;0\r\nN/A;\"a\";1\r\n4;;0\r\n7;a;1\r\n", "")]
    [InlineData("1,b,0\nNaN,a,1\n4,NA,0\n7,a,1\n", "header: false")]
    [InlineData("Export;;\n\n1,0;b;0;\n;a;1;\n4,0;;0;\n7,0;a;1;\n", "header: false")]
    [InlineData("no\t9\t1\tb\nyes\t8\t\ta\nnever\t7\t4\t\nyes\t6\t7\ta\n", "header: false, label: 1, ignore_columns: [2], relabel: { never: no }")]
    [InlineData(",dose,ward,label\n0,1,b,0\n1,,a,2.0\n2,4,,0\n3,7,a,3\n", "ignore_columns: [''], relabel: { 2: 1, 3.0: 1 }")]
    public void ATableWithCategoriesAndGaps_IsEncoded(string text, string keys)
    {
        Folder.Write("data.csv", text);

        var train = LoadRaw($"{Whole}, {Prepared}, {keys}").Data.Train;

        Assert.Equal(_encoded, ReadRows(train));
        Assert.Equal([0, 1, 0, 1], train.Labels);
    }

    [Fact]
    public async Task AParquetTable_IsEncodedLikeItsCsvFile()
    {
        (double? Dose, string? Ward)[] rows = [(1, " b "), (null, "a"), (4, null), (7, "a")];
        await ParquetSerializer.SerializeAsync(rows.Select((row, i) => new { dose = row.Dose, ward = row.Ward, label = i % 2 }), Folder["data.csv"]);

        Assert.Equal(_encoded, ReadRows(LoadRaw($"{Whole}, {Prepared}", "data.source=parquet").Data.Train));
        Assert.EndsWith("\n  categories: auto\n  missing: mean", Reject(Whole, "data.source=parquet"));
    }

    [Fact]
    public void OnlyTrainingSamples_AreFitted_AndCategoriesAreNotNormalised()
    {
        Folder.Write("data.csv", Patients);
        Folder.Write("test.csv", "label,ward,dose\n0,c,100\n1,b,\n");

        var setup = Load($"clients: 1, test_path: test.csv, {Prepared}, normalise: true");

        Assert.Equal([[96 / MathF.Sqrt(6), 0, 0, 0], [0, 0, 1, 0]], ReadRows(setup.Data.Test!));
        Assert.Contains("  categories: { ward: [a, b] }\n  missing: { dose: 4 }\n", setup.File.Text);
        Assert.Contains(setup.Notes, note => note.Contains("in 1 of 2 test samples, column 'ward'") && note.EndsWith("'c'.", StringComparison.Ordinal));
    }

    [Fact]
    public void ValidationSamplesAndClientTests_AreNotFitted()
    {
        WriteTable("dose,label", 100, i => $"{i * i % 97},{i % 2}");

        var setup = LoadRaw("clients: 1, missing: mean", "evaluation={ split: validation, personalised: true, client_test_fraction: 0.3 }");

        var mean = ReadRows(setup.Data.Train.Subset(setup.Data.Partition.Samples(0).Span)).Average(row => (double)row[0]);
        Assert.Equal(mean, Parse(setup.File.Text.Split("missing: { dose: ")[1].Split(' ')[0]), 1e-9);
    }

    [Fact]
    public void DeclaredCategories_AreComparedByValue()
    {
        Folder.Write("data.csv", "stage,label\n1.0,0\n2,1\nNA,0\n?,1\n3,0\n");

        var train = Load($"{Whole}, categories: {{ Stage: [2.00, 1, NA] }}").Data.Train;

        Assert.Equal([[0, 1, 0, 0], [1, 0, 0, 0], [0, 0, 1, 0], [0, 0, 0, 1], [0, 0, 0, 0]], ReadRows(train));
    }

    [Fact]
    public void AColumnWithGaps_KeepsTheDigitsThatItNeeds()
    {
        Folder.Write("data.csv", "ward,time,label\na,,0\na,1700000001,1\na,1700000003,0\n");

        Assert.Equal([[1, 0, 0], [1, 0, -1], [1, 0, 1]], ReadRows(Load($"{Whole}, {Prepared}, normalise: true").Data.Train));
    }

    [Fact]
    public void WithoutTheKeys_OneErrorHasTheLinesToPaste()
    {
        WriteTable("0.5,a,name,no", 300, i => $"{(i == 7 ? "?" : i % 9)},{"ab"[i % 2]},name{i},{(i % 3 == 0 ? "yes" : "no")}");

        var keys = Reject(Whole).Split("data section:\n")[1].Split('\n', StringSplitOptions.TrimEntries);

        Assert.Equal(["header: false", "ignore_columns: [3]", "categories: auto", "missing: mean"], keys);
        Assert.Equal(301, Load($"{Whole}, {string.Join(", ", keys)}").Data.Train.Count);
    }

    [Theory]
    [InlineData("dose,label\n1,0\nhigh,1\n", Prepared, "line 3, column 'dose': 'high' is not a finite number, but other cells")]
    [InlineData("dose,label\n\"1,234.5\",0\n\"2,234.5\",1\n", Prepared, "remove the thousands separators")]
    [InlineData("dose,label\n5 %,0\n7 %,1\n", Prepared, "'5 %' is not a finite number")]
    [InlineData("a,dose,label\n1,,0\n2,,1\n", Prepared, "column 'dose' has no values")]
    [InlineData("ward,label\na,ill\nb,?\n", "categories: auto", "missing: drop")]
    [InlineData("0.5,0.25,11\n0.1,0.3,7\n", "label: '11'", "the header is missing")]
    [InlineData("0.5,0.25,yes\n0.1,0.3,no\n0.2,0.1,yes\n", "label: yes", "the header is missing")]
    [InlineData(Patients, "missing: mean, categories: { word: [a] }", "data.categories: 'word' is not a feature column")]
    [InlineData(Patients, "missing: mean, categories: { ward: [1, 1.0] }", "lists the value '1.0' twice")]
    [InlineData(Patients, "categories: auto, missing: { dose: 1, ward: 2 }", "column 'ward' is a category")]
    [InlineData(Patients, $"{Prepared}, ignore_columns: [id]", "there is no column 'id'; set data.ignore_columns")]
    public void BadInput_IsNamed(string text, string keys, string expected)
    {
        Folder.Write("data.csv", text);

        Assert.Contains(expected, Reject($"{Whole}, {keys}"));
    }

    [Fact]
    public void Auto_TakesAtMost200Values()
    {
        WriteTable("code,label", 200, i => $"c{i},{i % 2}");
        Assert.Equal(201, Load($"{Whole}, {Prepared}").Data.Train.Features);

        WriteTable("code,label", 201, i => $"c{i},{i % 2}");
        Assert.Contains("column 'code' has more than 200 different values, such as 'c0'", Reject($"{Whole}, {Prepared}"));
    }

    [Fact]
    public void WithoutAHeader_AllFilesNeedTheSameWidth()
    {
        Folder.Write("data.csv", "1,2,0\n3,4,1\n");
        Folder.Write("test.csv", "9,1,2,0\n");

        Assert.Contains("the rows have 4 cells", Reject("clients: 1, header: false, test_path: test.csv"));
    }

    [Fact]
    public void WithoutTheNewKeys_ATextLabelIsNeverAGap()
    {
        Folder.Write("data.csv", "x,label\n1,NA\n2,EU\n");

        Assert.Equal(["EU", "NA"], Load(Whole).Data.ClassNames);
    }

    [Fact]
    public void Drop_CountsTheRowsOfEachClient_AndKeepsTheIndicesOfAPartitionFile()
    {
        Folder.Write("data.csv", "client,x,label\nnorth,,0\nnorth,1,1\nsouth,2,\nsouth,3,0\nsouth,4,1\n");
        Folder.Write("test.csv", "x,label\n?,0\n1,1\n");
        Folder.Write("parts.json", "[[0, 1, 4], [2, 3]]");
        const string Keys = "missing: drop, test_path: test.csv";

        var notes = LoadRaw($"{Keys}, partition: {{ kind: column }}").Notes;
        var data = LoadRaw($"{Keys}, ignore_columns: [client], partition: {{ kind: file, path: parts.json }}").Data;

        Assert.Contains("data.missing: rows with missing values are dropped: north lost 1 of 2, south lost 1 of 3, the test set lost 1 of 2.", notes);
        Assert.Equal([[1], [4]], ReadRows(data.Train.Subset(data.Partition.Samples(0).Span)));
    }

    [Theory]
    [InlineData("model.loss=logistic")]
    [InlineData("data.classes=2")]
    public void TheLabelsOneAndTwo_CanBeTwoClasses(string set)
    {
        Folder.Write("data.csv", "x,label\n1,2\n2,1\n");

        Assert.Equal([1, 0], Load(Whole, set).Data.Train.Labels);
        Assert.Equal([2, 1], Load(Whole).Data.Train.Labels);
    }

    [Fact]
    public async Task TheClientColumn_AssignsTestSamples_AndNamesTheClients()
    {
        Folder.Write("data.csv", "client,x,label\n=north,1,0\nsouth,2,1\n");
        Folder.Write("test.csv", "client,x,label\nsouth,1,0\n=north,2,1\nsouth,3,1\n");
        const string Keys = "test_path: test.csv, partition: { kind: column }";

        var run = await Run(Keys, "evaluation.personalised=true");

        Assert.Equal([0, 2], Load(Keys, "evaluation.personalised=true").Data.ClientTests!.Partition.Samples(1).Span);
        Assert.Equal(["name", "\"'=north\"", "\"south\""], File.ReadLines(Path.Combine(run, "clients.csv")).Select(line => line.Split(',')[^1]));
    }

    [Theory]
    [InlineData("data.categories=auto")]
    [InlineData("data.missing=mean")]
    [InlineData("model.class_weights=balanced")]
    public void DifferentialPrivacy_RejectsFittedValues(string set)
    {
        Folder.Write("data.csv", Patients);

        Assert.Contains("computes statistics", Reject(Whole, set, "local.privacy={ kind: dp_sgd, clip: 1, noise_multiplier: 1, delta: 0.001 }"));
    }

    [Fact]
    public async Task AnInitialModel_BringsItsCategories()
    {
        Folder.Write("data.csv", Patients);
        var init = $"model.init={{ run: '{await Run($"{Whole}, {Prepared}")}' }}";
        Folder.Write("data.csv", "dose,ward,label\n1,b,0\n2,c,1\n");

        Assert.Equal([[1, 0, 1, 0], [2, 0, 0, 0]], ReadRows(LoadRaw($"{Whole}, {Prepared}", init).Data.Train));
        Assert.Contains("set data.categories: { ward: [a, b] }", Reject($"{Whole}, categories: {{ ward: [b, a] }}", init));
    }
}
