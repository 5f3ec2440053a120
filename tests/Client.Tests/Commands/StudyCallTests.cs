using System.Globalization;

namespace Starling.Client.Tests.Commands;

[Integration]
public sealed class StudyCallTests : IDisposable
{
    private readonly TempFolder _folder = new();

    private string[] Files =>
    [
        _folder.Write("base.yaml", """
            rounds: 4
            data: { source: digits, clients: 4, train_samples: 300, partition: { kind: dirichlet-per-client, alpha: 1 } }
            model: { kind: mlp, hidden: [4] }
            local: { steps: 3, batch_size: 16, learning_rate: 0.1 }
            algorithm: { name: fedavg }
            """),
    ];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(null)]
    [InlineData("gradient_norm")]
    public async Task TheRows_AreThoseOfTheCommandsTable_AndASecondCallKeepsTheRuns(string? measure)
    {
        // A run at chance level would get no interval for its gradient norm.
        string[] sets = ["evaluation.metrics=[gradient_norm]", "model={ kind: linear }", "local.steps=10"];
        var (code, _, error) = await Captured.RunAsync(
        [
            "run", .. Files, "--seeds", "3", "--vary", "algorithm.name=fedavg,fedspeed", "--vary", "data.partition.alpha=0.1,1",
            .. sets.SelectMany(set => new[] { "--set", set }),
            .. measure is null ? (string[])[] : ["--measure", measure], "--out", _folder["command"],
        ]);
        Assert.True(code == ExitCode.Done, error);

        var rows = await CallAsync();

        var lines = File.ReadLines(_folder["command/table.csv"]).Select(line => line.Split(',')).ToArray();
        Assert.Equal((4, 5), (rows.Count, lines.Length));
        foreach (var (row, line) in rows.Zip(lines[1..]))
        {
            var cells = lines[0].Zip(line).ToDictionary();
            Assert.Equal((cells["arm"], cells["data.partition.alpha"], cells["verdict"]), (row.Arm, row.Setting["data.partition.alpha"], row.Verdict));
            Assert.Equal(
                ((string[])["result", "difference", "low", "high", "ratio", "ratio_low", "ratio_high"]).Select(name => cells.GetValueOrDefault(name, "")),
                ((double?[])[row.Result, row.Difference, row.Low, row.High, row.Ratio, row.RatioLow, row.RatioHigh]).Select(Format));
        }

        Assert.Equal(2, rows.Count(row => (measure is null ? row.Low : row.RatioLow) is not null));
        var runs = ListRuns();
        Assert.Equal(rows.Select(row => row.Result), (await CallAsync()).Select(row => row.Result));
        Assert.Equal(runs, ListRuns());

        Task<IReadOnlyList<StudyRow>> CallAsync() => Catalogue.BuiltIn.StudyAsync(
            Files, seeds: 3, new() { ["algorithm.name"] = ["fedavg", "fedspeed"], ["data.partition.alpha"] = [0.1, 1] }, _folder["call"], sets, measure: measure);

        static string Format(double? value) => value?.ToString("0.##########", CultureInfo.InvariantCulture) ?? "";
    }

    [Fact]
    public async Task ValuesOfEveryType_AreVariedAndTuned_AndNotesAreReported()
    {
        List<string> notes = [];

        var rows = await Catalogue.BuiltIn.StudyAsync(
            Files, seeds: 1, new() { ["model.hidden"] = [new[] { 3, 2 }, new[] { 3 }], ["model.bias"] = [true, false] }, _folder["call"],
            set: ["data.partition.kind=iid"], tune: new() { ["local.clip_norm"] = [1e-7, 0.3f] }, report: notes.Add);

        Assert.Equal(["[3, 2] true", "[3, 2] false", "[3] true", "[3] false"], rows.Select(row => string.Join(' ', row.Setting.Values)));
        Assert.Equal(9, File.ReadLines(_folder["call/tuning.csv"]).Count());
        Assert.Contains(notes, note => note.StartsWith("note: ", StringComparison.Ordinal) && note.Contains("the best local.clip_norm"));
    }

    [Fact]
    public async Task AnInvalidArgument_IsAnInputException()
    {
        await Assert.ThrowsAsync<InputException>(() => Catalogue.BuiltIn.StudyAsync(Files, seeds: 0, folder: _folder["call"]));
        await Assert.ThrowsAsync<InputException>(() => Catalogue.BuiltIn.StudyAsync(Files, seeds: 2, new() { ["roundz"] = [1, 2] }, _folder["call"]));
        Assert.False(Directory.Exists(_folder["call"]));
    }

    private (string, DateTime)[] ListRuns() =>
        [.. Directory.GetFiles(_folder["call"], "metrics.csv", SearchOption.AllDirectories).Order().Select(path => (path, File.GetLastWriteTimeUtc(path)))];
}
