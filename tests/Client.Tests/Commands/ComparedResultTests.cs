using System.Globalization;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using Starling.Runs.Comparison;

namespace Starling.Client.Tests.Commands;

/// <summary>Every output scores the model that is used.</summary>
[Slow]
public sealed class ComparedResultTests : IDisposable
{
    private const string Digits = "data: { source: digits, clients: 16, train_samples: 480, partition: { kind: dirichlet, alpha: 0.1 } }\n";
    private const string Rare = "data: { source: csv, path: rare.csv, clients: 4 }\n";
    private const string Linear = "model: { kind: linear }\n";
    private const string FedAvg = "algorithm: { name: fedavg }\n";
    private const string Ring = "algorithm: { name: dfedavg }\ntopology: { kind: ring }\n";
    private const string Personal = "model: { kind: mlp, hidden: [8], parts: { personal: ['2.*'] } }\n";
    private const string Regression = "data: { source: csv, path: line.csv, clients: 6 }\nmodel: { kind: linear, loss: half_squared_error }\n";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(Digits + Linear + FedAvg, "test_accuracy", "Test accuracy")]
    [InlineData(Digits + Linear + Ring, "mean_node_accuracy", "Mean node accuracy")]
    [InlineData(Digits + Personal + FedAvg, "personal_accuracy", "Personal accuracy")]
    [InlineData(Rare + Linear + FedAvg, "balanced_accuracy", "Balanced accuracy")]
    [InlineData(Regression + Ring, "mean_node_loss", "Mean node loss")]
    public async Task AllOutputs_HaveTheMeanOfTheLastQuarterOfOneColumn(string keys, string column, string title)
    {
        var run = await TrainAsync(keys);
        var values = MetricsCsv.ReadNumbers($"{run}/metrics.csv", column)[0];
        var expected = (values[6] + values[7])!.Value / 2;
        var isShare = column != "mean_node_loss";
        var shown = isShare ? $"{100 * expected:F1}" : NumberFormat.Number(expected);

        var json = JsonNode.Parse(await CompareAsync(run, "--json"))!;
        var text = await CompareAsync(run);
        var comparison = Runner.Compare([new Run(run)]);

        Assert.Equal((column, expected), ((string?)json["measure"], (double)json["result"]!));
        Assert.Equal(column == "personal_accuracy" || !isShare, json["test_accuracy"] is null);
        Assert.Contains(isShare ? shown : shown[..^1], text);
        Assert.DoesNotContain("final training loss", text);
        Assert.Equal("result", comparison.Columns[2]);
        Assert.StartsWith(shown, Assert.Single(comparison.Table)[2]);
        Assert.Contains($"<td>{shown}", File.ReadAllText(_folder["compared/comparison.html"]));
        Assert.Contains($"{title} over rounds", File.ReadAllText(_folder["compared/comparison.svg"]));

        var target = (double)json[isShare ? "target_accuracy" : "target_loss"]!;
        Assert.Equal(target, comparison.Target);
        Assert.Contains($"to {(isShare ? NumberFormat.Level(target) : NumberFormat.Number(target))}", text);
        Assert.Equal(1 + Array.FindIndex(values, value => isShare ? value >= target : value <= target), (int)json["rounds_to_target"]!);
    }

    [Theory]
    [InlineData(Digits + Linear + FedAvg, null, "test_accuracy")]
    [InlineData(Digits + Linear + Ring, null, "mean_node_accuracy")]
    [InlineData(Digits + Personal + FedAvg, null, "personal_accuracy")]
    [InlineData(Rare + Linear + FedAvg, null, "balanced_accuracy")]
    [InlineData(Regression + Ring, null, "mean_node_loss")]
    [InlineData(Digits + Linear + Ring + "evaluation: { metrics: [f1] }\n", "f1_macro", "mean_node_f1_macro")]
    public async Task AStudy_ItsSummary_AndTheDashboard_UseTheSameColumn(string keys, string? measure, string column)
    {
        var file = WriteExperiment(keys);
        var row = Assert.Single(await Catalogue.BuiltIn.StudyAsync([file], seeds: 1, folder: _folder["runs/study"], measure: measure));
        var values = MetricsCsv.ReadNumbers($"{row.RunFolders[0]}/metrics.csv", column)[0];
        var expected = (values[6] + values[7])!.Value / 2;
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        using var http = new HttpClient(new AsOwner()) { BaseAddress = server.Url };

        var listed = (await http.GetFromJsonAsync<JsonNode>("/v1/experiments/newest"))!["runs"]![0]!;
        var compared = JsonNode.Parse(await CompareAsync(_folder["runs/study"], "--json"))!;
        var (_, summary, _) = await Captured.RunAsync("run", file, "--out", _folder["single"]);

        Assert.Equal(expected, row.Result);
        Assert.Equal((column, expected), ((string?)listed["measure"], (double)listed["result"]!));
        Assert.Equal((column, expected), ((string?)compared["measure"], (double)compared["result"]!));
        Assert.Equal(expected, ReadColumn(_folder["runs/study/table.csv"], "result").Single(), 1e-9);
        Assert.Equal(expected, ReadColumn(_folder["runs/study/runs.csv"], "last_quarter").Single(), 1e-9);
        Assert.Contains(ReadLines(_folder["runs/study/figure.svg"]), line => Draws(line, [.. values.OfType<double>()]));
        Assert.Contains(Measure.Parse(column).FormatValue(values[7]!.Value), summary.Split("round 8/8")[1].Split('\n', 2)[1]);
    }

    [Theory]
    [InlineData("personal_accuracy_worst_decile", true)]
    [InlineData("personal_accuracy_std", false)]
    public async Task Fairness_IsScoredOnTheClientsTestSamples(string measure, bool isMaximised)
    {
        var run = await TrainAsync(Digits + Personal + FedAvg);
        var values = ReadColumn($"{run}/personal.csv", measure);

        var json = JsonNode.Parse(await CompareAsync(run, "--measure", measure, "--result", "best", "--json"))!;

        Assert.Equal(isMaximised ? values.Max() : values.Min(), (double)json["result"]!);
        Assert.EndsWith("on training samples", Measure.Parse("client_accuracy_worst_decile").Title);
    }

    [Fact]
    public async Task ACentralRun_IsComparedWithTheNodesOfARing()
    {
        var comparison = RunComparison.Load([await TrainAsync(Digits + Linear + FedAvg), await TrainAsync(Digits + Linear + Ring)]);

        var (central, ring) = (comparison.Runs[0], comparison.Runs[1]);
        Assert.Equal(central.ValuesOf("test_accuracy")[6..].Average(), comparison.FindResult(central));
        Assert.Equal(ring.ValuesOf("mean_node_accuracy")[6..].Average(), comparison.FindResult(ring));
        Assert.True(comparison.FindResult(ring) < ring.ValuesOf("test_accuracy")[6..].Average());
    }

    [Long]
    [BrowserFact]
    public async Task ThePage_ShowsTheChartOfTheResultFirst()
    {
        await CompareAsync(await TrainAsync(Digits + Linear + Ring));
        await using var browser = await Browser.OpenAsync(new(_folder["compared/comparison.html"]));

        await browser.WaitAsync("document.querySelectorAll('#charts canvas').length > 3");
        var first = await browser.EvaluateAsync(
            """
            [...document.querySelectorAll("#charts > :not([hidden])")]
              .toSorted((a, b) => a.offsetTop - b.offsetTop || a.offsetLeft - b.offsetLeft)[0].innerText
            """);

        Assert.StartsWith("Mean node accuracy", (string?)first);
        Assert.Empty(browser.Errors);
    }

    private static double[] ReadColumn(string path, string name)
    {
        var rows = Array.ConvertAll(File.ReadAllLines(path), line => line.Split(','));
        return Array.ConvertAll(rows[1..], row => double.Parse(row[Array.IndexOf(rows[0], name)], CultureInfo.InvariantCulture));
    }

    private static IEnumerable<double[]> ReadLines(string svg) =>
        from points in XElement.Load(svg).Descendants().Attributes("points")
        select points.Value.Split(' ').Select(point => double.Parse(point.Split(',')[1], CultureInfo.InvariantCulture)).ToArray();

    // The axis may be linear or logarithmic.
    private static bool Draws(double[] heights, double[] values) =>
        heights.Length == values.Length && new[] { values, Array.ConvertAll(values, Math.Log) }.Any(scaled =>
            heights.Zip(scaled).All(point =>
                Math.Abs(point.First - double.Lerp(heights[0], heights[^1], (point.Second - scaled[0]) / (scaled[^1] - scaled[0]))) < 0.3));

    private string WriteExperiment(string keys)
    {
        var inputs = Enumerable.Range(0, 400).Select(i => i * 37 % 401 / 401.0).ToArray();
        WriteTable("rare.csv", "x,label", inputs.Select(x => (x, x > 0.92 ? 1.0 : 0)));
        WriteTable("line.csv", "x,label", inputs.Select(x => (x, (3 * x) + (0.1 * Math.Sin(90 * x)))));
        return _folder.Write("run.yaml", $"seed: 1\nrounds: 8\nlocal: {{ steps: 3, batch_size: 16, learning_rate: 0.2 }}\n{keys}");
    }

    private async Task<string> TrainAsync(string keys)
    {
        var (code, output, error) = await Captured.RunAsync("run", WriteExperiment(keys), "--quiet", "--out", _folder["runs"]);
        Assert.True(code == ExitCode.Done, error);
        return output.Trim();
    }

    private void WriteTable(string name, string header, IEnumerable<(double X, double Y)> rows) => _folder.Write(
        name, string.Join('\n', rows.Select(row => string.Create(CultureInfo.InvariantCulture, $"{row.X},{row.Y}")).Prepend(header)));

    private async Task<string> CompareAsync(params string[] arguments)
    {
        var (code, output, error) = await Captured.RunAsync(["compare", .. arguments, "--out", _folder["compared"]]);
        Assert.True(code == ExitCode.Done, error);
        return output;
    }
}
