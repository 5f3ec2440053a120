namespace Starling.Simulation.Tests.Runs.Exports;

public sealed class RunExportsTests : IDisposable
{
    private const int Rounds = 5;

    private readonly TempFolder _folder = new();
    private readonly Recorder _recorder = new();

    [ExportTheory]
    [InlineData("fedavg")]
    [InlineData("dfedavg")]
    public void Run_IsReadByOthers(string algorithm)
    {
        _recorder.Run(Exported(algorithm, "evaluation.every=2"));
        ExportReader.Check(_recorder.Directory, Rounds);
    }

    [ExportFact]
    public void ResumedRun_HasEveryStepOnce_AndColumnsOfOtherVersions()
    {
        using var stop = new CancellationTokenSource();
        var first = new Recorder { Then = record => (record.Round == 3 ? stop : null)?.Cancel() };
        Assert.ThrowsAny<OperationCanceledException>(
            () => new Simulator(TimeProvider.System).Run(Exported("fedavg"), first, stop.Token));
        Assert.Contains("\"status\": 5", File.ReadAllText(Assert.Single(Metas())));

        // As a process leaves them that was killed while it wrote.
        File.AppendAllText(Path.Combine(first.Directory, "events.out.tfevents.starling"), "torn");
        File.AppendAllText(Path.Combine(Path.GetDirectoryName(Metas()[0])!, "metrics", "train_loss"), "17975719");
        var metrics = Path.Combine(first.Directory, "metrics.csv");
        File.WriteAllLines(metrics, File.ReadAllLines(metrics).Select((line, row) => line + (row == 0 ? ",epsilon" : $",{row}.5")));
        Simulator.Resume(first.Directory, _recorder, CancellationToken.None);

        Assert.Equal(Rounds - 3, _recorder.Records.Count);
        ExportReader.Check(first.Directory, Rounds);
    }

    [MlflowFact]
    public void Mlflow_OpensARun_AndItsGarbageCollectionLeavesTheRunDirectory()
    {
        _recorder.Run(Exported("fedavg"));
        var files = Directory.GetFiles(_recorder.Directory, "*", SearchOption.AllDirectories).Order().ToArray();

        var printed = Tool.Run(_folder.Path, MlflowFactAttribute.Python, "-c",
            """
            import os
            os.environ.update(MLFLOW_ALLOW_FILE_STORE="true", MLFLOW_DISABLE_TELEMETRY="true", MLFLOW_TRACKING_URI="file://" + os.path.abspath("mlruns"))
            import mlflow, mlflow.cli
            client = mlflow.MlflowClient()
            experiment = client.get_experiment_by_name("digits").experiment_id
            [listed] = client.search_runs([experiment])
            run = client.get_run(listed.info.run_id)
            artifacts = [artifact.path for artifact in client.list_artifacts(run.info.run_id)]
            print(run.info.status, run.data.params["algorithm.name"], len(client.get_metric_history(run.info.run_id, "train_loss")), "model.npz" in artifacts)
            client.delete_run(run.info.run_id)
            mlflow.cli.gc.main(["--backend-store-uri", os.environ["MLFLOW_TRACKING_URI"]], standalone_mode=False)
            """);

        Assert.Equal($"FINISHED fedavg {Rounds} True", printed.Split('\n')[0]);
        Assert.Empty(Metas());
        Assert.Equal(files, Directory.GetFiles(_recorder.Directory, "*", SearchOption.AllDirectories).Order());
    }

    [Fact]
    public void Resuming_MovesTheArtifactsOfAnEarlierVersionOutOfTheRunDirectory()
    {
        _recorder.Run(Exported("fedavg"));
        var run = Path.GetDirectoryName(Metas()[0])!;
        Directory.Delete(Path.Combine(run, "artifacts"), recursive: true);
        string[] metas = [Metas()[0], Path.Combine(run, "..", "meta.yaml")];
        var written = metas.Select(File.ReadAllLines).Select(lines => lines.Single(line => line.Contains("\"artifact_", StringComparison.Ordinal))).ToArray();
        File.WriteAllText(metas[0], $$"""{ "artifact_uri": "{{new Uri(_recorder.Directory).AbsoluteUri}}" }""");
        File.WriteAllText(metas[1], $$"""{ "artifact_location": "{{new Uri(Path.GetDirectoryName(_recorder.Directory)!).AbsoluteUri}}" }""");

        Simulator.Resume(_recorder.Directory, new Recorder(), CancellationToken.None);

        Assert.All(metas.Zip(written), meta => Assert.Contains(meta.Second, File.ReadAllLines(meta.First)));
        Assert.All(written, line => Assert.Contains("/mlruns/", line));
        Assert.True(File.Exists(Path.Combine(run, "artifacts", "model.safetensors")));
    }

    [Fact]
    public void Rounds_AreThereAsSoonAsTheyAreOver()
    {
        var lengths = new List<(long Events, int Lines)>();
        var recorder = new Recorder
        {
            Then = _ => lengths.Add((
                new FileInfo(Assert.Single(Directory.GetFiles(_folder.Path, "*tfevents*", SearchOption.AllDirectories))).Length,
                SharedFile.ReadAllText(Path.Combine(Path.GetDirectoryName(Metas()[0])!, "metrics", "bytes_up")).AsSpan().Count('\n'))),
        };
        recorder.Run(Exported("fedavg"));

        Assert.Equal(Enumerable.Range(1, Rounds), lengths.Select(length => length.Lines));
        Assert.Equal(Rounds, lengths.Select(length => length.Events).Distinct().Count());
    }

    [Fact]
    public void RunsOfOneExperiment_AreOneExperimentOfMlflow()
    {
        _recorder.Run(Exported("fedavg"));
        _recorder.Run(Exported("fedavg", "seed=8"));
        Assert.Equal(2, Metas().Length);
        Assert.Single(Directory.GetDirectories(_folder["mlruns"]));
    }

    [Fact]
    public void RunWithoutThem_WritesNone()
    {
        _recorder.Run(Digits.In(_folder.Path, "fedavg"));
        Assert.Empty(Directory.GetFiles(_folder.Path, "*tfevents*", SearchOption.AllDirectories));
        Assert.False(Directory.Exists(_folder["mlruns"]));
    }

    public void Dispose() => _folder.Dispose();

    private Experiment Exported(string algorithm, params string[] sets) =>
        Digits.In(_folder.Path, algorithm, ["output.tensorboard=true", "output.mlflow=true", .. sets]);

    private string[] Metas() =>
        [.. Directory.GetDirectories(_folder["mlruns"]).SelectMany(Directory.GetDirectories).Select(run => Path.Combine(run, "meta.yaml"))];
}
