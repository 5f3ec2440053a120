using System.Globalization;
using System.Text;

namespace Starling.Simulation.Tests.Experiments.Defaults;

/// <summary>Tables as people save them, with as few keys as they would set.</summary>
public sealed class SavedTableTests : IDisposable
{
    private const string Regression = "model.loss=half_squared_error", Auto = "data.categories=auto";
    private const string Private = "local.privacy={ kind: dp_sgd, clip: 1, noise_multiplier: 1, delta: 0.00001 }";

    private readonly TempFolder _folder = new();
    private readonly Random _random = new(7);

    public void Dispose() => _folder.Dispose();

    [Integration]
    [Theory]
    [InlineData(1e5)]
    [InlineData(1e-5)]
    public void ATableInAnyUnit_TrainsAsOneOfUnitScale(double unit)
    {
        var rows = Draw(200);
        var expected = Train(Write("a,b,label", rows.Select(row => $"{row.A},{row.B},{row.Label}")))[^1];

        var found = Train(Write("a,b,label", rows.Select(row => $"{(row.A + 5) * unit},{row.B},{row.Label}")))[^1];

        Assert.InRange(expected.TestAccuracy!.Value, 0.9, 1);
        Assert.Equal(expected.TestLoss!.Value, found.TestLoss!.Value, 1e-4);
    }

    [Theory]
    [InlineData(1e5, Private)]
    [InlineData(1e-5, Private)]
    [InlineData(1e5, "algorithm={ name: dp_fedavg, clip: 1, noise_multiplier: 1, delta: 0.001 }")]
    [InlineData(1e5, "data.external_clients=1")]
    public void WhereStatisticsWouldLeak_AnExtremeScaleNeedsTheKey(double unit, string set)
    {
        var data = Write("a,b,label", Draw(60).Select(row => $"{row.A * unit},{row.B},{row.Label}"));

        Assert.Matches("column 'a' has values of magnitude .*; set data.normalise to .*, or to false", Reject(data, set));
        Assert.Null(Load(data, set, "data.normalise=false").Data.Normalisation);
        Assert.NotNull(Load(data, set, "data.normalise={ mean: [0, 0], deviation: [2, 1] }").Data.Normalisation);
        Assert.Null(Load(Write("a,b,label", Draw(60).Select(row => $"{row.A},{row.B},{row.Label}")), set).Data.Normalisation);
    }

    [Fact]
    public void LibsvmIsNotNormalised_AndASparseFeatureIsNotSmall()
    {
        var sparse = _folder.Write("sparse.svm", string.Concat(Enumerable.Range(0, 3000).Select(i => $"{i % 2} {1 + (i % 300)}:0.02\n")));
        var large = _folder.Write("large.svm", string.Concat(Draw(60).Select(row => $"{row.Label} 1:{row.A * 1e3}\n")));

        Assert.Null(Load($"data={{ source: libsvm, path: '{sparse}', clients: 2 }}").Data.Normalisation);
        Assert.Contains("feature 0 has values of magnitude", Reject($"data={{ source: libsvm, path: '{large}', clients: 2 }}"));
    }

    [Theory]
    [InlineData("true")]
    [InlineData("false", "data.normalise=false")]
    [InlineData("true", "federation.test_bed=true")]
    [InlineData(null, Private)]
    public void TheResolvedFile_RecordsTheDefault_AlsoOnAServer(string? value, params string[] sets)
    {
        var experiment = Parse([Write("a,b,label", Draw(60).Select(row => $"{row.A},{row.B},{row.Label}")), .. sets]);
        var submission = new ResolvedFile(experiment);
        submission.CopyInputs(_folder["inputs"], output: null);

        var resolved = ExperimentSetup.Load(experiment).File.Text;

        Assert.Equal(value, Configuration.Of(resolved).ToDictionary().GetValueOrDefault("data.normalise"));
        Assert.Equal(resolved, ExperimentSetup.Load(ExperimentFile.ParseSubmitted(submission.Text, _folder.Path, Catalogue.BuiltIn)).File.Text);
        Assert.Equal(resolved, ExperimentSetup.Load(ExperimentFile.ParseStored(resolved, _folder.Path, new("0.5.0", null, true), Catalogue.BuiltIn)).File.Text);
    }

