namespace Starling.Client.Tests.Remote;

[Integration]
public sealed class FineTuningStudyTests(ServedFolder served) : IClassFixture<ServedFolder>
{
    [Fact]
    public async Task AStudyOnAServer_AdoptsTheInputsOfThePretrainedModel_AsALocalOneDoes()
    {
        var patients = Enumerable.Range(0, 200).Select(i => (Age: 30 + (i * 7 % 41), Pressure: 100 + (i * 11 % 37))).ToArray();
        served.Write("old.csv", "age,pressure,ill\n" + string.Concat(patients.Select(p => $"{p.Age},{p.Pressure},{p.Age / 50}\n")));
        served.Write("new.csv", "pressure,age,ill\n" + string.Concat(patients.Select(p => $"{p.Pressure},{p.Age},{p.Age / 50}\n")));
        var pretraining = WriteExperiment("pretrain", "path: old.csv, normalise: true", "zeros");
        var pretrained = await Captured.RunAsync("run", pretraining, "--quiet", "--out", served.In("pretrained"));
        var tuning = WriteExperiment("tune", "path: new.csv", $"{{ path: '{pretrained.Out.Trim()}/model.safetensors' }}");
        await Captured.RunAsync("run", tuning, "--seeds", "2", "--out", served.In("local"));

        var first = await served.RunAsync("run", tuning, "--seeds", "2", "--out", served.In("remote"));
        var second = await served.RunAsync("run", tuning, "--seeds", "2", "--out", served.In("remote"));

        Assert.True(first.Code == ExitCode.Done && second.Code == ExitCode.Done, first.Error + second.Error);
        Assert.Equal(2, ReadFinalHashes("remote").Length);
        Assert.Equal(ReadFinalHashes("local"), ReadFinalHashes("remote"));
        Assert.All(ListRuns("remote"), run => Assert.Contains("columns: [age, pressure]", File.ReadAllText($"{run}/experiment.yaml")));
    }

    private string[] ListRuns(string study) => Directory.GetDirectories(served.In($"{study}/tune"));

    private string?[] ReadFinalHashes(string study) =>
        [.. ListRuns(study).Select(run => Manifest.Read($"{run}/manifest.json").Hashes.Final).Order(StringComparer.Ordinal)];

    private string WriteExperiment(string name, string data, string init) => served.Write($"{name}.yaml", $$"""
        rounds: 3
        data: { source: csv, {{data}}, label: ill, clients: 2 }
        model: { kind: linear, init: {{init}} }
        local: { epochs: 1, batch_size: 16, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        """);
}
