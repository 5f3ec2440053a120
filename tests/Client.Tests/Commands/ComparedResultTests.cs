using System.Globalization;
using System.Text.Json.Nodes;
using Starling.Runs.Comparison;

namespace Starling.Client.Tests.Commands;

/// <summary>Every output of <c>compare</c> scores the model that is used.</summary>
[Slow]
public sealed class ComparedResultTests : IDisposable
{
    private const string Digits = "data: { source: digits, clients: 16, train_samples: 480, partition: { kind: dirichlet, alpha: 0.1 } }\n";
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
    [InlineData("data: { source: csv, path: rare.csv, clients: 4 }\n" + Linear + FedAvg, "balanced_accuracy", "Balanced accuracy")]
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

    private async Task<string> TrainAsync(string keys)
    {
        var inputs = Enumerable.Range(0, 400).Select(i => i * 37 % 401 / 401.0).ToArray();
        WriteTable("rare.csv", "x,label", inputs.Select(x => (x, x > 0.92 ? 1.0 : 0)));
        WriteTable("line.csv", "x,label", inputs.Select(x => (x, (3 * x) + (0.1 * Math.Sin(90 * x)))));
        var file = _folder.Write("run.yaml", $"seed: 1\nrounds: 8\nlocal: {{ steps: 3, batch_size: 16, learning_rate: 0.2 }}\n{keys}");
        var (code, output, error) = await Captured.RunAsync("run", file, "--quiet", "--out", _folder["runs"]);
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