    // The prices are exactly linear, except for a noise of ±1,000, whose root mean square is 1,000.
    [Integration]
    [Fact]
    public void LargeTargets_AreLearned_AndReportedInTheirUnit()
    {
        var data = Write("a,b,label", Draw(400).Select((row, i) => $"{row.A},{row.B},{250_000 + (80_000 * row.A) + (i % 2 == 0 ? 1000 : -1000)}"));
        string[] sets = [data, Regression, "rounds=40", "evaluation={ metrics: [rmse, mae, r2], personalised: true, client_test_fraction: 0.2 }"];

        var recorder = new Recorder();
        var last = recorder.Run(Parse(sets))[^1];
        using var personal = NpzReader.Open(Path.Combine(recorder.Directory, "personal_clients.npz"));

        Assert.InRange(last.Extra!["rmse"], 900, 1200);
        Assert.InRange(last.Extra["mae"], 900, 1100);
        Assert.InRange(last.Extra["r2"], 0.999, 1);
        Assert.Equal(last.Extra["rmse"], Math.Sqrt(2 * last.TestLoss!.Value), 0.1);
        Assert.All([last.TrainLoss!.Value, .. personal.ReadAsDouble("personal_loss").Data[^2..]], loss => Assert.InRange(loss, 4e5, 7e5));
        Assert.Matches(@"targets: \[2\d{5}\.\d+, \d{5,6}\.", Load(sets).File.Text);
        Assert.Null(Load([.. sets, "data.normalise={ targets: [0, 1] }"]).Data.Train.TargetScale);
    }

    [Fact]
    public void OneError_ListsAllThatATableNeeds_AndTheNextAttemptLoads()
    {
        var data = Write("id,day,empty,sex,a,label", Draw(60).Select((row, i) =>
            $"{1001 + i},2026-03-0{1 + (i % 5)},,{(i % 3 == 0 ? "F" : "M")},{(i == 7 ? "" : row.A)},{row.B}"));

        var error = Reject(data);

        Assert.Contains("\n  ignore_columns: [id, day, empty]\n  categories: auto\n  missing: mean\n", error);
        Assert.Contains("set model.loss: half_squared_error", error);
        Assert.Equal(["sex", "a"], Load(data, "data.ignore_columns=[id, day, empty]", Auto, "data.missing=mean", Regression).Data.Columns);
    }

    [Fact]
    public void WhatTheExperimentLists_IsKept()
    {
        var data = Write("id,day,label", Enumerable.Range(0, 60).Select(i => $"{i},{1 + (i % 3)}.3.2026,{100 + (i / 2)}"));
        string[] sets = ["data.columns=[id, day]", "data.categories={ day: auto }", "data.classes=130"];

        Assert.Equal(5, Load([data, .. sets]).Data.Train.Features);
        Assert.Contains("'id' counts the rows", Reject([data, .. sets[1..]]));
        Assert.Contains("'day' holds dates", Reject([data, .. sets, Auto]));
        Assert.Contains("If they are classes, set data.classes: 130", Reject([data, .. sets[..2]]));
    }

    [Theory]
    [InlineData("data.test_fraction=0.2")]
    [InlineData("evaluation.split=validation")]
    [InlineData("evaluation={ personalised: true, client_test_fraction: 0.2 }")]
    [InlineData("evaluation={ split: validation, personalised: true, client_test_fraction: 0.2 }")]
    public void NoHeldOutRow_HasACopyAmongTheTrainingRows(string set)
    {
        var rows = Draw(100).Select(row => $"{row.A},{row.B},{row.Label}").ToArray();

        var data = Load(Write("a,b,label", [.. rows, .. rows, .. rows]), set).Data;

        var trained = ListRows(data.Train, data.TrainingRows()).ToHashSet();
        Assert.InRange(data.Test!.Count, 15, 62);
        Assert.DoesNotContain(ListRows(data.Test, Enumerable.Range(0, data.Test.Count)), trained.Contains);
        Assert.DoesNotContain(ListRows(data.Train, data.ClientTests?.Partition.AllSamples() ?? []), trained.Contains);
        Assert.DoesNotContain(data.Findings, finding => finding.Topic == "repeated_samples");
    }

    [Theory]
    [InlineData("csv")]
    [InlineData("libsvm")]
    public void TestFiles_AreTheTestSamplesOfTheirClients(string source)
    {
        Directory.CreateDirectory(_folder["sites"]);
        foreach (var (name, count) in new[] { ("north_train", 20), ("north_test", 3), ("north_val", 5), ("south_train", 30), ("south_test", 4) })
        {
            var lines = Draw(count).Select(row => source == "csv" ? $"{row.A},{row.Label}" : $"{row.Label} 1:{row.A}");
            _folder.Write($"sites/{name}.txt", string.Join('\n', source == "csv" ? lines.Prepend("a,label") : lines));
        }

        var sites = $"data={{ source: {source}, path: '{_folder["sites"]}' }}";
        var data = Load(sites, "evaluation.personalised=true").Data;

        Assert.Equal([20, 30, 3, 4], new[] { data.Partition, data.ClientTests!.Partition }.SelectMany(part => new[] { part.Count(0), part.Count(1) }));
        data = Load(sites, $"data.test_path='{_folder["sites/north_val.txt"]}'").Data;
        Assert.Equal((50, 5), (data.Train.Count, data.Test!.Count));
    }

    [Fact]
    public void APooledTableBesideItsParts_IsRejectedByName_ButEqualFilesAreNot()
    {
        var rows = Draw(40).Select(row => $"{row.A},{row.Label}").ToArray();
        Directory.CreateDirectory(_folder["pooled"]);
        Directory.CreateDirectory(_folder["equal"]);
        foreach (var (name, part) in new[] { ("all", rows), ("one", rows[..20]), ("two", rows[20..]) })
        {
            _folder.Write($"pooled/{name}.csv", string.Join('\n', part.Prepend("a,label")));
            _folder.Write($"equal/{name}.csv", string.Join('\n', rows.Prepend("a,label")));
        }

        Assert.Contains("'all.csv' contains all rows of 'one.csv', 'two.csv'", Reject($"data={{ source: csv, path: '{_folder["pooled"]}' }}"));
        Assert.Equal(3, Load($"data={{ source: csv, path: '{_folder["equal"]}' }}").Clients);
    }

    [Fact]
    public void SpellingsThatDifferInCase_AreOneValue()
    {
        var rows = Draw(60).Select((row, i) => $"{row.A},{(i % 2 == 0 ? "north" : "south")},site{i % 3},{(i % 4 == 0 ? "mild" : "well")}").ToArray();
        string[] sets = [Auto, "data.clients=3", "data.partition={ kind: column, column: site }", "data.relabel={ mild: ill }"];
        var clean = Load([Write("a,ward,site,label", rows), .. sets]).Data;

        var mixed = Load([Write("a,ward,site,label", rows.Select((row, i) => i % 5 == 0 ? row.ToUpperInvariant() : row)), .. sets]).Data;

        Assert.Equal(["ill", "well"], mixed.ClassNames);
        Assert.Equal(["site0", "site1", "site2"], mixed.ClientNames);
        Assert.Equal(["north", "south"], mixed.TableEncoding!.Columns[1].Categories);
        Assert.Equal(ListRows(clean.Train, clean.TrainingRows()), ListRows(mixed.Train, mixed.TrainingRows()));
    }

    [Fact]
    public void SingleLetters_AreRejected_UnlessTheExperimentSaysThatTheyDiffer()
    {
        var data = Write("a,sex,label", Draw(60).Select((row, i) => $"{row.A},{"FFfM"[i % 4]},{"aAb"[i % 3]}"));
        const string Listed = "data.categories={ sex: [F, f, M] }";

        Assert.Contains("in column 'sex', 'f' and 'F' differ only in case", Reject(data, Auto, "data.classes=3"));
        Assert.Contains("differ only in case. If they are one class, write them alike. If not, set data.classes: 3", Reject(data, Listed));
        Assert.Equal(["A", "a", "b"], Load(data, Listed, "data.classes=3").Data.ClassNames);
        Assert.Equal(["A", "b"], Load(data, Listed, "data.relabel={ a: A }").Data.ClassNames);
    }

    [Fact]
    public void AColumnOfSplits_DefinesNoClients() => Assert.Contains("are splits, and not clients", Reject(
        Write("a,client,label", Draw(20).Select((row, i) => $"{row.A},{(i % 2 == 0 ? "train" : "test")},{row.Label}")), "data.partition.kind=column"));

    [Theory]
    [InlineData("Export, 5 March 2026", "")]
    [InlineData("", ",")]
    public void WithoutAHeader_ATitleAndAnEmptyColumnAreSkipped(string title, string start)
    {
        var rows = Draw(40).Select(row => $"{row.A},{row.B},{row.Label}").ToArray();

        var saved = Load(Write(title, rows.Select(row => start + row)), "data.header=false");

        Assert.Equal(Load(Write("", rows), "data.header=false").Data.Sha256, saved.Data.Sha256);
    }

    [Theory]
    [InlineData("trace.tsv", "1\t0\n1\t1\n")]
    [InlineData("trace.csv", "Export, 5 March 2026\n1,0\n1,1\n")]
    [InlineData("trace.csv", ";a;b;\r\n;1;0;\r\n;;;\r\n;TRUE;1,0;\r\n")]
    [InlineData("trace.txt", "# 2 clients\n1.0e+00 0.0e+00\n1 1 # both\n")]
    public void ATrace_IsReadAsItWasSaved(string name, string text)
    {
        var setup = Load("data={ source: digits, clients: 2 }", "rounds=2", $"participation={{ kind: trace, path: '{_folder.Write(name, text)}' }}");

        Assert.Equal([[0], [0, 1]], new[] { setup.Participation.Participants(1), setup.Participation.Participants(2) });
    }

    [Fact]
    public void ACodePage_IsNeitherGuessedNorAppliedToUtf8()
    {
        const string Table = "a,label\n1,Łódź\n2,Opole\n3,Łódź\n", Key = "data.encoding=windows-1250";
        var polish = _folder.Write("polish.csv", CodePagesEncodingProvider.Instance.GetEncoding(1250)!.GetBytes(Table));
        var data = $"data={{ source: csv, path: '{polish}', clients: 1, test_fraction: 0 }}";

        Assert.Contains("polish.csv: this is not UTF-8", Reject(data));
        Assert.Equal(["Opole", "Łódź"], Load(data, Key).Data.ClassNames);
        Assert.Contains("unicode.csv: this file is UTF-8", Reject(data, Key, $"data.path='{_folder.Write("unicode.csv", Table)}'"));
    }

    private static IEnumerable<string> ListRows(Dataset samples, IEnumerable<int> rows) => rows.Select(row =>
    {
        var features = new float[samples.Features];
        samples.Gather([row], features);
        return $"{string.Join(' ', features)} {samples.Labels[row]}";
    });

    private (double A, double B, int Label)[] Draw(int count) =>
    [
        .. Enumerable.Range(0, count).Select(_ => (A: DrawNumber(), B: DrawNumber())).Select(row => (row.A, row.B, row.A > 0 ? 1 : 0)),
    ];

    private double DrawNumber() => Math.Round((4 * _random.NextDouble()) - 2, 3);

    private string Write(string header, IEnumerable<string> rows)
    {
        var path = _folder.Write($"table-{_random.Next().ToString(CultureInfo.InvariantCulture)}.csv", string.Join('\n', rows.Prepend(header)));
        return $"data={{ source: csv, path: '{path}', clients: 2 }}";
    }

    private Experiment Parse(string[] sets) => ExperimentFile.Parse(
        "{ rounds: 10, model: { kind: linear }, local: { steps: 5, batch_size: 16, learning_rate: 0.1 }, algorithm: { name: fedavg } }",
        "table.yaml", [$"output.directory='{_folder["runs"]}'", .. sets]);

    private RunSetup Load(params string[] sets) => ExperimentSetup.Load(Parse(sets));

    private string Reject(params string[] sets) => Assert.Throws<InputException>(() => Load(sets)).Message;

    private IReadOnlyList<RoundRecord> Train(params string[] sets) => new Recorder().Run(Parse(sets));
}
